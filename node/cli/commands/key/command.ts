/** `wattmesh key`: the keys of a data folder. Passwords come from files, descriptors or the terminal, never from arguments. */
import type { Argv } from 'yargs';
import { KDFS } from '../../../inputs/config/keystore.ts';
import { dataDirOption, JSON_OPTION, requiredString, switchOption } from '../../options.ts';

const NAMES = ['peer', 'account', 'meter', 'oracle', 'regulator', 'feeder'] as const;

function withFolder<T>(y: Argv<T>) {
  return y
    .option('data-dir', dataDirOption())
    .option('password-file', {
      type: 'string',
      describe: 'Password file for keys.json, or a descriptor such as /dev/fd/3 (default: prompt)',
    })
    .option('json', JSON_OPTION);
}

const KDF = {
  choices: KDFS,
  default: 'scrypt',
  describe: 'Key derivation function; pbkdf2 avoids the 256 MB memory requirement',
} as const;
const NEW_PASSWORD = {
  type: 'string',
  describe: 'File containing the new password (default: prompt)',
} as const;
const KEY_PASSWORD = {
  type: 'string',
  describe: 'Password file for FILE (default: prompt)',
} as const;
const NAME = { choices: NAMES, demandOption: true, describe: 'Key name' } as const;
const OUT = requiredString('Output file (must not exist)');

function fileCommands(y: Argv): Argv {
  return y
    .command(
      'new',
      'Generate a key in an encrypted file',
      (options) =>
        options
          .option('out', OUT)
          .option('key-password-file', KEY_PASSWORD)
          .option('kdf', KDF)
          .option('json', JSON_OPTION)
          .example(
            '$0 key new --out regulator.json',
            'Print the new public key, for a genesis or a regulator',
          ),
      async (args) => (await import('./actions.ts')).newKey(args),
    )
    .command(
      'export <name>',
      'Export a key to an encrypted file',
      (options) =>
        withFolder(options)
          .positional('name', NAME)
          .option('out', OUT)
          .option('key-password-file', KEY_PASSWORD)
          .option('kdf', KDF)
          .example(
            '$0 key export account --out account.json',
            'Anyone with the file and password can act as the member',
          ),
      async (args) => (await import('./actions.ts')).exportKey(args),
    )
    .command(
      'import <name> <file>',
      'Import a key file; takes effect at the next start',
      (options) =>
        withFolder(options)
          .positional('name', NAME)
          .positional('file', requiredString('File from "key new" or "key export"'))
          .option('key-password-file', KEY_PASSWORD)
          .option('replace', switchOption('Replace the existing key'))
          .example('$0 key import regulator regulator.json', 'Let the node sign decrees'),
      async (args) => (await import('./actions.ts')).importKey(args),
    );
}

function passwordCommands(y: Argv): Argv {
  return y
    .command(
      'encrypt',
      'Encrypt keys.json or change its password',
      (options) =>
        withFolder(options)
          .option('new-password-file', NEW_PASSWORD)
          .option('kdf', KDF)
          .example('$0 key encrypt', 'Prompt for a password, which start then requires')
          .example(
            '$0 key encrypt --new-password-file ~/.wattmesh-password',
            'Use a password file, for unattended starts',
          ),
      async (args) => (await import('./actions.ts')).encryptKeys(args),
    )
    .command(
      'decrypt',
      'Decrypt keys.json and store the keys unencrypted',
      (options) => withFolder(options).example('$0 key decrypt', 'The file stays readable only by you'),
      async (args) => (await import('./actions.ts')).decryptKeys(args),
    );
}

export function keyCommand(y: Argv): Argv {
  return y.command('key', 'Manage node keys', (group) => {
    group.command(
      'list',
      'List public keys',
      (options) => withFolder(options).example('$0 key list', 'Prints no secrets'),
      async (args) => (await import('./actions.ts')).listKeys(args),
    );
    passwordCommands(fileCommands(group));
    return group
      .command(
        'rotate',
        "Rotate the account key: generate a new key, show the regulator's step, then remove the old key",
        (options) =>
          withFolder(options).example('$0 key rotate --data-dir ./home', 'Run again to check progress'),
        async (args) => (await import('./actions.ts')).rotateKey(args),
      )
      .command(
        'read-key',
        'Print the key that lets a program or browser read the node',
        (options) =>
          options
            .option('data-dir', dataDirOption())
            .option('replace', switchOption('Draw a new key, and revoke the old one'))
            .option('json', JSON_OPTION)
            .example('$0 key read-key --replace', 'Takes effect at once, without a restart'),
        async (args) => (await import('./read-key.ts')).showReadKey(args),
      )
      .demandCommand();
  });
}
