/** Reads from a local testnet's folders what a node that has exited can no longer tell over RPC. */
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readBugs } from '../../node/platform/log/bug-record.ts';
import type { NodeFailures } from '../checks/bugs.ts';
import { explainExit, findFailure } from '../launcher/exits.ts';
import type { Testnet } from '../launcher/state.ts';
import { listExited } from './injector.ts';

export function readFailures(testnet: Testnet): NodeFailures[] {
  const { dir, manifest } = testnet;
  const exited = listExited(testnet);

  return manifest.nodes.map(({ name }) => ({
    name,
    bugs: readBugs(nodeFolder(dir, name)),
    exit: (exited.includes(name) ? explainExit(dir, name) : null)?.text,
  }));
}

/** Lists the nodes that a bug has stopped, including those whose process runs on for other nodes. */
export function listCrashed({ dir, manifest }: Testnet): string[] {
  // A run asks this at every poll, and a missing file is the cheapest answer.
  const suspects = manifest.nodes.filter(({ name }) => readBugs(nodeFolder(dir, name)).length > 0);
  return suspects.map(({ name }) => name).filter((name) => findFailure(dir, name)?.cause === 'bug');
}
