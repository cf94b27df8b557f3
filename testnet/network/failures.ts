/** Reads from a local testnet's folders what a node that has exited can no longer tell over RPC. */
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readBugs } from '../../node/platform/log/bug-record.ts';
import type { NodeFailures } from '../checks/bugs.ts';
import { explainExit } from '../launcher/exits.ts';
import type { Testnet } from '../launcher/state.ts';
import { listExited } from './injector.ts';

export function readFailures(testnet: Testnet): NodeFailures[] {
  const { dir, manifest } = testnet;
  const exited = listExited(testnet);

  return manifest.nodes.map(({ name }) => ({
    name,
    bugs: readBugs(nodeFolder(dir, name)),
    exit: exited.includes(name) ? explainExit(dir, name)?.text : undefined,
  }));
}

/** Lists the nodes that a bug has stopped. */
export function listCrashed(testnet: Testnet): string[] {
  const { dir, manifest } = testnet;

  // A run asks this at every poll, and a missing file is the cheapest answer.
  if (manifest.nodes.every(({ name }) => readBugs(nodeFolder(dir, name)).length === 0)) return [];
  return listExited(testnet).filter((name) => explainExit(dir, name)?.cause === 'bug');
}
