/** Decides who gets a data folder's token and read key: its own node, and no other program that has the address. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { hasCode, WattmeshError } from '../../platform/util/errors.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import { dataFolder } from './data-folder.ts';
import { hasMark } from './folder-marks.ts';
import { isProcessAlive, type RunningFile, readRunningFile, readToken } from './running-file.ts';

/** As in the RPC client, which calls `check` on each new connection. */
interface Listener {
  readonly url: string;
  knows(token: string): Promise<boolean>;
}

export interface FolderSecret {
  readonly text: string;
  readonly checkId: string;
  check(listener: Listener): Promise<void>;
}

/** An outage like that of a stopped node, so that one handler serves for both. */
function refuse(dataDir: string, message: string, remedy: string): WattmeshError {
  return new WattmeshError({
    code: 'NODE_UNREACHABLE',
    message,
    remedy,
    details: { dataDir, isUnproven: true },
  });
}

/** Whether a listener was refused a folder's secret. It was sent nothing. */
export const isUnproven = (error: unknown): boolean =>
  error instanceof WattmeshError && error.details.isUnproven === true;

async function explainRefusal(
  dataDir: string,
  running: RunningFile | null,
  url: string,
): Promise<WattmeshError> {
  const here = `--data-dir ${shellWord(dataDir)}`;
  const isRecorded = running?.url === url;

  if (isRecorded && isProcessAlive(running) && (await hasMark(dataDir, 'held'))) {
    return refuse(
      dataDir,
      `the node at ${url} does not know the token in ${dataDir}: it has restarted, or the file was replaced`,
      `try again; if this persists, stop the node and start it again: wattmesh stop ${here}`,
    );
  }
  if (isRecorded || (running === null && existsSync(dataFolder(dataDir).config))) {
    return refuse(
      dataDir,
      `no node is running in ${dataDir}: the program at ${url} is not its node`,
      `start it: wattmesh start ${here}`,
    );
  }
  return refuse(
    dataDir,
    `the program at ${url} has not proven that it is the node of ${dataDir}`,
    "leave out the address to use the folder's node, or the folder to read another node",
  );
}

/** False for an answer that is no proof. An error that says what to repair, or that nobody answered, stays one. */
async function askForProof(listener: Listener, token: string, isRecorded: boolean): Promise<boolean> {
  try {
    return await listener.knows(token);
  } catch (error) {
    if (!(error instanceof WattmeshError) || hasCode(error, 'NODE_UNREACHABLE', 'RPC_TIMEOUT', 'RPC_BUSY'))
      throw error;

    // A stalled node answers with 408. Any other address than the recorded one may be a proxy's.
    const status = Number(error.details.status);
    const isProxyFault = hasCode(error, 'RPC_FORBIDDEN_HOST') || status === 401 || status >= 500;
    if (status === 408 || (isProxyFault && !isRecorded)) throw error;
    return false;
  }
}

async function isOwnNode(
  dataDir: string,
  running: RunningFile | null,
  token: string,
  listener: Listener,
): Promise<boolean> {
  // A copy has the token of its original, but no running file. A folder without settings only supplies the token.
  if (running === null && existsSync(dataFolder(dataDir).config)) return false;

  return askForProof(listener, token, running?.url === listener.url);
}

/** The folder's token, guarded; null if there is none to read. */
export function readGuardedToken(folder: string): FolderSecret | null {
  const dataDir = resolve(folder);
  const token = readToken(dataDir);
  if (token === null) return null;

  return {
    text: token,
    checkId: `${token} ${dataDir}`,
    async check(listener) {
      const running = readRunningFile(dataDir);
      if (!(await isOwnNode(dataDir, running, token, listener)))
        throw await explainRefusal(dataDir, running, listener.url);
    },
  };
}

/** Guards the folder's read key like its token. Without a token no listener can prove itself, so none gets the key. */
export function guardReadKey(readKey: string | null, token: FolderSecret | null): FolderSecret | null {
  return readKey === null || token === null ? null : { ...token, text: readKey };
}
