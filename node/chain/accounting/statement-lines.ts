/** A member's statement lines for one block: each change to the member's account, with its reason. */

import { POSTING_FLOWS, postedNanoEur, referenceHex } from '../market/postings.ts';
import { calendarMs } from '../market/windows.ts';
import { AGGREGATOR, FUND, NETWORK_OPERATOR, NOBODY } from '../protocol/accounts.ts';
import { ACTION_KINDS } from '../protocol/action-kinds.ts';
import { computeRoot } from '../protocol/batched-roots.ts';
import { kindOf, transactionIdHex } from '../protocol/codec.ts';
import {
  type Receipts,
  RegulatorAction,
  SettlementLine,
  SUBSTITUTED,
  TRADE_KINDS,
  type Trade,
} from '../protocol/receipts.ts';
import type { Genesis, Policy, Transaction } from '../protocol/types.ts';
import { BPS_ONE, valueNanoEur } from '../protocol/units.ts';
import { splitLevy } from './levy-parts.ts';
import { isPostedKind, type LINE_KINDS } from './statement-kinds.ts';
import { splitFeedIn, splitRefund, splitRetailPrice, type TariffParts } from './statement-tariff.ts';

/** Amounts in nanoEUR from the member's side: received is positive, paid is negative. */
export interface Line {
  step: number;
  calendarMs: number;
  kind: (typeof LINE_KINDS)[number];
  counterparty: number;
  energyWh: number;
  priceMicroEurPerKwh: number | null;
  valueNanoEur: bigint;
  feeNanoEur: bigint;
  bonusNanoEur: bigint;
  penaltyNanoEur: bigint;
  amountNanoEur: bigint;
  tariff: TariffParts | null;
  substituted: boolean;
  corrected: boolean;
  posting?: { reference: string; fromStep: number; untilStep: number; importWh: number; exportWh: number };
  receiptId: string;
}

export interface StatementBlock {
  author: number;
  /** May be reduced to the member's own. The author needs every trade, for its share of the fees. */
  receipts: Pick<Receipts, 'trades' | 'settlements'>;
  tradeId(index: number): string;
}

export interface StatementRules {
  genesis: Genesis;
  member: number;
  /** The policy under which a step of this block cleared. */
  policyAtClearing(step: number): Policy;
  /** Every policy so far, newest first. */
  policies: readonly Policy[];
}

/** What the lines of one receipt have in common. */
type Origin = Pick<Line, 'step'> & Partial<Pick<Line, 'substituted' | 'corrected'>>;
/** What one line says. Absent fields are zero or null. */
type Payment = Pick<Line, 'kind' | 'counterparty'> &
  Partial<Omit<Line, keyof Origin | 'calendarMs' | 'amountNanoEur' | 'receiptId'>>;
type Draft = Origin & Payment;

// Lists its fields, which is about three times as fast as adding to a spread.
function finishLine(genesis: Genesis, origin: Origin, payment: Payment, receiptId: string): Line {
  const { valueNanoEur = 0n, feeNanoEur = 0n, bonusNanoEur = 0n, penaltyNanoEur = 0n, posting } = payment;
  return {
    step: origin.step,
    calendarMs: calendarMs(genesis, origin.step),
    kind: payment.kind,
    counterparty: payment.counterparty,
    energyWh: payment.energyWh ?? 0,
    priceMicroEurPerKwh: payment.priceMicroEurPerKwh ?? null,
    valueNanoEur,
    feeNanoEur,
    bonusNanoEur,
    penaltyNanoEur,
    amountNanoEur: valueNanoEur + feeNanoEur + bonusNanoEur + penaltyNanoEur,
    tariff: payment.tariff ?? null,
    substituted: origin.substituted ?? false,
    corrected: origin.corrected ?? false,
    ...(posting && { posting }),
    receiptId,
  };
}

/** Lines of the trades of a block, in their order; deposits are not among them. */
export function buildTradeLines(block: StatementBlock, rules: StatementRules): Line[] {
  const { receipts, tradeId } = block;
  const lines: Line[] = [];
  for (let index = 0; index < receipts.trades.length; index++) {
    const trade = receipts.trades[index]!;
    if (rules.member !== trade.buyer && rules.member !== trade.seller && rules.member !== block.author)
      continue;

    const id = tradeId(index);
    const drafts = [
      ...draftMemberTrade(trade, rules.member),
      ...draftAggregatorTrade(block, index, rules),
      ...draftFeeShare(block, trade, rules),
    ];
    for (const draft of drafts) lines.push(finishLine(rules.genesis, draft, draft, id));
  }

  return lines;
}

