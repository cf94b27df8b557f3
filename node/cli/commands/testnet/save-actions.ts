/** Implements `testnet save`; loaded on demand. */
import { resolve } from 'node:path';
import { findTestnet, type Testnet } from '../../../../testnet/launcher/state.ts';
import { requestSave, requirePaced } from '../../../../testnet/network/clock/clock-requests.ts';
import {
  formatRemainingFault,
  listRemainingFaults,
  type RemainingFault,
} from '../../../../testnet/network/remaining-faults.ts';
import { FAULT_REFUSAL, requireUnused } from '../../../../testnet/network/save.ts';
import { askQuorumFacts } from '../../../daemon/testnet-support/quorum-facts.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../../inputs/config/json-file.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { listNames } from '../../../platform/util/list-names.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { withInterrupt } from '../../interrupt.ts';
import { printNote, printResult } from '../../output.ts';
import { awaitCatchUp } from './manual-time.ts';

/** The miners that `mine stop` has stopped. That leaves no record, and a restart would undo it. */
async function listIdleMiners({ dir }: Testnet): Promise<RemainingFault[]> {
  const { nodes = [] } = (await askQuorumFacts(dir)) ?? {};
  const minesAtStart = (name: string): boolean =>
    readJsonFile(dataFolder(nodeFolder(dir, name)).config, NodeConfig).mining.enabled;

  return nodes
    .filter(({ name, state }) => state === 'idle' && minesAtStart(name))
    .map(({ name }) => ({ fault: `${name} does not mine`, command: `wattmesh mine start --node ${name}` }));
}

/** A copy numbers its RPC ports in the order of the nodes, so one that was added later may get another. */
function describeWayBack({ dir, manifest: { nodes } }: Testnet, saved: string): string[] {
  const up = `wattmesh testnet up --from ${shellWord(saved)}`;
  const portBase = nodes[0]!.rpcPort;
  const moved = nodes.filter(({ rpcPort }, i) => rpcPort !== portBase + i).map(({ name }) => name);
  const exception = moved.length === 0 ? '' : `, except for ${listNames(moved)}`;

  return [
    `To go back: ${up}`,
    `To go back at the same addresses${exception}:`,
    `  wattmesh testnet down --dir ${shellWord(dir)}`,
    `  ${up} --port-base ${portBase}`,
  ];
}

export async function save(args: { dir: string | undefined; folder: string; json: boolean }): Promise<void> {
  if (args.folder === '') throw usageError('missing folder', 'for example: wattmesh testnet save ./saved');

  const testnet = findTestnet(args.dir);
  const saved = resolve(args.folder);
  requirePaced(testnet.dir, 'saved');
  requireUnused(saved);

  const faults = [...listRemainingFaults(testnet), ...(await listIdleMiners(testnet))];
  if (faults.length > 0) throw usageError(FAULT_REFUSAL, faults.map(formatRemainingFault).join('\n'));

  printNote('Stopping the nodes for the copy');
  const nodes = await withInterrupt((signal) => requestSave(testnet.dir, saved, signal));
  await awaitCatchUp(
    testnet,
    nodes.map(({ name }) => name),
  ).catch((error: unknown) => {
    printNote(`Saved in ${saved}`);
    throw error;
  });

  printResult(args.json, { saved, nodes }, () => [
    `Saved in ${saved}. All ${nodes.length} nodes were restarted, and keep their addresses and tokens.`,
    ...describeWayBack(testnet, saved),
  ]);
}
