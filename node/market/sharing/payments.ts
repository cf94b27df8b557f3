/** The money of a netted step: pool, charges, loss protection, penalties, rewards and refund (docs/protocol.md, 16.6). */
import { AGGREGATOR, FUND, NETWORK_OPERATOR } from '../../protocol/accounts.ts';
import type { ClearedStep } from '../../protocol/state.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import type { BlockContext } from '../context.ts';
import type { MeteredMember } from '../meter.ts';
import { promisedBonus, scaledBonuses } from '../policies/bonuses.ts';
import { type AggregatorPrices, penaltyNanoEur } from '../tariff.ts';
import { stepsPerDay } from '../windows.ts';
import {
  type Delivery,
  measureAvoidable,
  measureDeliveries,
  net,
  type Participant,
  participantOf,
} from './netting.ts';
import { netFlowCostNanoEur, sharingCostNanoEur } from './savings.ts';
import { poolPrices, sharingTerms } from './terms.ts';

interface Settlement {
  readonly context: BlockContext;
  readonly prices: AggregatorPrices;
  readonly participants: readonly Participant[];
  readonly deliveries: readonly Delivery[];
  /** Running total by member number, in nanoEUR. */
  readonly savings: bigint[];
}

/** The smallest amount, or 0 if one is negative. */
function payable(...limits: bigint[]): bigint {
  const least = limits.reduce((a, b) => (a < b ? a : b));
  return least > 0n ? least : 0n;
}

/** Moves all money of a step but that for energy traded with the aggregator. Results are in the order of `members`. */
export function settleSharing(
  context: BlockContext,
  cleared: ClearedStep,
  members: readonly MeteredMember[],
  prices: AggregatorPrices,
): Participant[] {
  const { genesis, state } = context;
  const { tariff } = cleared.policy;
  const terms = sharingTerms(genesis, tariff);
  const pool = poolPrices(tariff, prices);
  const participants = members.map((metered) => participantOf(metered, pool));
  const byMember = new Map(participants.map((participant) => [participant.metered.member, participant]));
  net(participants, terms, pool);
  const deliveries = measureDeliveries(byMember, cleared.agreements);
  measureAvoidable(byMember, cleared.offers);

  const settlement = { context, prices, participants, deliveries, savings: state.savingsNanoEur() };
  payPool(settlement);
  countSavings(settlement);
  if (terms.lossProtection) relieveLosses(settlement);
  chargePenalties(settlement);
  payRewards(settlement, tariff.sharedMicroEurPerKwh);
  if ((cleared.step + 1) % stepsPerDay(genesis) === 0) refundSurplus(settlement, terms.fundReserveNanoEur);
  state.setSavingsNanoEur(settlement.savings);
  return participants;
}

/** The aggregator's account clears the pool, without a margin. */
function payPool({ context: { ledger }, participants }: Settlement): void {
  for (const { metered, sharing } of participants) {
    const nettedWh = sharing.nettedBoughtWh - sharing.nettedSoldWh;
    ledger.pay(metered.member, AGGREGATOR, valueNanoEur(nettedWh, sharing.poolMicroEurPerKwh));
    ledger.transfer(metered.member, NETWORK_OPERATOR, sharing.chargesNanoEur);
  }
}

function countSavings({ participants, deliveries, prices, savings }: Settlement): void {
  for (const { agreement, seller, buyer } of deliveries) {
    const { energyWh, sellerMicroEurPerKwh, buyerMicroEurPerKwh } = agreement;
    if (seller.isExact) savings[agreement.seller]! += valueNanoEur(energyWh, sellerMicroEurPerKwh);
    if (buyer.isExact) savings[agreement.buyer]! -= valueNanoEur(energyWh, buyerMicroEurPerKwh);
  }
  for (const { metered, sharing, isExact } of participants) {
    if (!isExact) continue;
    const importWh = metered.shortWh - sharing.nettedBoughtWh;
    const exportWh = metered.longWh - sharing.nettedSoldWh;
    const cost = netFlowCostNanoEur({ importWh, exportWh }, prices) + sharingCostNanoEur(sharing);
    savings[metered.member]! += netFlowCostNanoEur(metered, prices) - cost;
  }
}

/** Mean price that a short member paid to the pool and the aggregator, rounded up. */
function buyBackPrice({ metered: { shortWh }, sharing }: Participant): number {
  const saved = valueNanoEur(sharing.nettedBoughtWh, sharing.buyMicroEurPerKwh - sharing.poolMicroEurPerKwh);
  return sharing.buyMicroEurPerKwh - Number(saved / BigInt(shortWh));
}

/** Mean price that a long member got from the pool and the aggregator, rounded down. */
function resalePrice({ metered: { longWh }, sharing }: Participant): number {
  const gained = valueNanoEur(sharing.nettedSoldWh, sharing.poolMicroEurPerKwh - sharing.sellMicroEurPerKwh);
  return sharing.sellMicroEurPerKwh + Number(gained / BigInt(longWh));
}