function listAnnouncedPayments({ sharing, incentives }: SettlementLine): Payment[] {
  if (sharing === undefined || incentives === undefined) return [];

  const levies = splitLevy(incentives);
  const levy = (kind: Line['kind'], part: typeof levies.import): Payment => ({
    kind,
    counterparty: FUND,
    energyWh: part.energyWh,
    priceMicroEurPerKwh: part.rateMicroEurPerKwh,
    penaltyNanoEur: -part.amountNanoEur,
  });

  const { rewardNanoEur, sharedRewardMicroEurPerKwh: rate } = incentives;
  const reward: Payment = {
    kind: 'shared-reward',
    counterparty: FUND,
    energyWh: rewardNanoEur > 0n ? sharing.sharedWh : 0,
    // A fund that runs short pays less than the rate.
    priceMicroEurPerKwh: rewardNanoEur === valueNanoEur(sharing.sharedWh, rate) ? rate : null,
    bonusNanoEur: rewardNanoEur,
  };

  return [levy('import-levy', levies.import), levy('export-levy', levies.export), reward];
}

function movesAnything({
  energyWh,
  valueNanoEur,
  feeNanoEur,
  bonusNanoEur,
  penaltyNanoEur,
}: Payment): boolean {
  return Boolean(energyWh || valueNanoEur || feeNanoEur || bonusNanoEur || penaltyNanoEur);
}

/** The payments that a settlement line records and no trade does; none under version 5. */
export function buildSharingLines(
  genesis: Genesis,
  settled: SettlementLine,
  receiptId = computeRoot(SettlementLine, settled).toHex(),
): Line[] {
  const { step, sharing } = settled;
  if (sharing === undefined) return [];

  const pooled = (kind: Line['kind'], soldWh: number): Payment => ({
    kind,
    counterparty: AGGREGATOR,
    energyWh: Math.abs(soldWh),
    priceMicroEurPerKwh: sharing.poolMicroEurPerKwh,
    valueNanoEur: valueNanoEur(soldWh, sharing.poolMicroEurPerKwh),
  });
  const payments: Payment[] = [
    pooled('netting-purchase', -sharing.nettedBoughtWh),
    pooled('netting-sale', sharing.nettedSoldWh),
    { kind: 'sharing-charges', counterparty: NETWORK_OPERATOR, feeNanoEur: -sharing.chargesNanoEur },
    { kind: 'delivery-bonus', counterparty: FUND, bonusNanoEur: sharing.bonusNanoEur },
    { kind: 'sharing-incentive', counterparty: FUND, bonusNanoEur: sharing.incentiveNanoEur },
    { kind: 'relief-received', counterparty: NOBODY, valueNanoEur: sharing.reliefNanoEur },
    { kind: 'relief-paid', counterparty: NOBODY, valueNanoEur: -sharing.reliefPaidNanoEur },
    { kind: 'fund-refund', counterparty: FUND, valueNanoEur: sharing.refundNanoEur },
    ...listAnnouncedPayments(settled),
  ];

  const origin = {
    step,
    substituted: (settled.flags & SUBSTITUTED) !== 0,
    corrected: settled.correctedWh > 0,
  };
  return payments.filter(movesAnything).map((payment) => finishLine(genesis, origin, payment, receiptId));
}

/** The payments, corrections, rewards and penalties among a block's actions. */
export function buildPostingLines(
  { genesis, member }: Pick<StatementRules, 'genesis' | 'member'>,
  actions: readonly RegulatorAction[],
): Line[] {
  return actions.flatMap((action) => {
    const { posting, fromStep, untilStep } = action;
    const kind = ACTION_KINDS[action.kind]!;
    if (action.member !== member || !posting?.amountNanoEur || !isPostedKind(kind)) return [];

    const { reference, importWh, exportWh } = posting;
    const amount = postedNanoEur(action);
    const { counterparty } = POSTING_FLOWS[kind];
    const payment = {
      kind,
      counterparty,
      valueNanoEur: counterparty === FUND ? 0n : amount,
      bonusNanoEur: kind === 'reward' ? amount : 0n,
      penaltyNanoEur: kind === 'penalty' ? amount : 0n,
      posting: { reference: referenceHex(reference), fromStep, untilStep, importWh, exportWh },
    };
    const receiptId = RegulatorAction.hashTreeRoot(action).toHex();
    return finishLine(genesis, { step: posting.bookedStep }, payment, receiptId);
  });
}

/** A contract or a fill of the auction. */
function draftMemberTrade(trade: Trade, member: number): Draft[] {
  const { step, seller, buyer, energyWh, priceMicroEurPerKwh } = trade;
  const kind = TRADE_KINDS[trade.kind];
  if (kind !== 'P2P' && kind !== 'AUCTION') return [];

  const value = valueNanoEur(energyWh, priceMicroEurPerKwh);
  const lines: Draft[] = [];

  if (buyer === member) {
    lines.push({
      kind: kind === 'P2P' ? 'contract-purchase' : 'auction-purchase',
      step,
      counterparty: seller,
      energyWh,
      priceMicroEurPerKwh,
      valueNanoEur: -value,
      feeNanoEur: -trade.feeNanoEur,
      bonusNanoEur: trade.buyerBonusNanoEur,
      penaltyNanoEur: -trade.penaltyNanoEur,
    });
  }

  if (seller === member) {
    lines.push({
      kind: kind === 'P2P' ? 'contract-sale' : 'auction-sale',
      step,
      counterparty: buyer,
      energyWh,
      priceMicroEurPerKwh,
      valueNanoEur: value,
      bonusNanoEur: trade.sellerBonusNanoEur,
    });
  }

  return lines;
}

