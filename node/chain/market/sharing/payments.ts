/**
 * One step's settlement as a pure function: pool, charges, loss protection, penalties, levies, rewards and refund
 * (docs/protocol.md, 11.4). Consensus, final settlement and studies all call it.
 */
import { type IncentiveRates, NO_RATES } from '../../protocol/incentives.ts';
import type { ClearedStep } from '../../protocol/state.ts';
import type { SharingTerms } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { capRates, type IncentiveCaps } from '../incentives.ts';
import { computeBonus, scaleBonuses } from '../policies/bonuses.ts';
import { type AggregatorPrices, isInverted, penaltyNanoEur } from '../tariff.ts';
import { computeLevy, measureSharedWh } from './levies.ts';
import {
  createParticipant,
  type Delivery,
  measureAvoidable,
  measureDeliveries,
  net,
  type Participant,
  type StepMember,
} from './netting.ts';
import { netFlowCostNanoEur, sharingCostNanoEur } from './savings.ts';
import type { PoolPrices } from './terms.ts';

export interface StepInput extends Pick<ClearedStep, 'agreements' | 'offers'> {
  readonly terms: SharingTerms;
  readonly prices: AggregatorPrices;
  readonly pool: PoolPrices;
  /** Paid from the fund on a consumer's shared energy. */
  readonly incentiveMicroEurPerKwh: number;
  /** The regulator's announcement for the step. */
  readonly announced?: IncentiveRates | undefined;
  readonly caps: IncentiveCaps;
  /** The fund refunds its surplus in the last step of a day. */
  readonly endsDay: boolean;
  /** `VersionRules.guardsRelief` of the step. */
  readonly guardsRelief?: boolean | undefined;
  /** Never set in consensus: nets an inverted step too, as a grid operator does. */
  readonly netsAtAnyPrice?: boolean | undefined;
  /** Never set in consensus: where a published price inverts a step, its delivered trades are its shared energy. */
  readonly sharesOnlyDeliveries?: boolean | undefined;
  /** The fund's balance before the step; at least 0. */
  readonly fundNanoEur: bigint;
  /** By ascending member number; includes both parties of every agreement and the seller of every offer. */
  readonly members: readonly StepMember[];
}

export interface StepResult {
  /** In the order of `members`. */
  readonly participants: readonly Participant[];
  readonly deliveries: readonly Delivery[];
  readonly reliefs: { from: number; to: number; amountNanoEur: bigint }[];
  /** The fund's balance after the step. */
  fundNanoEur: bigint;
  /** Rewards earned, before scaling to the fund's balance. */
  rewardsDueNanoEur: bigint;
}

/** The smallest amount, or 0 if one is negative. */
function payable(...limits: bigint[]): bigint {
  const least = limits.reduce((a, b) => (a < b ? a : b));
  return least > 0n ? least : 0n;
}

/** Computes all payments of a step except those for agreements and for energy traded with the aggregator. */
export function settleSharing(input: StepInput): StepResult {
  const { terms, pool, prices, fundNanoEur } = input;
  const participants = input.members.map((member) => createParticipant(member, pool));
  const byMember = new Map(participants.map((participant) => [participant.metered.member, participant]));

  // An inverted step is not netted: at any pool price one side would gain by withholding its reading.
  if (input.netsAtAnyPrice || !isInverted(prices)) net(participants, terms, pool);

  const deliveries = measureDeliveries(byMember, input.agreements);
  if (input.sharesOnlyDeliveries)
    for (const { sharing } of participants) sharing.sharedWh = sharing.deliveredWh;
  measureAvoidable(byMember, input.offers);

  const result: StepResult = { participants, deliveries, reliefs: [], fundNanoEur, rewardsDueNanoEur: 0n };
  const isGuarded = input.guardsRelief ?? false;
  countSavings(result, prices, isGuarded);
  if (terms.lossProtection) relieveLosses(result, isGuarded);
  chargePenalties(result, prices);
  chargeLevies(result, input);
  payRewards(result, input);
  if (input.endsDay) refundSurplus(result, terms.fundReserveNanoEur);

  return result;
}

