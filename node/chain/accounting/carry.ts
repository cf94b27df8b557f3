/** What final settlement passes from month to month, because the chain's own state stays provisional. */
import { floorDiv, valueNanoEur } from '../protocol/units.ts';
import type { FinalReadings, OwnReadings } from './official-readings.ts';
import type { RecordedReading, RecordedStep } from './recorder.ts';

/** The part of a member's open outage that official data have settled. */
export interface SettledOutage {
  readonly member: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** The chain's estimates that those data replaced, their cost and the levy on them. */
  readonly estimatedWh: number;
  readonly estimatedNanoEur: bigint;
  readonly levyNanoEur: bigint;
}

/** The state in which a month opens. */
export interface Carry {
  /** The fund's final minus its provisional balance. */
  readonly fundNanoEur: bigint;
  readonly outages: readonly SettledOutage[];
}

/** One month's own contribution to the carry. */
export interface Closing extends Carry {
  /** Members whose outage lasts the whole month. */
  readonly silentMembers: readonly number[];
  /** Members who are billed a late reading that may hold energy of earlier months. */
  readonly lateMembers: readonly number[];
}

export const NO_CARRY: Carry = { fundNanoEur: 0n, outages: [] };
export const NO_CLOSING: Closing = { ...NO_CARRY, silentMembers: [], lateMembers: [] };

const isEstimate = (reading: RecordedReading | undefined): boolean =>
  reading?.gap?.metering === 'substituted';

/** The position of the first step without an estimate; -1 if there is none. */
const findFirstReading = (own: OwnReadings): number => own.findIndex((reading) => !isEstimate(reading));

/** Adds the parts of each member. */
function sumOutages(parts: readonly SettledOutage[]): SettledOutage[] {
  const sums = new Map<number, SettledOutage>();
  for (const part of parts) {
    const sum = sums.get(part.member);
    sums.set(part.member, {
      member: part.member,
      importWh: part.importWh + (sum?.importWh ?? 0),
      exportWh: part.exportWh + (sum?.exportWh ?? 0),
      estimatedWh: part.estimatedWh + (sum?.estimatedWh ?? 0),
      estimatedNanoEur: part.estimatedNanoEur + (sum?.estimatedNanoEur ?? 0n),
      levyNanoEur: part.levyNanoEur + (sum?.levyNanoEur ?? 0n),
    });
  }

  return [...sums.values()];
}

/** The opening of the next month. */
export function carryOver(opening: Carry, closing: Closing): Carry {
  const continued = opening.outages.filter(({ member }) => closing.silentMembers.includes(member));
  return {
    fundNanoEur: opening.fundNanoEur + closing.fundNanoEur,
    outages: sumOutages([...continued, ...closing.outages]),
  };
}

export const findOutage = ({ outages }: Carry, member: number): SettledOutage | undefined =>
  outages.find((outage) => outage.member === member);

type SettledReadings = FinalReadings & { readonly member: number; readonly own: OwnReadings };

/** One part for each replaced step of the outage that is open at the period's end. */
function listReplacedSteps(
  steps: readonly RecordedStep[],
  { member, own, readings }: SettledReadings,
): SettledOutage[] {
  const lastReading = own.findLastIndex((reading) => !isEstimate(reading));
  return own.flatMap((estimate, i) => {
    const official = readings[i];
    if (i <= lastReading || !estimate?.gap || !official || official.gap) return [];

    return {
      member,
      importWh: official.importWh,
      exportWh: official.exportWh,
      estimatedWh: estimate.importWh,
      estimatedNanoEur: valueNanoEur(estimate.importWh, estimate.gap.prices.buyMicroEurPerKwh),
      levyNanoEur: valueNanoEur(estimate.importWh, steps[i]!.announced?.importLevyMicroEurPerKwh ?? 0),
    };
  });
}

export function summariseClosing(
  steps: readonly RecordedStep[],
  members: readonly SettledReadings[],
  fundDifferenceNanoEur: bigint,
): Closing {
  const silent = members.filter(({ own }) => own.every(isEstimate));
  const late = members.filter(
    ({ own, readings }) => readings[findFirstReading(own)]?.gap?.metering === 'catch-up',
  );

  return {
    fundNanoEur: fundDifferenceNanoEur,
    outages: sumOutages(members.flatMap((member) => listReplacedSteps(steps, member))),
    silentMembers: silent.map(({ member }) => member),
    lateMembers: late.map(({ member }) => member),
  };
}

function deductLevy(reading: RecordedReading, { levyNanoEur }: SettledOutage): RecordedReading {
  const { gap } = reading;
  if (gap?.openLevy === undefined) return reading;

  const openLevy = { ...gap.openLevy, paidNanoEur: gap.openLevy.paidNanoEur - levyNanoEur };
  return { ...reading, gap: { ...gap, openLevy } };
}

function deductEnergy(reading: RecordedReading, settled: SettledOutage): RecordedReading {
  const { gap } = reading;
  if (gap?.metering !== 'catch-up') return reading;

  // The chain refunds all estimates at their mean price; those that remain have a mean of their own.
  const correctedWh = Math.max(0, gap.correctedWh - settled.estimatedWh);
  const refundNanoEur =
    valueNanoEur(gap.correctedWh, gap.prices.refundMicroEurPerKwh) - settled.estimatedNanoEur;
  const refundMicroEurPerKwh = correctedWh === 0 ? 0 : Number(floorDiv(refundNanoEur, BigInt(correctedWh)));

  return {
    ...reading,
    importWh: Math.max(0, reading.importWh - settled.importWh),
    exportWh: Math.max(0, reading.exportWh - settled.exportWh),
    gap: { ...gap, correctedWh, prices: { ...gap.prices, refundMicroEurPerKwh } },
  };
}

/** Takes what earlier months have settled out of the outage with which a period begins. */
export function deductSettled(own: OwnReadings, settled: SettledOutage | undefined): OwnReadings {
  const last = findFirstReading(own);
  if (settled === undefined || last < 0) return own;

  return own.map((reading, i) =>
    reading && i <= last ? deductEnergy(deductLevy(reading, settled), settled) : reading,
  );
}
