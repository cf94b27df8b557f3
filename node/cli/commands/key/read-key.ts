/** Implements `wattmesh key read-key`; loaded on demand. */
import { existsSync } from 'node:fs';
import { loadReadKey, replaceReadKey } from '../../../daemon/rpc/read-key.ts';
import { writeAsOwner } from '../../../daemon/setup/as-owner.ts';
import { checkNeed } from '../../../daemon/setup/start/access.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { READ } from '../../../platform/files/path-access.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printNote, printResult } from '../../output.ts';
import { resolveDataDir } from '../../paths.ts';
import { requireOwnFolder } from '../../read-key.ts';

/** Prints the key. A node that has never started gets one, so that its readers can be set up beforehand. */
export function showReadKey(args: { dataDir: string | undefined; replace: boolean; json: boolean }): void {
  const { root, config, readKey: path } = dataFolder(resolveDataDir(args.dataDir));

  requireOwnFolder(root);
  const denied = checkNeed({ path, kind: 'file', rights: args.replace ? 0 : READ }, root);
  if (denied !== null) throw denied;
  if (!existsSync(config)) throw usageError(`${root} holds no node`, 'name its folder with --data-dir');

  const isDrawn = args.replace || !existsSync(path);
  const readKey = isDrawn ? writeAsOwner(root, () => replaceReadKey(path)) : loadReadKey(path);
  if (readKey === null)
    throw usageError(
      `${path} holds no read key of 32 to 128 letters and digits`,
      'draw a new one with --replace',
    );

  if (args.replace)
    printNote(
      'The earlier key no longer works. Give this one to each program and browser that reads the node.',
    );
  printResult(args.json, { readKey, path }, () => [readKey]);
}
