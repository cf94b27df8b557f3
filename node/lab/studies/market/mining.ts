/**
 * Assigns miners to a study's blocks by a race of real SHA-256 work to the preset's leading hex zeros, each miner hashing in
 * proportion to its hash power. There is no network and hence no stale blocks; a testnet run shows those.
 */
import { createHash } from 'node:crypto';
import { accountName } from '../../../chain/protocol/accounts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { drawHashPowers } from '../../../inputs/community/community.ts';
import { FLOOR_HEX_ZEROS } from '../../../inputs/config/seed-config-keys.ts';
import type { ChartBlock } from '../../../outputs/reports/html/data.ts';
import type { SettledStep } from '../market/run.ts';

interface Found {
  miner: number;
  hash: string;
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** A miner's k-th hash occurs at time k / power; the earliest that meets the target wins. */
function race(previous: string, content: string, powers: readonly number[], prefix: string): Found {
  const done = powers.map(() => 0);
  for (;;) {
    let miner = 0;
    for (let i = 1; i < powers.length; i++) {
      if ((done[i]! + 1) / powers[i]! < (done[miner]! + 1) / powers[miner]!) miner = i;
    }
    done[miner]!++;
    const hash = sha256(`${previous} ${content} ${miner} ${done[miner]}`);
    if (hash.startsWith(prefix)) return { miner, hash };
  }
}

/** One block per settled step; hash powers are the testnet's of the same seed. */
export function raceForBlocks(
  genesis: Genesis,
  steps: readonly SettledStep[],
  seed: bigint,
  zeros = FLOOR_HEX_ZEROS,
): ChartBlock[] {
  const powers = drawHashPowers(genesis.miners.length, seed);
  const names = genesis.miners.map(({ member }) => accountName(member));
  const declared = Object.fromEntries(names.map((name, i) => [name, powers[i]!]));

  let previous = '0'.repeat(64);
  return steps.map(({ step, orders, lines, trades }) => {
    const content = JSON.stringify(trades.map(({ seller, buyer, energyWh }) => [seller, buyer, energyWh]));
    const { miner, hash } = race(previous, sha256(`${step} ${content}`), powers, '0'.repeat(zeros));
    previous = hash;
    return {
      step,
      powers: declared,
      winner: names[miner]!,
      pending: orders.length + lines.length + genesis.oracles.length,
      leadingZerosHex: /^0*/.exec(hash)![0].length,
    };
  });
}
