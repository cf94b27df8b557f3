/** Random changes of miners, oracles and regulators, valid and invalid. */
import { createBody } from '../../../../chain/protocol/codec.ts';
import type { Genesis, TransactionBody } from '../../../../chain/protocol/types.ts';
import { createRng } from '../../../../platform/util/rng.ts';
import { keysOfRole } from '../authority-rules.ts';
import { startMs } from '../timing.ts';
import { latecomerSigners } from './admin-traffic.ts';
import { chance, pick } from './genesis.ts';
import type { Before } from './traffic.ts';

const ZERO = new Uint8Array(32);

/** Seeded by the clock, so that it does not shift the draws of other traffic. */
export function authorityTraffic(genesis: Genesis, { clockMs, height, state }: Before): TransactionBody[] {
  const rng = createRng(BigInt(clockMs + height));
  if (!chance(rng, 15)) return [];
  const { orderWindowMs, stepMs } = genesis.params;
  const step = Math.max(0, Math.floor((clockMs + orderWindowMs - startMs(genesis, 0)) / stepMs));
  return [0, 1].map((ahead) => {
    const role = chance(rng, 3) ? 3 : rng.below(3);
    const fresh = pick(rng, latecomerSigners).publicKey;
    const held = pick(rng, [...keysOfRole({ genesis, state }, role), fresh]);
    const oldKey = pick(rng, [ZERO, held, held]);
    const newKey = pick(rng, [ZERO, ZERO, fresh, fresh, fresh, fresh, held, ZERO.with(0, 1)]);
    const member =
      (role === 0 && newKey !== ZERO) || chance(rng, 3) ? rng.below(state.members.length + 1) : 0;
    const threshold = role === 2 || chance(rng, 3) ? pick(rng, [0, 1, 1, 2, 2, 3, 5]) : 0;
    const payload = { role, oldKey, newKey, member, threshold };
    return createBody({
      kind: 'authority',
      step,
      account: 0,
      sequence: (state.adminSequence + ahead) % 65_536,
      payload,
    });
  });
}
