/** A vacant home's registers repeat one reading. Unless a heading names them, the reader takes that for energy. */
import { meterKey } from '../../../inputs/community/file/billing-schema.ts';
import type { Warn } from '../../../inputs/community/file/measurements.ts';
import type { MemberSection } from '../../../inputs/community/file/member-schema.ts';
import { LARGE_CONNECTION_W } from '../../../inputs/meter-exports/connection.ts';
import { MIN_REGISTER_WH } from '../../../inputs/meter-exports/idle-registers.ts';
import {
  type FileSeries,
  mergeSeries,
  type Period,
  periodOf,
  ROUNDING_WH,
  type Series,
  sliceSeries,
  totalWh,
} from '../../../inputs/meter-exports/series.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { withKwh } from '../../reports/format.ts';
import { measureIn } from '../spans.ts';
import { describeUnclearSeries, listUnclearSeries, UNCLEAR_REMEDY } from '../unclear-columns.ts';
import { type Flow, isDraw, measureWh, nameFlow } from './meters.ts';

const holdsOneValue = ({ wh }: Series): boolean =>
  wh.length > 1 && wh.every((value) => Math.abs(value - wh[0]!) <= ROUNDING_WH);

function exceedsConnections({ series }: FileSeries): boolean {
  const { wh, coveredMs } = measureIn(series, periodOf(series));
  return BigInt(wh) * BigInt(HOUR_MS) > BigInt(LARGE_CONNECTION_W) * BigInt(Math.round(coveredMs));
}

/** The files that may repeat a register's reading. One file whose values vary shows that all of them hold energy. */
function listFlatFiles({ byFile = [] }: Flow): FileSeries[] {
  const assumed = byFile.filter(({ form }) => form === 'assumed');
  return assumed.every(({ series }) => holdsOneValue(series)) ? assumed : [];
}

/** The files that show by themselves that the meter is idle. */
function listIdleFiles(flow: Flow, { connectionKw }: MemberSection): FileSeries[] {
  const named = flow.byFile?.filter(({ form }) => form === 'idle') ?? [];
  return connectionKw === undefined ? [...named, ...listFlatFiles(flow).filter(exceedsConnections)] : named;
}

/** A flow without an id belongs to any meter of its member. */
const isOtherDirection = (a: Flow, b: Flow): boolean =>
  isDraw(a) !== isDraw(b) && (a.meter === '' || b.meter === '' || meterKey(a.meter) === meterKey(b.meter));

/** A plant's import register may stand beside a real flat export, so a named register speaks only for another. */
const isShownIdle = (file: FileSeries, idle: FileSeries): boolean =>
  (idle.form !== 'idle' || file.readingWh !== undefined) &&
  sliceSeries(file.series, periodOf(idle.series)) !== undefined;

function zeroFiles(flow: Flow, idle: readonly FileSeries[]): Flow {
  const byFile = flow.byFile!.map((file): FileSeries => {
    if (!idle.includes(file)) return file;

    const { startMs, wh } = file.series;
    const readings = Array.from(startMs, (atMs) => ({ atMs, wh: wh[0]! }));
    const series = { ...file.series, wh: wh.map(() => 0) };
    return { ...file, series, assumed: [], register: { kind: 'own', readings } };
  });
  return { ...flow, byFile, series: mergeSeries(byFile.map(({ series }) => series)).series };
}

/** Whether a register has counted at some time, but not in the month. A home without PV has one that never has. */
function standsAllMonth({ series, span, byFile = [] }: Flow, month: Period): boolean {
  const billed = byFile.filter((file) => sliceSeries(file.series, span));
  if (billed.length === 0 || billed.some(({ form }) => form !== 'register')) return false;

  const hasCounted = totalWh(series!) > 0 || billed.some(({ readingWh = 0 }) => readingWh > MIN_REGISTER_WH);
  return hasCounted && measureIn(series, month).wh === 0;
}

function isStill({ form, series, register }: FileSeries): boolean {
  const readings = register?.kind === 'beside' ? register.readings : [];
  const isStuck =
    readings.length > 0 && readings.every(({ wh }) => wh === readings[0]!.wh && wh > MIN_REGISTER_WH);
  return form === 'idle' || (isStuck && totalWh(series) === 0);
}

/** Only this warning reveals a dead meter. A file that hardly reaches into the month gives none. */
export function warnOfIdleFiles(flows: readonly Flow[], warn: Warn): void {
  for (const flow of flows) {
    const { byFile = [], span } = flow;
    const idle = byFile.find(
      (file) => isStill(file) && measureIn(file.series, span).coveredMs >= DAY_MS - HOUR_MS,
    );
    if (idle === undefined) continue;

    const remedy =
      '; only if every column of that file holds energy per interval, set "cumulative" to false for it in "fileChoices"';
    warn(
      `the register for the ${nameFlow(flow)} stood still in the whole file, and counts as zero use${idle.form === 'idle' ? remedy : ''}`,
    );
  }
}

/** Returns a member's flows with zero in place of its idle meters' readings. Warns once for all that the month bills. */
export function zeroIdleMeters(
  flows: readonly Flow[],
  member: MemberSection,
  month: Period,
  warn: Warn,
): Flow[] {
  const idleFiles = new Map(flows.map((flow) => [flow, listIdleFiles(flow, member)]));
  const repeated: string[] = [];
  let isTooLarge = false;

  const counted = flows.map((flow) => {
    const own = idleFiles.get(flow)!;
    const beside = flows
      .filter((other) => isOtherDirection(flow, other))
      .flatMap((other) => idleFiles.get(other)!);
    const idle = listFlatFiles(flow).filter(
      (file) =>
        totalWh(file.series) > 0 && (own.includes(file) || beside.some((other) => isShownIdle(file, other))),
    );
    if (idle.length === 0) return flow;

    const billed = idle.find(({ series }) => sliceSeries(series, flow.span));
    if (billed !== undefined) {
      repeated.push(`the ${nameFlow(flow)} is ${withKwh(billed.series.wh[0]!)}`);
      isTooLarge ||= own.includes(billed);
    }
    return zeroFiles(flow, idle);
  });

  if (repeated.length > 0) {
    const remedy = isTooLarge ? 'set "connectionKw"' : 'set "cumulative" to false for their file';
    warn(
      `${repeated.join(' and ')} in every row, so the meter is taken to be idle and counts as zero use; if these values are real energy, ${remedy}`,
    );
  }

  for (const flow of flows.filter((own) => standsAllMonth(own, month)))
    warn(`the register for the ${nameFlow(flow)} stood still for the whole month, and counts as zero use`);
  return counted;
}

/**
 * Returns an error for each flow that `zeroIdleMeters` left unclear. One value in every row is small here, or
 * was confirmed by `connectionKw`, and gets a warning.
 */
export function checkUnclearFlows(flows: readonly Flow[], warn: Warn): string[] {
  return flows.flatMap((flow) => {
    const billed = listUnclearSeries(flow, flows).filter((series) => sliceSeries(series, flow.span));
    const rising = billed.find((series) => !holdsOneValue(series));
    if (rising) return `${describeUnclearSeries(nameFlow(flow), rising)}; ${UNCLEAR_REMEDY}`;

    const [flat] = billed;
    if (flat === undefined) return [];

    warn(
      `the ${nameFlow(flow)} is ${withKwh(flat.wh[0]!)} in every row, beside a register that stands still, and is billed as ${withKwh(measureWh(flow))} of energy; if it is a meter reading, set "cumulative" to true for its file in "fileChoices"`,
    );
    return [];
  });
}
