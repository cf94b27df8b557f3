/** `wattmesh key`: the keys of a data folder. Passwords come from files, descriptors or the terminal, never from arguments. */
import type { Argv } from 'yargs';
import { KDFS } from '../../../config/keystore.ts';
import { defaultDataDir } from '../../paths.ts';

const NAMES = ['peer', 'account', 'meter', 'oracle', 'regulator', 'feeder'] as const;

function withFolder<T>(y: Argv<T>) {
  return y
    .option('data-dir', { type: 'string', describe: `folder (default: ${defaultDataDir()})` })
    .option('password-file', {
      type: 'string',
      describe: 'file of the password of keys.json; /dev/fd/3: an open descriptor (default: asked for)',
    })
    .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' });
}

const KDF = {
  choices: KDFS,
  default: 'scrypt',
  describe: 'how the password becomes a key; pbkdf2 needs no 256 MB of memory',
} as const;
const NEW_PASSWORD = { type: 'string', describe: 'file of the new password (default: asked for)' } as const;
const KEY_PASSWORD = {
  type: 'string',
  describe: 'file of the password of FILE (default: asked for)',
} as const;
const NAME = { choices: NAMES, demandOption: true, describe: 'which key' } as const;
const OUT = { type: 'string', demandOption: true, describe: 'new file' } as const;

function fileCommands(y: Argv): Argv {
  return y
    .command(
      'new',
      'writes a fresh key to a file of its own, under a password',
      (options) =>
        options
          .option('out', OUT)
          .option('key-password-file', KEY_PASSWORD)
          .option('kdf', KDF)
          .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
          .example('$0 key new --out regulator.json', 'prints the public key, for a genesis or a regulator'),
      async (args) => (await import('./actions.ts')).newKey(args),
    )
    .command(
      'export <name>',
      'writes one key of the folder to a file of its own, under a password',
      (options) =>
        withFolder(options)
          .positional('name', NAME)
          .option('out', OUT)
          .option('key-password-file', KEY_PASSWORD)
          .option('kdf', KDF)
          .example(
            '$0 key export account --out account.json',
            'who has the file and its password is the member',
          ),
      async (args) => (await import('./actions.ts')).exportKey(args),
    )
    .command(
      'import <name> <file>',
      'puts the key of such a file into the folder; counts from the next start',
      (options) =>
        withFolder(options)
          .positional('name', NAME)
          .positional('file', { type: 'string', demandOption: true, describe: 'as new and export write it' })
          .option('key-password-file', KEY_PASSWORD)
          .option('replace', { type: 'boolean', default: false, describe: 'give up the key that is there' })
          .example('$0 key import regulator regulator.json', 'the node then signs acts of the regulator'),
      async (args) => (await import('./actions.ts')).importKey(args),
    );
}

function passwordCommands(y: Argv): Argv {
  return y
    .command(
      'encrypt',
      'puts keys.json under a password, or under another one',
      (options) =>
        withFolder(options)
          .option('new-password-file', NEW_PASSWORD)
          .option('kdf', KDF)
          .example('$0 key encrypt', 'asks for the password twice; start then asks for it')
          .example('$0 key encrypt --new-password-file ~/.wattmesh-password', 'for a node that starts alone'),
      async (args) => (await import('./actions.ts')).encryptKeys(args),
    )
    .command(
      'decrypt',
      'takes the password away: keys.json holds the keys in the clear',
      (options) =>
        withFolder(options).example('$0 key decrypt', 'the file stays readable for this user only'),
      async (args) => (await import('./actions.ts')).decryptKeys(args),
    );
}

export function keyCommand(y: Argv): Argv {
  return y.command('key', "a node's keys: passwords, copies, a new one for a member", (group) => {
    group.command(
      'list',
      'the public keys of the folder',
      (options) => withFolder(options).example('$0 key list', 'nothing of it is secret'),
      async (args) => (await import('./actions.ts')).listKeys(args),
    );
    passwordCommands(fileCommands(group));
    return group
      .command(
        'rotate',
        'a new account key for a member: makes it, says what the regulator has to do, and ends with the old one',
        (options) =>
          withFolder(options).example(
            '$0 key rotate --data-dir ./home',
            'give it again to see where the change stands',
          ),
        async (args) => (await import('./actions.ts')).rotateKey(args),
      )
      .demandCommand(1, 'name one of: list, new, export, import, encrypt, decrypt, rotate');
  });
}
