/** Compares one statement with the lines that the reference model computed for its member. */
import { LINE_KINDS, POSTED_KINDS } from '../../../node/chain/accounting/statement-kinds.ts';
import { TARIFF_PARTS } from '../../../node/chain/accounting/statement-tariff.ts';
import { accountName, NOBODY } from '../../../node/chain/protocol/accounts.ts';
import { METERINGS, type SettlementLine } from '../../../node/chain/protocol/receipts.ts';
import type { Params } from '../../../node/chain/protocol/types.ts';
import type { Result } from '../../../node/daemon/rpc/schema/methods.ts';
import {
  type ReferenceLine,
  type ReferenceParts,
  sumLine,
} from '../../../node/lab/simulation/reference/statement.ts';
import { sumBigints, sumBy } from '../../../node/platform/util/sums.ts';
import { expectReading } from './blocks.ts';
import { findDifference } from './difference.ts';

export type Statement = Result<'prosumer_getStatement'>;

export interface BookedLine extends ReferenceLine {
  blockHeight: number;
  blockHash: string;
}

/** A member's account over a range of settled steps. */
export interface Account {
  member: number;
  toStep: number;
  closingNanoEur: bigint;
  lines: readonly BookedLine[];
  readings: readonly SettlementLine[];
}

interface Circumstances {
  params: Params;
  /** A light node may lack the policy that splits a price. */
  isLight: boolean;
  /** A decree has changed the policy, so a price may be that of an earlier tariff. */
  hasDecree: boolean;
}

const COLUMNS = ['valueNanoEur', 'feeNanoEur', 'bonusNanoEur', 'penaltyNanoEur'] as const;
/** The kinds of lines that are not payments for energy. */
const OUTSIDE_COST: readonly string[] = ['network-fee-share', 'deposit', ...POSTED_KINDS];

type Place = { step: number; kind: string };

/** Lines of one kind and step keep their order. */
const byPlace = (a: Place, b: Place): number => a.step - b.step || a.kind.localeCompare(b.kind);

const mapParts = (of: (part: keyof ReferenceParts) => bigint): ReferenceParts =>
  Object.fromEntries(TARIFF_PARTS.map((part) => [part, of(part)])) as ReferenceParts;

/** Where the tariff of a price is uncertain, any split is right that adds up to the amount. */
function chooseSplit(
  line: BookedLine,
  stated: Statement['lines'][number]['tariff'],
  { isLight, hasDecree }: Circumstances,
): ReferenceParts | null {
  const isUncertain = hasDecree && !line.hasOwnPrice;
  if (stated === null) return isLight || isUncertain ? null : line.tariff;

  const addsUp = sumBigints(Object.values(stated), BigInt) === sumLine(line);
  return isUncertain && addsUp ? mapParts((part) => BigInt(stated[part])) : line.tariff;
}

function expectLine(line: BookedLine, { calendarStartMs, stepNominalMs }: Params): object {
  const { member: _, hasOwnPrice: __, ...fields } = line;
  return {
    amountNanoEur: sumLine(line),
    posting: undefined,
    ...fields,
    counterparty: line.counterparty === NOBODY ? 'nobody' : accountName(line.counterparty),
    calendarMs: calendarStartMs + line.step * stepNominalMs,
  };
}

function expectTotals(lines: readonly BookedLine[]): object {
  const split = lines.flatMap(({ tariff }) => tariff ?? []);
  const kinds = LINE_KINDS.map((kind) => ({ kind, own: lines.filter((line) => line.kind === kind) }));

  return {
    amountNanoEur: sumBigints(lines, sumLine),
    ...Object.fromEntries(COLUMNS.map((column) => [column, sumBigints(lines, (line) => line[column])])),
    kinds: kinds
      .filter(({ own }) => own.length > 0)
      .map(({ kind, own }) => ({
        kind,
        lines: own.length,
        energyWh: sumBy(own, ({ energyWh }) => energyWh),
        amountNanoEur: sumBigints(own, sumLine),
      })),
    tariff: split.length === 0 ? null : mapParts((part) => sumBigints(split, (parts) => parts[part])),
  };
}

/**
 * Prices a reading at the grid's prices, as without a community. Import and export cancel within a step, but not within
 * a late reading that spans several.
 */
function priceAlone({ importWh, exportWh, correctedWh, sharing }: SettlementLine): bigint {
  const { metering, buyMicroEurPerKwh, sellMicroEurPerKwh } = sharing!;
  const cancelledWh = METERINGS[metering] === 'catch-up' ? 0 : Math.min(importWh, exportWh);

  return (
    BigInt(importWh - cancelledWh - correctedWh) * BigInt(buyMicroEurPerKwh) -
    BigInt(exportWh - cancelledWh) * BigInt(sellMicroEurPerKwh)
  );
}

/**
 * Computes the cost, stand-alone cost and saving that a statement must show. A settlement of protocol 5 records no
 * prices, so only its cost is compared.
 */
function expectOutcome(lines: readonly BookedLine[], readings: readonly SettlementLine[]): object {
  const costNanoEur = -sumBigints(
    lines.filter(({ kind }) => !OUTSIDE_COST.includes(kind)),
    sumLine,
  );
  if (readings.length === 0 || readings.some(({ sharing }) => sharing === undefined)) return { costNanoEur };

  const standAloneNanoEur = sumBigints(readings, priceAlone);
  return { costNanoEur, standAloneNanoEur, savingNanoEur: standAloneNanoEur - costNanoEur };
}

/** Describes the first difference, or returns null. The statement may begin later than the account. */
export function compareStatement(stated: Statement, account: Account, given: Circumstances): string | null {
  const isStated = ({ step }: { step: number }): boolean => step >= stated.fromStep;
  const statedLines = stated.lines.toSorted(byPlace);
  const lines = account.lines
    .filter(isStated)
    .sort(byPlace)
    .map((line, i) => ({ ...line, tariff: chooseSplit(line, statedLines[i]?.tariff ?? null, given) }));

  for (let i = 0; i < Math.max(lines.length, statedLines.length); i++) {
    const have = statedLines[i];
    const want = lines[i];
    const order = have && want ? byPlace(have, want) : have ? -1 : 1;
    if (order < 0) return `step ${have!.step} has an unexpected line ${have!.kind}`;
    if (order > 0) return `step ${want!.step} lacks a line ${want!.kind}`;

    const difference = findDifference(have, expectLine(want!, given.params));
    if (difference !== null) return `in the ${want!.kind} of step ${want!.step}, ${difference}`;
  }

  const { member, toStep, closingNanoEur } = account;
  const readings = account.readings.filter(isStated);
  return findDifference(stated, {
    member: accountName(member),
    toStep,
    totals: expectTotals(lines),
    openingNanoEur: closingNanoEur - sumBigints(lines, sumLine),
    closingNanoEur,
    residualNanoEur: 0n,
    balanceNanoEur: closingNanoEur + BigInt(stated.laterNanoEur),
    readings: readings.map(expectReading),
    outcome: expectOutcome(lines, readings),
  });
}
