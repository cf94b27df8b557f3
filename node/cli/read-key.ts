/** Finds the read key that a command sends where it has no token, or must outlast a restart of the node. */
import { asConnectionError, readJson } from '../daemon/rpc/client-errors.ts';
import { createAgent, postJson, revealSecret, type Secret } from '../daemon/rpc/client-guard.ts';
import { loadReadKey, READ_KEY_TEXT } from '../daemon/rpc/read-key.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { guardReadKey, readGuardedToken } from '../inputs/config/folder-secrets.ts';
import { nameUser, statIfReachable } from '../platform/files/folder-owner.ts';
import { ENTER, findRefusal } from '../platform/files/path-access.ts';
import { MAX_BYTES, readTextFile } from '../platform/files/read-file.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { usageError } from '../platform/util/usage-error.ts';
import type { NodeOptions } from './options.ts';

/** Another user's private folder must not pass for one without a node. Throws FILE_ACCESS. */
export function requireOwnFolder(dataDir: string): void {
  const stats = statIfReachable(dataDir);
  if (!stats?.isDirectory() || findRefusal(dataDir, stats, ENTER) === null) return;

  const user = nameUser(stats.uid);
  throw new WattmeshError({
    code: 'FILE_ACCESS',
    message: `${dataDir} is private to user ${user}`,
    remedy: `run this command as ${user}; to read a running node, you can also give --rpc and --read-key-file`,
    details: { path: dataDir },
  });
}

/** The message omits the text, which may be another secret. */
function checkReadKey(text: string, source: string): string {
  if (READ_KEY_TEXT.test(text.trim())) return text.trim();
  throw usageError(
    `${source} holds no read key`,
    'copy the file "read-key" from the data folder of the node',
  );
}

/** The option outranks the node's folder, and that outranks WATTMESH_READ_KEY, which may be meant for another node. */
export function findReadKey(options: NodeOptions, dataDir: string | null): Secret | null {
  const path = options['read-key-file'];
  if (path !== undefined) return checkReadKey(readTextFile(path, MAX_BYTES.secret), path);
  if (dataDir !== null)
    return guardReadKey(loadReadKey(dataFolder(dataDir).readKey), readGuardedToken(dataDir));

  const { WATTMESH_READ_KEY: text } = process.env;
  return text ? checkReadKey(text, 'WATTMESH_READ_KEY') : null;
}

/** The lines of `status` with the dashboard's link. Only a terminal gets one, since other output may end up in a log. */
export async function requestLink(
  url: string,
  readKey: Secret | null,
  { timeout }: NodeOptions,
): Promise<[string, string][]> {
  if (readKey === null || !process.stdout.isTTY) return [];

  const timeoutMs = Math.round(timeout * 1000);
  const response = await postJson(`${url}/link/code`, revealSecret(readKey), {
    agent: createAgent({ url, token: readKey, timeoutMs }),
    signal: AbortSignal.timeout(timeoutMs),
  }).catch((error: unknown) => {
    throw asConnectionError(error, url);
  });

  const status = response.statusCode;
  if (status !== 200) {
    response.destroy();
    const remedy = status === 404 ? 'restart the node with this release' : 'check the read key';
    return [['dashboard', `no link (HTTP status ${status}); ${remedy}`]];
  }

  const { code } = (await readJson(response, url)) as { code: string };
  return [
    ['dashboard', `${url}/#code=${code}`],
    ['', 'keep it private; it works once, within ten minutes'],
  ];
}
