/** Random pricing terms, announcements and pairs of reports for chains that start at, or move to, version 7. */
import { compareTransactions, createBody, kindOf, payloadOf } from '../../../../chain/protocol/codec.ts';
import type { Genesis, Policy, TransactionBody } from '../../../../chain/protocol/types.ts';
import type { Rng } from '../../../../platform/util/rng.ts';
import { withRandomPricing } from '../../engine/local-terms.ts';
import { scaleOf } from '../local-terms.ts';
import { versionOfState } from '../state.ts';
import { startMs } from '../timing.ts';
import { chance, pick } from './genesis.ts';
import { type Before, type Traffic, unsigned } from './traffic.ts';
import { randomGenesisV6 } from './version-6.ts';

/** Redraws until the community has an indexed tariff, oracles and room to trade, which the new rules need. */
export function randomGenesisV7(rng: Rng): Genesis {
  for (;;) {
    const genesis = randomGenesisV6(rng);
    const { policy, members, oracles, params } = genesis;
    const isIndexed = policy.tariff.bands.length > 0 && (policy.tariff.local?.buyIndexBps ?? 0) > 0;
    const canTrade = members.length > 1 && params.contractQuota > 0 && params.maxBlockTransactions > 20;
    if (isIndexed && canTrade && oracles.length > 0 && params.stepMs > 2000) {
      return { ...genesis, version: 7, policy: withRandomPricing(rng, policy) };
    }
  }
}

function withPricing(rng: Rng, plain: Policy): Policy {
  const policy = withRandomPricing(rng, plain);
  const { local } = policy.tariff;
  if (local?.pricing === undefined || chance(rng, 70)) return policy;
  const limit = 10_000_000 * Math.min(local.pricing.currencyScale, 100);
  const edge = pick(rng, [
    { pricing: { ...local.pricing, currencyScale: pick(rng, [0, 1001]) } },
    { buyIndexBps: limit / 10 + rng.below(2) },
    { feedInFeeMicroEurPerKwh: limit + rng.below(2) },
  ]);
  return { ...policy, tariff: { ...policy.tariff, local: { ...local, ...edge } } };
}

/** Mostly valid; otherwise one step or rate is just outside its range. */
function randomEntries(rng: Rng, { params }: Genesis, { state }: Before, first: number) {
  const most = 1_000_000 * scaleOf(state.policy.tariff);
  const rate = () => pick(rng, [0, 0, 1, 1500, 30_001, 200_000, most]);
  const entryOf = (step: number) => ({
    step,
    importLevyMicroEurPerKwh: rate(),
    exportLevyMicroEurPerKwh: rate(),
    sharedRewardMicroEurPerKwh: rate(),
  });
  const entries = [0, 1, 2, 3, 5, 8].filter(() => chance(rng, 70)).map((ahead) => entryOf(first + ahead));
  if (chance(rng, 70)) return entries;
  const end = first + (2 * 86_400_000) / params.stepNominalMs;
  const field = pick(rng, ['importLevy', 'exportLevy', 'sharedReward']);
  return pick(rng, [
    [],
    [entryOf(first - 1)],
    [entryOf(end - 1)],
    [entryOf(end)],
    [entryOf(first), entryOf(first)],
    [{ ...entryOf(first), [`${field}MicroEurPerKwh`]: most + 1 }],
  ]);
}

/** Every third step keeps two reports, at the edges of agreement, and every fifth has a negative price. */
function changedReports(rng: Rng, body: TransactionBody): TransactionBody[] {
  const report = { ...payloadOf(body, 'observation') };
  if (body.step % 3 === 0) {
    if (body.account > 1) return [];
    report.wholesaleMicroEurPerKwh = 90_000 + body.step + body.account * pick(rng, [0, -1000, 1000, 1001]);
    report.temperatureCentiC = 1000 + body.account * pick(rng, [0, 200, -201]);
  }
  if (body.step % 5 === 0) report.wholesaleMicroEurPerKwh -= 900_000;
  return [createBody({ ...body, kind: 'observation', payload: report })];
}

function changedBodies(rng: Rng, body: TransactionBody, { state }: Before): TransactionBody[] {
  if (kindOf(body) === 'observation') return changedReports(rng, body);
  if (kindOf(body) === 'contract' && chance(rng, 3)) {
    const price = 10_000_000 * Math.min(scaleOf(state.policy.tariff), 100) + rng.below(2);
    const payload = { ...payloadOf(body, 'contract'), energyWh: 1, priceMicroEurPerKwh: price };
    return [createBody({ ...body, kind: 'contract', payload })];
  }
  if (kindOf(body) !== 'policy') return [body];
  const { policy, fromStep } = payloadOf(body, 'policy');
  // A shared start supersedes the pending policy.
  const start = chance(rng, 50) ? (state.pendingPolicies.at(-1)?.fromStep ?? fromStep) : fromStep;
  return [
    createBody({ ...body, kind: 'policy', payload: { policy: withPricing(rng, policy), fromStep: start } }),
  ];
}

/** Adds the features of version 7 to other traffic, and schedules that version from `fromHeight` on. */
export function withVersion7(rng: Rng, genesis: Genesis, traffic: Traffic, fromHeight: number): Traffic {
  const { orderWindowMs, stepMs, timeLockSteps } = genesis.params;
  return (before) => {
    const { state, clockMs, height } = before;
    const step = Math.max(0, Math.floor((clockMs + orderWindowMs - startMs(genesis, 0)) / stepMs));
    const isUpgrading = versionOfState(state) === 6 && height >= fromHeight;
    const bodies = traffic(before)
      .filter(({ body }) => !isUpgrading || kindOf(body) !== 'upgrade')
      .flatMap(({ body }) => changedBodies(rng, body, before));
    const slot = { step, account: 0, sequence: state.adminSequence };
    if (isUpgrading && (state.extension!.pending[0]?.fromStep ?? Infinity) > step + 1000) {
      const payload = { version: 7, fromStep: step + 2 + timeLockSteps };
      bodies.push(createBody({ kind: 'upgrade', ...slot, payload }));
    } else if (chance(rng, 30)) {
      const entries = randomEntries(rng, genesis, before, step + 1);
      bodies.push(createBody({ kind: 'announce', ...slot, payload: { entries } }));
    }
    return bodies.map(unsigned).sort(compareTransactions);
  };
}
