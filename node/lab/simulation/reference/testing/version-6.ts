/** Random sharing terms and upgrade transactions for chains that start at, or move to, version 6. */

import { retailMicroEurPerKwh } from '../../../../chain/market/tariff.ts';
import { compareTransactions, createBody, kindOf, payloadOf } from '../../../../chain/protocol/codec.ts';
import type { Genesis, Tariff, TransactionBody } from '../../../../chain/protocol/types.ts';
import type { Rng } from '../../../../platform/util/rng.ts';
import { randomMembershipBody } from '../../engine/membership-traffic.ts';
import { withRandomSharing } from '../../engine/sharing-terms.ts';
import { versionOfState } from '../state.ts';
import { startMs } from '../timing.ts';
import { authorityTraffic } from './authority-traffic.ts';
import { chance, pick, randomGenesis } from './genesis.ts';
import { withLocalTerms } from './local-terms.ts';
import { type Before, randomTraffic, type Traffic, unsigned } from './traffic.ts';

/** Lowers the feed-in price to the cheapest fixed band, which local terms may have added. */
function capFeedIn(tariff: Tariff): Tariff {
  if (tariff.local?.buyIndexBps !== 0) return tariff;

  const prices = tariff.bands.map((band) => retailMicroEurPerKwh(tariff, band.energyMicroEurPerKwh));
  return { ...tariff, feedInMicroEurPerKwh: Math.min(tariff.feedInMicroEurPerKwh, ...prices) };
}

export function randomGenesisV6(rng: Rng): Genesis {
  const genesis = randomGenesis(rng);
  const policy = withLocalTerms(genesis, withRandomSharing(rng, genesis.policy, genesis.members.length));
  return { ...genesis, version: 6, policy: { ...policy, tariff: capFeedIn(policy.tariff) } };
}

const INVALID_TERMS = [
  { key: 3 },
  { key: 1, sharesBps: [0] },
  { sharesBps: [10_000, 1] },
  { networkMicroEurPerKwh: 10_000_001 },
  { leviesMicroEurPerKwh: 10_000_001 },
  { vatBps: 10_001 },
];

function withTerms(rng: Rng, genesis: Genesis, body: TransactionBody, members: number): TransactionBody {
  const { policy: plain, fromStep } = payloadOf(body, 'policy');
  const policy = withLocalTerms(genesis, withRandomSharing(rng, plain, members), 30);
  const { sharing } = policy.tariff;
  if (sharing !== undefined && chance(rng, 20)) Object.assign(sharing, pick(rng, INVALID_TERMS));
  return createBody({ ...body, kind: 'policy', payload: { policy, fromStep } });
}

/** An upgrade file on version 5, a decree on version 6; both near the limits of their rules. */
function upgradeBody(rng: Rng, genesis: Genesis, { clockMs, state }: Before): TransactionBody {
  const { orderWindowMs, stepMs, timeLockSteps } = genesis.params;
  const lastOpen = Math.max(0, Math.floor((clockMs + orderWindowMs - startMs(genesis, 0)) / stepMs));
  if (state.extension === null) {
    const fromStep = Math.max(0, lastOpen + pick(rng, [-5, 0, 1, 1, 2]));
    const payload = { version: pick(rng, [5, 6, 6, 6, 7]), fromStep };
    const flaw = pick(rng, [{}, {}, {}, { step: fromStep + 1 }, { account: 1 }, { sequence: 1 }]);
    return createBody({ kind: 'upgrade', step: fromStep, account: 0, sequence: 0, ...flaw, payload });
  }
  // The next version is scheduled too early to be valid, or too late to activate.
  const current = versionOfState(state);
  const payload = pick(rng, [
    { version: current, fromStep: 0 },
    { version: current + 1, fromStep: lastOpen + 1 + timeLockSteps },
    { version: current + pick(rng, [0, 1, 1, 2]), fromStep: lastOpen + 100_000 },
  ]);
  return createBody({ kind: 'upgrade', step: lastOpen, account: 0, sequence: state.adminSequence, payload });
}

/** Random traffic with sharing terms in its policies, and with upgrades from `fromHeight` on. */
export function randomTrafficV6(rng: Rng, genesis: Genesis, fromHeight: number): Traffic {
  const traffic = randomTraffic(rng, genesis, 3);
  return (before) => {
    const { members, extension } = before.state;
    const bodies = traffic(before).map(({ body }) =>
      kindOf(body) === 'policy' ? withTerms(rng, genesis, body, members.length) : body,
    );
    if (before.height >= fromHeight && chance(rng, extension === null ? 100 : 10)) {
      bodies.push(upgradeBody(rng, genesis, before));
    }
    bodies.push(...authorityTraffic(genesis, before));
    return bodies.map(unsigned).sort(compareTransactions);
  };
}

/** Adds postings, amendments and meter records to other traffic. */
export function withMembership(
  rng: Rng,
  genesis: Genesis,
  traffic: Traffic,
  { isShortRun = true } = {},
): Traffic {
  const { orderWindowMs, stepMs } = genesis.params;
  return (before) => {
    const step = Math.max(0, Math.floor((before.clockMs + orderWindowMs - startMs(genesis, 0)) / stepMs));
    const body = randomMembershipBody(rng, { ...before.state, step }, isShortRun);
    return [...traffic(before), unsigned(body)].sort(compareTransactions);
  };
}
