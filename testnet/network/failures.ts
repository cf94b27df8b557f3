/** Reads from a local testnet's folders what a node that has exited can no longer tell over RPC. */

import { METERS, nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { checkFolder } from '../../node/platform/files/folder-watch.ts';
import { readBugs } from '../../node/platform/log/bug-record.ts';
import { hasCode, WattmeshError } from '../../node/platform/util/errors.ts';
import type { NodeFailures } from '../checks/bugs.ts';
import { listDeaths, listExited } from '../launcher/deaths.ts';
import { explainExit, findFailure } from '../launcher/exits.ts';
import { readNodeProcess, type Testnet } from '../launcher/state.ts';

export function readFailures(testnet: Testnet): NodeFailures[] {
  const { dir, manifest } = testnet;
  const exited = listExited(testnet);

  return manifest.nodes.map(({ name }) => ({
    name,
    bugs: readBugs(nodeFolder(dir, name)),
    exit: (exited.includes(name) ? explainExit(dir, name) : null)?.text,
  }));
}

/** The nodes that have exited by themselves. A run or report leaves them out, and fails one check for them. */
export function listDeadNodes(testnet: Testnet): string[] {
  return listDeaths(testnet).flatMap(({ name }) => (name === METERS ? [] : name));
}

/** Lists the nodes that a bug has stopped, including those whose process runs on for other nodes. */
export function listCrashed({ dir, manifest }: Testnet): string[] {
  // A run asks this at every poll, and a missing file is the cheapest answer.
  const suspects = manifest.nodes.filter(({ name }) => readBugs(nodeFolder(dir, name)).length > 0);
  return suspects.map(({ name }) => name).filter((name) => findFailure(dir, name)?.cause === 'bug');
}

/** Replaces an error about a missing node with its cause: a lost folder, or a failed node that started since `sinceMs`. */
export function blameFailure({ dir, manifest }: Testnet, sinceMs: number, error: unknown): unknown {
  const loss = checkFolder(dir);
  if (loss !== null) return loss;

  if (!hasCode(error, 'NODE_UNREACHABLE', 'TESTNET_NOT_READY', 'RPC_TIMEOUT', 'RPC_INTERNAL')) return error;

  for (const { name } of manifest.nodes) {
    const failure = (readNodeProcess(dir, name)?.startedMs ?? 0) >= sinceMs && findFailure(dir, name);
    if (!failure) continue;

    const { log } = dataFolder(nodeFolder(dir, name));
    return new WattmeshError({
      code: 'NODE_CRASHED',
      message: `node ${name} ${failure.text}`,
      remedy: `read its log: ${log}`,
      details: { node: name, log },
      cause: error,
    });
  }
  return error;
}
