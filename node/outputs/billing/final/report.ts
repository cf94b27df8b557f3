/** The `billing reconcile` report of a settled month. */

import { CALCULATIONS } from '../../../chain/accounting/calculations.ts';
import { findOutage } from '../../../chain/accounting/carry.ts';
import { sumBooked } from '../../../chain/accounting/corrections.ts';
import { DIRECTIONS, type Direction, type Outage } from '../../../chain/accounting/official-readings.ts';
import { cancelledIn } from '../../../chain/accounting/period.ts';
import { sum, sumBigints, sumBy } from '../../../platform/util/sums.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { addFields, addKnown } from '../activity.ts';
import { finalSteps, spanText, stepTime } from '../period.ts';
import type { SettledMember, SettledMonth } from './settle-month.ts';

const isOfficial = ({ official, readings }: SettledMember, i: number): boolean =>
  readings[i] !== undefined &&
  readings[i].gap === undefined &&
  DIRECTIONS.some((direction) => (official[direction]?.[i] ?? null) !== null);

/** Steps that keep the chain's estimate or late reading. */
export const estimatedSteps = ({ readings }: SettledMember): number[] =>
  [...readings.keys()].filter((i) => (readings[i]?.gap?.metering ?? 'exact') !== 'exact');

function billedWh({ own }: SettledMember, i: number, direction: Direction): number {
  return direction === 'export' ? own[i]!.exportWh : own[i]!.importWh - (own[i]!.gap?.correctedWh ?? 0);
}

export function memberRow({ month }: SettledMonth, member: SettledMember) {
  const { own, readings, standing, totals } = member;
  const steps = [...own.keys()].filter((i) => own[i] !== undefined);
  const compared = steps.filter((i) => isOfficial(member, i));
  const isCorrected = (i: number): boolean =>
    standing.some(
      ({ fromStep, untilStep }) => fromStep <= month.fromStep + i && month.fromStep + i < untilStep,
    );
  const corrected = steps.filter(isCorrected).length;
  const noReading = estimatedSteps(member).filter((i) => !isCorrected(i)).length;
  const energy = (direction: Direction) =>
    member.official[direction] === undefined
      ? null
      : {
          billedWh: sum(compared.map((i) => billedWh(member, i, direction))),
          officialWh: sum(compared.map((i) => readings[i]![`${direction}Wh`])),
        };
  const differences = compared.flatMap((i) => {
    const billed = { importWh: billedWh(member, i, 'import'), exportWh: billedWh(member, i, 'export') };
    const importWh = readings[i]!.importWh - billed.importWh;
    const exportWh = readings[i]!.exportWh - billed.exportWh;
    if (importWh === 0 && exportWh === 0) return [];

    const fromStep = month.fromStep + i;
    const amountNanoEur = String(member.creditsNanoEur[i]);
    return { fromStep, untilStep: fromStep + 1, billed, importWh, exportWh, amountNanoEur };
  });
  return {
    member: member.id,
    comparedSteps: compared.length,
    skippedSteps: {
      noReading,
      notInExport: steps.length - compared.length - noReading - corrected,
      corrected,
    },
    import: energy('import'),
    export: energy('export'),
    receivedWh: totals.receivedWh,
    suppliedWh: totals.suppliedWh,
    differenceNanoEur: String(member.differenceNanoEur),
    bookedNanoEur: String(sumBooked(member.booked)),
    differences,
    corrections: member.posting === null ? [] : [member.posting],
  };
}
export type MemberRow = ReturnType<typeof memberRow>;

/** A member's rows of several months as one. */
function addRows(a: MemberRow, b: MemberRow): MemberRow {
  return {
    ...addFields(a, b),
    skippedSteps: addFields(a.skippedSteps, b.skippedSteps),
    import: addKnown(a.import, b.import),
    export: addKnown(a.export, b.export),
    differences: a.differences.concat(b.differences),
    corrections: a.corrections.concat(b.corrections),
  };
}

/** Members with official data or a difference. */
export function listMemberRows(months: readonly SettledMonth[]): MemberRow[] {
  const rows = months.flatMap((settled) => settled.members.map((member) => memberRow(settled, member)));
  return [...Map.groupBy(rows, ({ member }) => member).values()]
    .map((own) => own.reduce(addRows))
    .filter((row) => row.import || row.export || row.differenceNanoEur !== '0' || row.bookedNanoEur !== '0')
    .sort((a, b) => a.member.localeCompare(b.member, 'en', { numeric: true }));
}

export function monthRow(settled: SettledMonth) {
  const { month, root, basis, members } = settled;
  return {
    month: month.period.month,
    root,
    calculation: basis.calculation,
    fundCarriedNanoEur: String(basis.opening.fundNanoEur),
    fundDifferenceNanoEur: String(settled.fundDifferenceNanoEur),
    operatorDifferenceNanoEur: String(settled.operatorDifferenceNanoEur),
    aggregatorDifferenceNanoEur: String(-sumBigints(members, (member) => member.differenceNanoEur)),
    stalePriceSteps: settled.stalePriceSteps.length,
  };
}

