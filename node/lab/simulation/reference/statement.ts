/** The lines that a block adds to the members' statements, from the reference model's own receipts. */
import {
  AGGREGATOR,
  FUND,
  NETWORK_OPERATOR,
  NOBODY,
  SYSTEM_ACCOUNT_BASE,
} from '../../../chain/protocol/accounts.ts';
import { POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import type { RegulatorAction, SettlementLine, Trade } from '../../../chain/protocol/receipts.ts';
import type { Genesis, Policy, Tariff } from '../../../chain/protocol/types.ts';
import { EXACT_METERING, TRADE } from './codes.ts';
import type { ExecutedBlock } from './model.ts';
import { least, quotientDown } from './numbers.ts';
import { partiesOf } from './posting-rules.ts';
import { ACTIONS, bookOf, clearedStepOf, isHidden, type ReferenceState } from './state.ts';

const ONE_BPS = 10_000n;

export type ReferenceParts = Record<
  `${'energy' | 'network' | 'levies' | 'vat' | 'rounding' | 'surcharge'}NanoEur`,
  bigint
>;

/** Amounts are from the member's side: what it receives is positive. */
export interface ReferenceLine {
  member: number;
  step: number;
  kind: string;
  counterparty: number;
  energyWh: number;
  priceMicroEurPerKwh: number | null;
  valueNanoEur: bigint;
  feeNanoEur: bigint;
  bonusNanoEur: bigint;
  penaltyNanoEur: bigint;
  /** By the tariff of the line's step. */
  tariff: ReferenceParts | null;
  /** Whether the price is certainly that of this tariff, even on a chain that had others before. */
  hasOwnPrice: boolean;
  substituted: boolean;
  corrected: boolean;
  posting?: { reference: string; fromStep: number; untilStep: number; importWh: number; exportWh: number };
}

type Draft = Pick<ReferenceLine, 'member' | 'step' | 'kind' | 'counterparty'> & Partial<ReferenceLine>;

const completeLine = (draft: Draft): ReferenceLine => ({
  energyWh: 0,
  priceMicroEurPerKwh: null,
  valueNanoEur: 0n,
  feeNanoEur: 0n,
  bonusNanoEur: 0n,
  penaltyNanoEur: 0n,
  tariff: null,
  hasOwnPrice: false,
  substituted: false,
  corrected: false,
  ...draft,
});

export const sumLine = (line: ReferenceLine): bigint =>
  line.valueNanoEur + line.feeNanoEur + line.bonusNanoEur + line.penaltyNanoEur;

const priceEnergy = (energyWh: number, priceMicroEurPerKwh: number, sign: bigint) => ({
  energyWh,
  priceMicroEurPerKwh,
  valueNanoEur: sign * BigInt(energyWh) * BigInt(priceMicroEurPerKwh),
});

const describeReading = ({ flags, correctedWh }: SettlementLine) => ({
  substituted: flags === 1,
  corrected: correctedWh > 0,
});

/** The policy of a step that the block after `parent` clears or settles. */
export function findStepPolicy(parent: ReferenceState, step: number): Policy {
  const due = parent.pendingPolicies.filter(({ fromStep }) => fromStep <= step);
  const latest = due.sort((a, b) => a.fromStep - b.fromStep).at(-1);
  return (clearedStepOf(parent, step) ?? latest ?? parent).policy;
}

function draftMemberTrade({ parent, author }: ExecutedBlock, trade: Trade): Draft[] {
  const { step, seller, buyer, energyWh, priceMicroEurPerKwh: price, feeNanoEur } = trade;
  const tier = trade.kind === TRADE.p2p ? 'contract' : 'auction';
  const share = quotientDown(feeNanoEur * BigInt(findStepPolicy(parent, step).minerFeeShareBps), ONE_BPS);

  return [
    {
      member: buyer,
      step,
      kind: `${tier}-purchase`,
      counterparty: seller,
      ...priceEnergy(energyWh, price, -1n),
      feeNanoEur: -feeNanoEur,
      bonusNanoEur: trade.buyerBonusNanoEur,
      penaltyNanoEur: -trade.penaltyNanoEur,
    },
    {
      member: seller,
      step,
      kind: `${tier}-sale`,
      counterparty: buyer,
      ...priceEnergy(energyWh, price, 1n),
      bonusNanoEur: trade.sellerBonusNanoEur,
    },
    { member: author, step, kind: 'network-fee-share', counterparty: NETWORK_OPERATOR, valueNanoEur: share },
  ];
}

/** Undoes `grossPrice`. A feed-in payment is split as a purchase without any charge. */
function splitValue(
  charges: Pick<Tariff, 'networkMicroEurPerKwh' | 'leviesMicroEurPerKwh' | 'vatBps'>,
  { energyWh, priceMicroEurPerKwh, penaltyNanoEur }: Trade,
  sign: bigint,
): ReferenceParts {
  const signedWh = sign * BigInt(energyWh);
  const price = BigInt(priceMicroEurPerKwh);
  const vatBps = BigInt(charges.vatBps);
  const netNanoEur = signedWh * quotientDown(price * ONE_BPS, ONE_BPS + vatBps);
  const networkNanoEur = signedWh * BigInt(charges.networkMicroEurPerKwh);
  const leviesNanoEur = signedWh * BigInt(charges.leviesMicroEurPerKwh);
  const vatNanoEur = (netNanoEur * vatBps) / ONE_BPS;

  return {
    energyNanoEur: netNanoEur - networkNanoEur - leviesNanoEur,
    networkNanoEur,
    leviesNanoEur,
    vatNanoEur,
    roundingNanoEur: signedWh * price - netNanoEur - vatNanoEur,
    surchargeNanoEur: -penaltyNanoEur,
  };
}

const NO_CHARGES = { networkMicroEurPerKwh: 0, leviesMicroEurPerKwh: 0, vatBps: 0 };

/** `trades` are the member's with the aggregator in the step, of which a correction is the last. */
function draftGridTrades(tariff: Tariff, settled: SettlementLine, trades: readonly Trade[]): Draft[] {
  const { member, step, correctedWh, sharing } = settled;
  const hasBands = tariff.bands.length > 0;

  return trades.map((trade, i) => {
    const isPurchase = trade.kind === TRADE.gridBuy;
    const isCorrection = correctedWh > 0 && i === trades.length - 1;
    const sign = isPurchase ? -1n : 1n;

    return {
      member,
      step,
      kind: isCorrection ? 'correction' : `aggregator-${isPurchase ? 'purchase' : 'sale'}`,
      counterparty: AGGREGATOR,
      ...priceEnergy(trade.energyWh, trade.priceMicroEurPerKwh, sign),
      penaltyNanoEur: -trade.penaltyNanoEur,
      tariff: hasBands ? splitValue(isPurchase || isCorrection ? tariff : NO_CHARGES, trade, sign) : null,
      hasOwnPrice: hasBands && isPurchase && sharing?.metering === EXACT_METERING,
      ...describeReading(settled),
    };
  });
}

type Payment = Omit<Draft, 'member' | 'step'>;

/** Exports are levied first. A late reading pays only part of its levy, and the line states the energy of that part. */
function listIncentives({ sharing, incentives }: SettlementLine): Payment[] {
  if (sharing === undefined || incentives === undefined) return [];

  const { levyNanoEur, rewardNanoEur, exportLevyMicroEurPerKwh, sharedRewardMicroEurPerKwh } = incentives;
  const onExport = least(levyNanoEur, BigInt(incentives.leviedExportWh) * BigInt(exportLevyMicroEurPerKwh));
  const levy = (kind: string, rate: number, amountNanoEur: bigint): Payment => ({
    kind,
    counterparty: FUND,
    energyWh: amountNanoEur === 0n ? 0 : Math.round(Number(amountNanoEur) / rate),
    priceMicroEurPerKwh: rate,
    penaltyNanoEur: -amountNanoEur,
  });
  const isPaidInFull = rewardNanoEur === BigInt(sharing.sharedWh) * BigInt(sharedRewardMicroEurPerKwh);

  return [
    levy('import-levy', incentives.importLevyMicroEurPerKwh, levyNanoEur - onExport),
    levy('export-levy', exportLevyMicroEurPerKwh, onExport),
    {
      kind: 'shared-reward',
      counterparty: FUND,
      energyWh: rewardNanoEur > 0n ? sharing.sharedWh : 0,
      priceMicroEurPerKwh: isPaidInFull ? sharedRewardMicroEurPerKwh : null,
      bonusNanoEur: rewardNanoEur,
    },
  ];
}

function draftSharing(settled: SettlementLine): Draft[] {
  const { member, step, sharing } = settled;
  if (sharing === undefined) return [];

  const pool = sharing.poolMicroEurPerKwh;
  const payments: Payment[] = [
    { kind: 'netting-purchase', counterparty: AGGREGATOR, ...priceEnergy(sharing.nettedBoughtWh, pool, -1n) },
    { kind: 'netting-sale', counterparty: AGGREGATOR, ...priceEnergy(sharing.nettedSoldWh, pool, 1n) },
    { kind: 'sharing-charges', counterparty: NETWORK_OPERATOR, feeNanoEur: -sharing.chargesNanoEur },
    { kind: 'delivery-bonus', counterparty: FUND, bonusNanoEur: sharing.bonusNanoEur },
    { kind: 'sharing-incentive', counterparty: FUND, bonusNanoEur: sharing.incentiveNanoEur },
    { kind: 'relief-received', counterparty: NOBODY, valueNanoEur: sharing.reliefNanoEur },
    { kind: 'relief-paid', counterparty: NOBODY, valueNanoEur: -sharing.reliefPaidNanoEur },
    { kind: 'fund-refund', counterparty: FUND, valueNanoEur: sharing.refundNanoEur },
    ...listIncentives(settled),
  ];
  return payments.map((payment) => ({ member, step, ...payment, ...describeReading(settled) }));
}

function draftPosting({ kind: code, member, fromStep, untilStep, posting }: RegulatorAction): Draft[] {
  if (posting === undefined || member >= SYSTEM_ACCOUNT_BASE) return [];

  const kind = ACTIONS[code]!;
  const [payer, payee] = partiesOf((POSTING_KINDS as readonly string[]).indexOf(kind), member);
  const amount = payer === member ? -posting.amountNanoEur : posting.amountNanoEur;
  const column = kind === 'reward' ? 'bonusNanoEur' : kind === 'penalty' ? 'penaltyNanoEur' : 'valueNanoEur';
  const { bookedStep: step, importWh, exportWh } = posting;
  const reference = posting.reference.toString(16).padStart(16, '0');

  return [
    {
      member,
      step,
      kind,
      counterparty: payer === member ? payee : payer,
      [column]: amount,
      posting: { reference, fromStep, untilStep, importWh, exportWh },
    },
  ];
}

/** The lines of all members. A payment of nothing for no energy has no line. */
export function listReferenceLines({ params }: Genesis, block: ExecutedBlock): ReferenceLine[] {
  const { parent, receipts } = block;
  const withMembers = receipts.trades.filter(({ kind }) => kind === TRADE.p2p || kind === TRADE.auction);

  const withAggregator = new Map<string, Trade[]>();
  for (const trade of receipts.trades) {
    if (trade.buyer !== AGGREGATOR && trade.seller !== AGGREGATOR) continue;
    const key = `${trade.step} ${trade.buyer === AGGREGATOR ? trade.seller : trade.buyer}`;
    withAggregator.set(key, [...(withAggregator.get(key) ?? []), trade]);
  }

  const settled = receipts.settlements.flatMap((line) => {
    const trades = withAggregator.get(`${line.step} ${line.member}`) ?? [];
    return [
      ...draftGridTrades(findStepPolicy(parent, line.step).tariff, line, trades),
      ...draftSharing(line),
    ];
  });

  // A step clears before the block's transactions, so the parent has its last book.
  const deposits = receipts.clearings.flatMap(({ step }) =>
    bookOf(parent, step)
      .sealed.filter(isHidden)
      .map(({ account: member }) => {
        return { member, step, kind: 'deposit', counterparty: FUND, penaltyNanoEur: -params.depositNanoEur };
      }),
  );

  return [
    ...withMembers.flatMap((trade) => draftMemberTrade(block, trade)),
    ...settled,
    ...deposits,
    ...receipts.actions.flatMap(draftPosting),
  ]
    .map(completeLine)
    .filter((line) => line.energyWh > 0 || sumLine(line) !== 0n);
}
