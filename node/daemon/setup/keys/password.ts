/** Reads a password from a file, an open descriptor or the terminal, never from arguments. */
import type { ReadStream } from 'node:tty';
import {
  decodeText,
  MAX_BYTES,
  readFileLimited,
  rethrowTooLarge,
} from '../../../platform/files/read-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { escapeControls } from '../../../platform/util/terminal-text.ts';

export interface Password {
  text: string;
  /** The file read as UTF-8 whatever its encoding, byte order mark included: older keystores are encrypted under it. */
  undecoded?: string;
}

/** Reads one line from a terminal without echo. Throws INTERRUPTED on Ctrl-C. */
function ask(question: string, input: ReadStream): Promise<string> {
  process.stderr.write(escapeControls(question));
  input.setRawMode(true);
  input.setEncoding('utf8');
  input.resume();

  return new Promise((resolve, reject) => {
    let typed = '';
    const finish = (settle: () => void): void => {
      input.off('data', onData);
      input.setRawMode(false);
      input.pause();
      process.stderr.write('\n');
      settle();
    };

    const onData = (text: string): void => {
      for (const char of text) {
        if (char === '\r' || char === '\n') return finish(() => resolve(typed));
        if (char === '\u0003') return finish(() => reject(interrupted()));
        typed = char === '\u007f' || char === '\b' ? typed.slice(0, -1) : typed + char;
      }
    };

    input.on('data', onData);
  });
}

function interrupted(): WattmeshError {
  return new WattmeshError({ code: 'INTERRUPTED', message: 'no password was given', remedy: '' });
}

function readPassword(file: string): Password {
  // Read the descriptor directly: an inherited one may be a socket, which cannot be opened by path.
  const descriptor = /^\/dev\/fd\/(\d+)$/.exec(file)?.[1];
  try {
    const bytes = readFileLimited(descriptor === undefined ? file : Number(descriptor), MAX_BYTES.document);
    return { text: decodeText(bytes).text, undecoded: bytes.toString('utf8') };
  } catch (cause) {
    rethrowTooLarge(cause, 'KEYS_PASSWORD_MISSING');
    throw new WattmeshError({
      code: 'KEYS_PASSWORD_MISSING',
      message: `the password file ${file} cannot be read (${(cause as NodeJS.ErrnoException).code})`,
      remedy: 'pass a readable file to --password-file, or omit it to be prompted',
      cause,
    });
  }
}

/**
 * Reads the password from a file, or else prompts on the terminal. Throws KEYS_PASSWORD_MISSING if neither is available
 * or the password is empty.
 */
export async function findPassword(file: string | null, question: string): Promise<Password> {
  if (file === null && !process.stdin.isTTY) {
    throw new WattmeshError({
      code: 'KEYS_PASSWORD_MISSING',
      message: 'a password is required, but there is no terminal to prompt on',
      remedy: 'use --password-file FILE, or set keysPasswordFile',
    });
  }

  const password = file === null ? { text: await ask(question, process.stdin) } : readPassword(file);
  if (password.text.trim() !== '') return password;
  throw new WattmeshError({
    code: 'KEYS_PASSWORD_MISSING',
    message: file === null ? 'the password is empty' : `the password file ${file} is empty`,
    remedy: 'use a non-empty, single-line password',
  });
}