/** Lines of an aggregator trade: metered energy outside agreements, or a refunded estimate. */
function draftAggregatorTrade({ receipts }: StatementBlock, index: number, rules: StatementRules): Draft[] {
  const trade = receipts.trades[index]!;
  const { genesis, member } = rules;
  const { step, seller, buyer, energyWh, priceMicroEurPerKwh, penaltyNanoEur } = trade;
  const kind = TRADE_KINDS[trade.kind];
  const isOwn = (kind === 'GRID_BUY' && buyer === member) || (kind === 'GRID_SELL' && seller === member);
  if (!isOwn) return [];

  const settled = receipts.settlements.find((line) => line.step === step && line.member === member);
  // Two tariffs can split the same price differently, so a version 6 step tries its own first.
  const policies = settled?.sharing ? [rules.policyAtClearing(step), ...rules.policies] : rules.policies;

  const corrected = (settled?.correctedWh ?? 0) > 0;
  const common = {
    step,
    counterparty: AGGREGATOR,
    energyWh,
    priceMicroEurPerKwh,
    substituted: ((settled?.flags ?? 0) & 1) !== 0,
    corrected,
  };
  const value = valueNanoEur(energyWh, priceMicroEurPerKwh);
  const delivery = { step, energyWh, priceMicroEurPerKwh };

  if (kind === 'GRID_BUY') {
    const parts = splitRetailPrice(genesis, policies, { surchargeNanoEur: penaltyNanoEur, ...delivery });
    return [
      {
        kind: 'aggregator-purchase',
        ...common,
        valueNanoEur: -value,
        penaltyNanoEur: -penaltyNanoEur,
        tariff: parts === null ? null : negateParts(parts),
      },
    ];
  }

  // Of a step's sales to the aggregator the correction is the last.
  const isCorrection =
    corrected &&
    !receipts.trades.some(
      (later, at) =>
        at > index && later.step === step && later.kind === trade.kind && later.seller === member,
    );
  const tariff = isCorrection ? splitRefund(genesis, policies, delivery) : splitFeedIn(policies, delivery);
  return [{ kind: isCorrection ? 'correction' : 'aggregator-sale', ...common, valueNanoEur: value, tariff }];
}

function negateParts(parts: TariffParts): TariffParts {
  return {
    energyNanoEur: -parts.energyNanoEur,
    networkNanoEur: -parts.networkNanoEur,
    leviesNanoEur: -parts.leviesNanoEur,
    vatNanoEur: -parts.vatNanoEur,
    roundingNanoEur: -parts.roundingNanoEur,
    surchargeNanoEur: -parts.surchargeNanoEur,
  };
}

/** The block author's share of a trade's network fee, rounded down. */
function draftFeeShare({ author }: StatementBlock, trade: Trade, rules: StatementRules): Draft[] {
  if (author !== rules.member || trade.feeNanoEur === 0n) return [];

  const { minerFeeShareBps } = rules.policyAtClearing(trade.step);
  const share = (trade.feeNanoEur * BigInt(minerFeeShareBps)) / BigInt(BPS_ONE);
  if (share === 0n) return [];

  return [
    { step: trade.step, kind: 'network-fee-share', counterparty: NETWORK_OPERATOR, valueNanoEur: share },
  ];
}

/**
 * Lines for the member's unrevealed sealed orders of a step. They come from the transactions of the blocks that can
 * contain them: those before the block that cleared the step.
 */
export function buildDepositLines(
  { genesis, member }: Pick<StatementRules, 'genesis' | 'member'>,
  step: number,
  transactions: Iterable<Transaction>,
  /** Orders sealed in blocks that are not stored. Their lines are summed but never listed. */
  earlier: readonly { account: number; sequence: number }[] = [],
): Line[] {
  const hidden = new Map<number, string>();
  for (const { account, sequence } of earlier) if (account === member) hidden.set(sequence, '');
  for (const transaction of transactions) {
    const { body } = transaction;
    if (body.step !== step || body.account !== member) continue;

    const kind = kindOf(body);
    if (kind === 'sealedOrder') hidden.set(body.sequence, transactionIdHex(transaction));
    if (kind === 'reveal') hidden.delete(body.sequence);
  }

  const payment: Payment = {
    kind: 'deposit',
    counterparty: FUND,
    penaltyNanoEur: -genesis.params.depositNanoEur,
  };
  return [...hidden.values()].map((receiptId) => finishLine(genesis, { step }, payment, receiptId));
}