/** Adds each exact member's gain over its stand-alone cost to its saving. */
function countSavings(
  { participants, deliveries }: StepResult,
  prices: AggregatorPrices,
  isGuarded: boolean,
): void {
  for (const { agreement, seller, buyer } of deliveries) {
    const { energyWh, sellerMicroEurPerKwh, buyerMicroEurPerKwh } = agreement;
    const pool = seller.sharing.poolMicroEurPerKwh;
    // With `guardsRelief`, a price worse than the pool's counts as the pool's, so savings cannot be passed on.
    const earned = isGuarded ? Math.max(sellerMicroEurPerKwh, pool) : sellerMicroEurPerKwh;
    const paid = isGuarded ? Math.min(buyerMicroEurPerKwh, pool) : buyerMicroEurPerKwh;

    if (seller.isExact) seller.savingNanoEur += valueNanoEur(energyWh, earned);
    if (buyer.isExact) buyer.savingNanoEur -= valueNanoEur(energyWh, paid);
  }

  for (const participant of participants) {
    const { metered, sharing, isExact } = participant;
    if (!isExact) continue;

    const importWh = metered.shortWh - sharing.nettedBoughtWh;
    const exportWh = metered.longWh - sharing.nettedSoldWh;
    const cost = netFlowCostNanoEur({ importWh, exportWh }, prices) + sharingCostNanoEur(participant);
    participant.savingNanoEur += netFlowCostNanoEur(metered, prices) - cost;
  }
}

/** Mean price that a short member paid to the pool and the aggregator, rounded up. */
function computeBuyBackPrice({ metered: { shortWh }, sharing }: Participant): number {
  const saved = valueNanoEur(sharing.nettedBoughtWh, sharing.buyMicroEurPerKwh - sharing.poolMicroEurPerKwh);
  return sharing.buyMicroEurPerKwh - Number(saved / BigInt(shortWh));
}

/** Mean price that a long member got from the pool and the aggregator, rounded down. */
function computeResalePrice({ metered: { longWh }, sharing }: Participant): number {
  const gained = valueNanoEur(sharing.nettedSoldWh, sharing.poolMicroEurPerKwh - sharing.sellMicroEurPerKwh);
  return sharing.sellMicroEurPerKwh + Number(gained / BigInt(longWh));
}

/**
 * A member whose total saving is negative recovers its loss on undelivered energy from the other party's saving.
 * The fund pays nothing, or two members could stage a loss and collect it.
 */
function relieveLosses({ deliveries, reliefs }: StepResult, isGuarded: boolean): void {
  const relieve = (claimant: Participant, payer: Participant, lossNanoEur: bigint): void => {
    const to = claimant.metered.member;
    const from = payer.metered.member;
    const amount = payable(lossNanoEur, -claimant.savingNanoEur, payer.savingNanoEur);

    reliefs.push({ from, to, amountNanoEur: amount });
    claimant.sharing.reliefNanoEur += amount;
    payer.sharing.reliefPaidNanoEur += amount;
    claimant.savingNanoEur += amount;
    payer.savingNanoEur -= amount;
  };

  for (const { agreement, seller, buyer, exportedWh, importedWh } of deliveries) {
    if (!seller.isExact || !buyer.isExact) continue;

    const { energyWh, sellerMicroEurPerKwh, buyerMicroEurPerKwh } = agreement;
    const pool = seller.sharing.poolMicroEurPerKwh;

    // With `guardsRelief`, a party with a better price than the pool's has no claim: it gains whenever the pool
    // covers its shortfall. The others claim only the distance to the pool price.
    if (seller.metered.shortWh > 0 && !(isGuarded && sellerMicroEurPerKwh > pool)) {
      const loss = computeBuyBackPrice(seller) - (isGuarded ? pool : sellerMicroEurPerKwh);
      relieve(seller, buyer, valueNanoEur(energyWh - exportedWh, loss));
    }

    if (buyer.metered.longWh > 0 && !(isGuarded && buyerMicroEurPerKwh < pool)) {
      const loss = (isGuarded ? pool : buyerMicroEurPerKwh) - computeResalePrice(buyer);
      relieve(buyer, seller, valueNanoEur(energyWh - importedWh, loss));
    }
  }
}