/** Names the steps that keep an estimate or a late reading; null if there are none. */
export function missingText({ month }: SettledMonth, member: SettledMember): string | null {
  const steps = estimatedSteps(member).map((i) => month.fromStep + i);
  const [fromStep] = steps;
  if (fromStep === undefined) return null;
  const untilStep = steps.findLast((step, k) => step === fromStep + k)! + 1;
  return `${member.id}: ${steps.length} step(s) have neither a reading of their own nor official data, first from ${spanText(month.period, { fromStep, untilStep })}; their energy is not shared unless official data correct them`;
}

/** Whether an outage was settled with 0 for a direction that neither the files nor a late reading give. */
export const lacksDirection = ({ official, replaced }: SettledMember, direction: Direction): boolean =>
  replaced.some(
    ({ from, until, isClosed, isInherited }) =>
      (!isClosed || isInherited) && !official[direction]?.slice(from, until).some((wh) => wh !== null),
  );

function memberNotices(settled: SettledMonth, member: SettledMember): string[] {
  const { month } = settled.month.period;
  const { official, own, replaced, totals } = member;
  const { notInExport, corrected } = memberRow(settled, member).skippedSteps;
  const spread = official.spreadMs?.filter((ms) => ms !== null).length ?? 0;
  const hasLateEnergy = ({ until, isClosed }: Outage): boolean =>
    isClosed && own[until - 1]!.importWh + own[until - 1]!.exportWh > 0;
  const hasNode = own.some((reading) => reading !== undefined && reading.gap?.metering !== 'substituted');
  const allocated = member.readings.filter((reading) => reading?.allocation !== undefined).length;
  const unconfirmedWh = sumBy(member.readings, (own) =>
    own?.simultaneousWh === undefined ? 0 : cancelledIn(own),
  );
  const deducted =
    settled.closing.lateMembers.includes(member.member) && findOutage(settled.basis.opening, member.member);
  const keyWh = totals.keyReceivedWh + totals.keySuppliedWh;
  return [
    Object.keys(official).length > 0 &&
      notInExport > 0 &&
      `${notInExport} step(s) are not in the export and keep the member's own readings`,
    corrected > 0 &&
      `${corrected} step(s) were corrected earlier from a longer export or another direction (give those files too)`,
    spread > 0 &&
      `${spread} step(s) are parts of longer intervals, divided by the member's own readings or else evenly`,
    unconfirmedWh > 0 &&
      `${withKwh(unconfirmedWh)} of import and export cancel because the member's own readings put them in the same steps; only a file with intervals of up to an hour can confirm that`,
    ...DIRECTIONS.map(
      (direction) =>
        lacksDirection(member, direction) &&
        `the files have no ${direction}, so it counts as 0 in the steps without a reading`,
    ),
    replaced.some((outage) => outage.isInherited && hasLateEnergy(outage)) &&
      `an outage may have begun before ${month}; its earlier energy is billed only by settling ${addMonths(month, -1)} too`,
    hasNode &&
      replaced.some(({ until, isClosed }) => !isClosed && until === own.length) &&
      'an outage continues after this period; reconcile the month in which it ends too, which deducts this energy from the late reading',
    deducted &&
      `the late reading is billed without the ${withKwh(deducted.importWh)} of import and ${withKwh(deducted.exportWh)} of export that earlier months have settled`,
    allocated > 0 &&
      allocated < totals.steps &&
      `the grid operator has allocated only ${allocated} of ${totals.steps} steps; the others follow the community's key`,
    totals.receivedWh + totals.suppliedWh !== keyWh &&
      `the grid operator's allocation of ${withKwh(totals.receivedWh + totals.suppliedWh)} is billed; the community's key gives ${withKwh(keyWh)}`,
  ].flatMap((notice) => (notice ? [`${member.id}: ${notice}`] : []));
}

/** Null if every step that needs a wholesale price has a current one. */
export function staleText({ month, stalePriceSteps: steps }: SettledMonth): string | null {
  if (steps.length === 0) return null;
  return `${steps.length} step(s) keep an outdated wholesale price, first at ${stepTime(month.period, steps[0]!)}: give "billing reconcile" the published prices with --prices`;
}

export function noticesOf(settled: SettledMonth): string[] {
  const { month, members, unsharedSteps: unshared, invertedTradeSteps: inverted } = settled;
  const trades = CALCULATIONS[settled.basis.calculation].cancelsUndelivered
    ? 'the trades stay as agreed as far as they were delivered'
    : 'the trades stay as agreed';
  const older = month.fromStep - finalSteps(month.period).fromStep;
  return [
    unshared.length > 0 &&
      `nothing is shared in ${unshared.length} step(s) in which feed-in pays more than a purchase costs, first at ${stepTime(month.period, unshared[0]!)}: if the grid operator allocates energy in them, give "billing reconcile" its allocation`,
    older > 0 &&
      `${older} step(s) of ${month.period.month} were settled under protocol 5 and stay as they are`,
    staleText(settled),
    inverted.length > 0 &&
      `in ${inverted.length} step(s) with trades, first at ${stepTime(month.period, inverted[0]!)}, the published price puts feed-in above the purchase price; ${trades}, and nothing else is shared unless the grid operator allocates it`,
    ...members.flatMap((member) => [missingText(settled, member), ...memberNotices(settled, member)]),
  ].filter((notice) => typeof notice === 'string');
}
