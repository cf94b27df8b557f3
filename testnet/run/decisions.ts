/** Finds the records of decisions that a testnet's homes keep in their data folders. */
import { existsSync } from 'node:fs';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import type { Evidence } from '../checks/evidence.ts';

/**
 * The path of each home's record, by member id. Empty if the testnet runs elsewhere, or an earlier release ran it.
 *
 * The files are read directly, because they need no token and include the homes that have stopped.
 */
export function findDecisionRecords(
  dir: string | undefined,
  { manifest, data }: Pick<Evidence, 'manifest' | 'data'>,
): Map<string, string> {
  if (dir === undefined) return new Map();

  const homes = new Set(data.prosumers.map(({ id }) => id));

  // A removed home's folder is deleted. It is listed all the same, so that the results say what they lack.
  const nodes = [...manifest.nodes, ...(manifest.removed ?? [])];
  const records = nodes.flatMap(({ name, member }): [string, string][] =>
    member !== null && homes.has(accountName(member))
      ? [[accountName(member), dataFolder(nodeFolder(dir, name)).decisions]]
      : [],
  );
  return new Map(records.some(([, path]) => existsSync(path)) ? records : []);
}
