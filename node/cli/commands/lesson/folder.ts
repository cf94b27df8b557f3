/** Finds the data folder of a stopped node, for lessons that copy it. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { findTestnet, runningNodes } from '../../../../testnet/launcher/state.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { findLiveUrl } from '../../live-node.ts';
import type { StoppedNode } from '../../options.ts';
import { defaultDataDir } from '../../paths.ts';

function runs(what: string, remedy: string): WattmeshError {
  return new WattmeshError({
    code: 'NODE_RUNNING',
    message: `${what} is running, so its data directory is in use`,
    remedy,
  });
}

/** Throws NODE_RUNNING if the node is running, and the errors of `findTestnet`. */
export function stoppedFolder(given: StoppedNode): string {
  if (given['data-dir'] !== undefined) {
    const folder = resolve(given['data-dir']);
    if (findLiveUrl(folder) === null) return folder;
    throw runs(`the node in ${folder}`, 'stop it first (Ctrl-C, or SIGTERM), then try again');
  }
  let testnet: ReturnType<typeof findTestnet>;
  try {
    testnet = findTestnet(given.dir);
  } catch (error) {
    const own = dataFolder(defaultDataDir());
    if (given.node !== undefined || given.dir !== undefined || !existsSync(own.config)) throw error;
    return stoppedFolder({ ...given, 'data-dir': own.root });
  }
  const running = runningNodes(testnet.dir, testnet.manifest);
  const { nodes } = testnet.manifest;
  const name =
    given.node === undefined
      ? nodes.find((node) => !running.has(node.name))?.name
      : requireNode(testnet, given.node).name;
  if (name !== undefined && !running.has(name)) return nodeFolder(testnet.dir, name);
  const last = name ?? nodes.at(-1)!.name;
  throw runs(
    name === undefined ? 'every node of the testnet' : name,
    `stop one first: wattmesh testnet kill ${last}; afterwards: wattmesh testnet start ${last}`,
  );
}
