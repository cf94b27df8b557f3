/** The miners that an advance names with `by`: whether they can mine alone, and how fast they do. */
import { accountFromName } from '../../../node/chain/protocol/accounts.ts';
import type { Genesis } from '../../../node/chain/protocol/types.ts';
import { callOf } from '../../../node/daemon/rpc/client-pool.ts';
import type { MiningLimits } from '../../../node/platform/time/launcher-link.ts';
import type { WattmeshError } from '../../../node/platform/util/errors.ts';
import { usageError } from '../../../node/platform/util/usage-error.ts';
import { mapNodes } from '../../checks/patient-call.ts';
import { raceSignal } from '../../setup/wait.ts';
import { listRunning, type NetworkParts } from '../parts.ts';
import { describeBanSplit, listSides } from '../sides.ts';

function cannotMineError(name: string, cause: string, remedy: string): WattmeshError {
  return usageError(`${name} cannot mine, because ${cause}`, remedy);
}

/** The member that a node mines as. Throws USAGE. */
async function requireMiner({ testnet }: NetworkParts, name: string): Promise<number> {
  const node = listRunning(testnet).find((running) => running.name === name);
  if (node === undefined)
    throw cannotMineError(name, 'it is stopped or paused', 'start or resume it, or name another miner');

  const info = node.isLight ? null : await callOf(node)('mining_getInfo', {});
  if (info?.member == null) {
    const miner = testnet.manifest.nodes.find(({ roles }) => roles.includes('miner'))!;
    throw cannotMineError(name, "it has no miner's seat", `name a miner, such as ${miner.name}`);
  }
  if (!info.enabled)
    throw cannotMineError(name, 'its mining is stopped', `start it: wattmesh mine start --node ${name}`);

  return accountFromName(info.member)!;
}

/** The limit under which only the named nodes mine. Throws USAGE. */
export async function chooseMiners(
  parts: NetworkParts,
  { params }: Genesis,
  names: readonly string[],
): Promise<MiningLimits['only']> {
  const { testnet, clock, start } = parts;
  if (clock.pacer === undefined) {
    throw usageError(
      'miners cannot be chosen in real time, where an advance only waits',
      'use a paced clock, or stop the other miners with mining_stop',
    );
  }

  const asked = mapNodes(names, (name) => requireMiner(parts, name));
  const members = [...new Set(await raceSignal(asked, start.signal))];

  // Each side would build a branch of its own, and an advance follows one tip.
  const side = listSides(testnet).find((nodes) => nodes.includes(names[0]!)) ?? [];
  const apart = names.find((name) => !side.includes(name));
  if (apart !== undefined) {
    const cause = describeBanSplit(testnet)?.fault ?? 'a partition or a skewed clock separates them';
    throw usageError(
      `${names[0]} and ${apart} cannot mine together, because ${cause}`,
      'advance once for each side',
    );
  }

  // They share the whole network's hash rate, so that the blocks keep their spacing.
  const miners = testnet.manifest.nodes.filter(({ roles }) => roles.includes('miner'));
  const power = miners.reduce((sum, { hashPower }) => sum + hashPower, 0);
  return { members, hashesPerSecond: (power * params.hashUnit) / members.length };
}
