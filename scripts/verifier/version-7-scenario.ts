/** The protocol 7 part of make-sharing-chain.ts: its upgrade, pricing terms, announcements and pairs of reports. */
import { decree, observation } from '../../node/market/testing/helpers.ts';
import { kindOf } from '../../node/protocol/codec.ts';
import type { StateStore } from '../../node/protocol/state-store.ts';
import type { Policy, TransactionBody } from '../../node/protocol/types.ts';
import { stateVersion } from '../../node/protocol/versions.ts';
import { policyOf } from './sharing-scenario.ts';

const FIRST_STEP = 7;

function pricedPolicy(index: number, objective: number, currencyScale: number): Policy {
  const policy = policyOf(index, objective);
  const local = {
    ...policy.tariff.local!,
    buyIndexBps: 10_000 * currencyScale,
    feedInIndexBps: 0,
    pricing: { currencyScale, suspendsFeedIn: index === 4 },
  };
  return { ...policy, tariff: { ...policy.tariff, local } };
}

function decreesOf(now: number, state: StateStore): TransactionBody[] {
  if (now < 0) return [];
  const at = { step: now + 1, sequence: state.market().adminSequence };
  if (now === 0 && stateVersion(state) === 6)
    return [decree('upgrade', at, { version: 7, fromStep: FIRST_STEP })];
  const policies: Record<number, [Policy, number]> = {
    // The second supersedes the first.
    5: [pricedPolicy(2, 2, 1), 10],
    6: [pricedPolicy(6, 1, 1), 10],
    18: [pricedPolicy(4, 1, 1), 21],
    22: [pricedPolicy(6, 1, 400), 25],
  };
  const [policy, fromStep] = policies[now] ?? [];
  if (policy !== undefined) return [decree('policy', at, { policy, fromStep: fromStep! })];
  const entries = [3, 4, 6, 9].map((ahead) => ({
    step: now + ahead,
    importLevyMicroEurPerKwh: ((now + ahead) % 3) * 40_001,
    exportLevyMicroEurPerKwh: (now % 4) * 45_001,
    sharedRewardMicroEurPerKwh: (now % 3) * 1501,
  }));
  return [decree('announce', at, { entries })];
}

/** Cycles through three reports, two that agree, none, two that disagree, and two of a negative price. */
function reportsOf(step: number): TransactionBody[] {
  const price = 60_000 + 1000 * step;
  const turns = [[price, price, 0], [price + 1000, price], [], [price, price + 1001], [-400_000, -400_000]];
  const prices = step === 26 ? [9_000_000, 9_000_000] : turns[step % turns.length]!;
  return prices.map((wholesale, oracle) => observation(step, oracle, wholesale));
}

/** Replaces the policies, upgrades and reports of the protocol 6 traffic. */
export function withVersion7(bodies: TransactionBody[], now: number, state: StateStore): TransactionBody[] {
  const kept = bodies.filter((body) => !['policy', 'upgrade', 'observation'].includes(kindOf(body)));
  return [...kept, ...decreesOf(now, state), ...reportsOf(now + 2)];
}