/** Penalties are not capped at the saving: two members could move savings back and forth and never pay. */
function chargePenalties(result: StepResult, prices: AggregatorPrices): void {
  const { participants, deliveries } = result;
  // A seller that is short buys on behalf of its buyers, so their factors apply too.
  const buyersBps = new Map<Participant, number>();
  for (const { seller, buyer } of deliveries) {
    buyersBps.set(seller, Math.max(buyersBps.get(seller) ?? 0, buyer.penaltyBps));
  }

  for (const participant of participants) {
    const factorBps = Math.max(participant.penaltyBps, buyersBps.get(participant) ?? 0);
    participant.penaltyNanoEur = penaltyNanoEur(participant.sharing.avoidableWh, prices, factorBps);
    result.fundNanoEur += participant.penaltyNanoEur;
    participant.savingNanoEur -= participant.penaltyNanoEur;
  }
}

function payFromFund(result: StepResult, participant: Participant, amountNanoEur: bigint): bigint {
  result.fundNanoEur -= amountNanoEur;
  participant.savingNanoEur += amountNanoEur;
  return amountNanoEur;
}

function chargeLevies(result: StepResult, { announced = NO_RATES, caps }: StepInput): void {
  const capped = capRates(announced, caps);
  for (const participant of result.participants) {
    participant.incentives = computeLevy(participant, announced, capped);
    if (participant.incentives) payFromFund(result, participant, -participant.incentives.levyNanoEur);
  }
}

/** A member's bonus, incentive and announced reward. Bonuses are valued at the pool price, which it cannot choose. */
function computeRewardsDue(participant: Participant, { incentiveMicroEurPerKwh, caps }: StepInput): bigint[] {
  const { sharing, netImportWh, bonusBps, incentives } = participant;
  const { sellerNanoEur, buyerNanoEur } = computeBonus({
    energyWh: sharing.deliveredWh,
    sellerPriceMicroEurPerKwh: sharing.poolMicroEurPerKwh,
    buyerPriceMicroEurPerKwh: sharing.poolMicroEurPerKwh,
    sellerBonusBps: bonusBps,
    buyerBonusBps: bonusBps,
  });

  const isConsumer = netImportWh > 0;
  const bonus = isConsumer ? buyerNanoEur : sellerNanoEur;
  const incentive = isConsumer ? valueNanoEur(sharing.sharedWh, incentiveMicroEurPerKwh) : 0n;

  const rate = incentives?.sharedRewardMicroEurPerKwh ?? 0;
  if (rate === 0) return [bonus, incentive, 0n];

  // The cap holds for the reward and the bonus together.
  const sharedWh = measureSharedWh(participant);
  const room = valueNanoEur(sharedWh, caps.sharedRewardMicroEurPerKwh - rate);
  return [payable(bonus, room), incentive, valueNanoEur(sharedWh, rate)];
}

function payRewards(result: StepResult, input: StepInput): void {
  const { participants } = result;
  if (participants.every((participant) => computeRewardsDue(participant, input).every((due) => due === 0n)))
    return;

  const due = participants.flatMap((participant) =>
    computeRewardsDue(participant, input).map((amountNanoEur) => ({
      member: participant.metered.member,
      amountNanoEur,
    })),
  );

  for (const { amountNanoEur } of due) result.rewardsDueNanoEur += amountNanoEur;
  if (result.rewardsDueNanoEur === 0n) return;

  const paid = scaleBonuses(due, result.fundNanoEur);
  for (const [i, participant] of participants.entries()) {
    const { sharing, incentives } = participant;
    const pay = (part: number) => payFromFund(result, participant, paid[3 * i + part]!.amountNanoEur);
    sharing.bonusNanoEur = pay(0);
    sharing.incentiveNanoEur = pay(1);
    if (incentives) incentives.rewardNanoEur = pay(2);
  }
}

/** Equal shares: a refund by penalties or levies paid or energy bought would cancel the incentive. */
function refundSurplus(result: StepResult, reserveNanoEur: bigint): void {
  const { participants } = result;
  const surplus = payable(result.fundNanoEur - reserveNanoEur);
  for (const participant of participants) {
    participant.sharing.refundNanoEur = payFromFund(
      result,
      participant,
      surplus / BigInt(participants.length),
    );
  }
}