/**
 * A member whose total saving is negative recovers its loss on undelivered energy from the other party of that
 * agreement, out of that party's saving. The fund pays nothing, or two members could stage a loss and collect it.
 */
function relieveLosses({ context, deliveries, savings }: Settlement): void {
  const relieve = (claimant: Participant, payer: Participant, lossNanoEur: bigint): void => {
    const [to, from] = [claimant.metered.member, payer.metered.member];
    const amount = payable(lossNanoEur, -savings[to]!, savings[from]!);
    context.ledger.transfer(from, to, amount);
    claimant.sharing.reliefNanoEur += amount;
    payer.sharing.reliefPaidNanoEur += amount;
    savings[to]! += amount;
    savings[from]! -= amount;
  };
  for (const { agreement, seller, buyer, exportedWh, importedWh } of deliveries) {
    if (!seller.isExact || !buyer.isExact) continue;
    const { energyWh, sellerMicroEurPerKwh, buyerMicroEurPerKwh } = agreement;
    if (seller.metered.shortWh > 0) {
      relieve(
        seller,
        buyer,
        valueNanoEur(energyWh - exportedWh, buyBackPrice(seller) - sellerMicroEurPerKwh),
      );
    }
    if (buyer.metered.longWh > 0) {
      relieve(buyer, seller, valueNanoEur(energyWh - importedWh, buyerMicroEurPerKwh - resalePrice(buyer)));
    }
  }
}

/** Not capped at the saving: two members could move theirs back and forth and never pay. */
function chargePenalties(settlement: Settlement): void {
  const { context, participants, deliveries, prices, savings } = settlement;
  const { ledger } = context;
  // A seller that is short buys on behalf of its buyers, so their factors apply too.
  const buyersBps = new Map<number, number>();
  for (const { agreement } of deliveries) {
    const { seller, buyer } = agreement;
    buyersBps.set(seller, Math.max(buyersBps.get(seller) ?? 0, ledger.account(buyer).penaltyBps));
  }
  for (const participant of participants) {
    const { member } = participant.metered;
    const factorBps = Math.max(ledger.account(member).penaltyBps, buyersBps.get(member) ?? 0);
    participant.penaltyNanoEur = penaltyNanoEur(participant.sharing.avoidableWh, prices, factorBps);
    ledger.transfer(member, FUND, participant.penaltyNanoEur);
    savings[member]! -= participant.penaltyNanoEur;
  }
}

function payFromFund({ context, savings }: Settlement, member: number, amountNanoEur: bigint): bigint {
  context.ledger.transfer(FUND, member, amountNanoEur);
  savings[member]! += amountNanoEur;
  return amountNanoEur;
}

/** Bonuses are valued at the pool price, which the parties cannot choose. */
function payRewards(settlement: Settlement, incentiveMicroEurPerKwh: number): void {
  const { context, participants } = settlement;
  const due = participants.flatMap(({ metered: { member }, sharing, netImportWh }) => {
    const { bonusBps } = context.ledger.account(member);
    const { sellerNanoEur, buyerNanoEur } = promisedBonus({
      energyWh: sharing.deliveredWh,
      sellerPriceMicroEurPerKwh: sharing.poolMicroEurPerKwh,
      buyerPriceMicroEurPerKwh: sharing.poolMicroEurPerKwh,
      sellerBonusBps: bonusBps,
      buyerBonusBps: bonusBps,
    });
    const isConsumer = netImportWh > 0;
    return [
      { member, amountNanoEur: isConsumer ? buyerNanoEur : sellerNanoEur },
      { member, amountNanoEur: isConsumer ? valueNanoEur(sharing.sharedWh, incentiveMicroEurPerKwh) : 0n },
    ];
  });
  for (const { amountNanoEur } of due) context.bonusesDueNanoEur += amountNanoEur;
  const paid = scaledBonuses(due, context.ledger.balanceNanoEur(FUND));
  for (const [i, { metered, sharing }] of participants.entries()) {
    sharing.bonusNanoEur = payFromFund(settlement, metered.member, paid[2 * i]!.amountNanoEur);
    sharing.incentiveNanoEur = payFromFund(settlement, metered.member, paid[2 * i + 1]!.amountNanoEur);
  }
}

/** Equal shares: a refund by penalties paid or energy bought would cancel the incentive. */
function refundSurplus(settlement: Settlement, reserveNanoEur: bigint): void {
  const { context, participants } = settlement;
  const surplus = payable(context.ledger.balanceNanoEur(FUND) - reserveNanoEur);
  for (const { metered, sharing } of participants) {
    sharing.refundNanoEur = payFromFund(settlement, metered.member, surplus / BigInt(participants.length));
  }
}
