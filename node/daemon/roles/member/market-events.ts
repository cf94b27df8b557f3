/** The agent's inputs from the chain: the current market view and the events of new blocks. */

import type { Notice } from '../../../chain/core/events.ts';
import type { Core } from '../../../chain/core/node.ts';
import { expectedIncentives } from '../../../chain/market/incentives.ts';
import { establishReportedValues, forecastReference } from '../../../chain/market/observations.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { AGGREGATOR, computeBalanceNanoEur } from '../../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { Receipts } from '../../../chain/protocol/receipts.ts';
import type { StateStore } from '../../../chain/protocol/state-interface.ts';
import type { Genesis, Transaction, TransactionBody } from '../../../chain/protocol/types.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { rulesOfStep } from '../../../chain/protocol/versions.ts';
import { contractTermsOf } from '../../../home/agent/bargaining.ts';
import type { ChainNews, Home, MarketView } from '../../../home/agent/interface.ts';
import type { ContractTerms } from '../../../home/agent/negotiation/messages.ts';
import { homeOf } from '../metering/household-meter.ts';

export type TipNotice = Extract<Notice, { type: 'tip' }>;

/** Maximum blocks whose receipts are read at once: a node that is catching up needs only the latest. */
const MAX_BLOCKS = 64;

/** The market view without an account: it has no height, factors or suspension. */
export function publicViewOf(genesis: Genesis, state: StateStore, clockMs: number): MarketView {
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = state.market();
  const references = listReferences(genesis, state, clockMs);

  return {
    clockMs,
    height: 0,
    wholesaleMicroEurPerKwh,
    temperatureCentiC,
    references,
    incentives: expectedIncentives(genesis, state, references),
    policy: state.policy(),
    scheduled: [...state.pendingPolicies()].sort((a, b) => a.fromStep - b.fromStep),
    isNetted: (step) => rulesOfStep(state, step).settlesOnDelivery,
    bonusBps: BPS_ONE,
    penaltyBps: BPS_ONE,
    suspendedUntilStep: 0,
  };
}

/** In a simulation, all members of one machine handle the same notice, one after another. */
const publicViews = new WeakMap<TipNotice, MarketView>();

/** A member's view of the market at the tip. Calls for the same `notice` share the public part. */
export function viewOf(core: Core, account: number, notice?: TipNotice): MarketView {
  const tip = core.chain.tip();
  const { state } = core.chain.execution(tip);
  const { bonusBps, penaltyBps } = state.account(account);

  const shared =
    (notice && publicViews.get(notice)) ?? publicViewOf(core.chain.rules.genesis, state, core.clockMs());
  if (notice) publicViews.set(notice, shared);

  return {
    ...shared,
    height: tip.height,
    bonusBps,
    penaltyBps,
    suspendedUntilStep: state.member(account).suspendedUntilStep,
    findCreditNanoEur: () => sumCreditNanoEur(state, account),
  };
}

/** Reference prices of the open steps: the chain's forecast where it applies, else the median of enough reports. */
function listReferences(genesis: Genesis, state: StateStore, clockMs: number): Map<number, number> {
  const references = new Map<number, number>();
  const { first, end } = openSteps(genesis, clockMs);
  for (let step = first; step < end; step++) {
    const forecast = forecastReference({ state, genesis }, step);
    const reference = forecast ?? establishReportedValues(state, step).wholesaleMicroEurPerKwh;
    if (reference !== null) references.set(step, reference);
  }
  return references;
}

/** Contracts in a block that concern an account. */
function contractsOf(block: { transactions: readonly Transaction[] }, account: number): ContractTerms[] {
  const isOwn = (body: TransactionBody) =>
    kindOf(body) === 'contract' &&
    (body.account === account || payloadOf(body, 'contract').buyer === account);
  return block.transactions.filter(({ body }) => isOwn(body)).map(({ body }) => contractTermsOf(body));
}

/** A member's balance plus its credit limit. */
export function sumCreditNanoEur(state: Pick<StateStore, 'account' | 'member'>, account: number): bigint {
  return computeBalanceNanoEur(state.account(account)) + state.member(account).creditLimitNanoEur;
}

/** Registered homes by account; null: not active. */
export function homesOf(state: StateStore): (Home | null)[] {
  return Array.from({ length: state.memberCount() }, (_, account) => {
    const member = state.member(account);
    return member.status === STATUS.active ? homeOf(member) : null;
  });
}

/** The steps that a block cleared, by account. */
export function clearedNews({ clearings, trades }: Receipts): (account: number) => ChainNews['cleared'] {
  const steps = clearings.map(({ step, zonePrices }) => {
    const agreed = new Map<number, number>();
    for (const trade of trades) {
      if (trade.step !== step || trade.buyer === AGGREGATOR || trade.seller === AGGREGATOR) continue;
      agreed.set(trade.buyer, (agreed.get(trade.buyer) ?? 0) + trade.energyWh);
      agreed.set(trade.seller, (agreed.get(trade.seller) ?? 0) - trade.energyWh);
    }

    return { step, zonePrices, agreed };
  });

  return (account) =>
    steps.map(({ step, zonePrices, agreed }) => ({ step, zonePrices, agreedWh: agreed.get(account) ?? 0 }));
}

/** A member's events from a tip change. The notice may arrive late, after the chain has dropped those states. */
export function newsOf(notice: TipNotice, account: number): ChainNews {
  const latest = notice.connected.slice(-MAX_BLOCKS);
  const receipts = latest.map(({ execution }) => execution.receipts);

  return {
    cleared: receipts.flatMap((each) => clearedNews(each)(account)),
    settled: receipts.flatMap(({ settlements }) => settlements),
    included: latest.flatMap(({ block }) => contractsOf(block, account)),
    excluded: notice.disconnected.flatMap((block) => contractsOf(block, account)),
  };
}
