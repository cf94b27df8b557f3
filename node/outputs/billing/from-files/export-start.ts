/** A meter that gets solar panels has no export before that day. Its entry `exportFrom` says that nothing is missing. */
import { isSameMeter } from '../../../inputs/community/file/saved-meters.ts';
import { MIN_REGISTER_WH } from '../../../inputs/meter-exports/idle-registers.ts';
import { selectApplying } from '../../../inputs/meter-exports/meter-choices.ts';
import {
  missingIn,
  type Period,
  replaceIntervals,
  type Series,
  sliceSeries,
} from '../../../inputs/meter-exports/series.ts';
import { localDateAt } from '../../../platform/time/local-time.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import type { Invoice } from '../model/invoice.ts';
import { isEmpty, measureIn } from '../spans.ts';
import { clipToDays } from './members.ts';
import { type Flow, isDraw, listOpposite } from './meters.ts';

const ALL_TIME: Period = { startMs: Number.NEGATIVE_INFINITY, endMs: Number.POSITIVE_INFINITY };

/** The start of the first interval with energy; undefined if there is none. */
const findFirstEnergyMs = ({ startMs, wh }: Series): number | undefined => startMs[wh.findIndex(Boolean)];

/** The day in the last of the meter's entries that has one. */
function findSavedDay({ saved, byFile = [] }: Flow): string | undefined {
  const dated = saved?.choices.filter(({ exportFrom }) => exportFrom !== undefined) ?? [];
  const applying = new Set(byFile.flatMap(({ origin }) => selectApplying(dated, origin!)));
  return dated.findLast((choice) => applying.has(choice))?.exportFrom;
}

/** Returns an export with zeros in place of the readings that it lacks before its saved first day. All others stay. */
export function zeroBeforeExport(flow: Flow, timeZone: string): Flow {
  const { series, allocation, span } = flow;
  const from = isDraw(flow) ? undefined : findSavedDay(flow);
  if (series === undefined || from === undefined) return flow;

  // The panels may start at any time of that day. If it has no reading at all, its download is missing.
  const day = clipToDays(ALL_TIME, { from, to: from }, timeZone);
  const latestMs = sliceSeries(series, day) ? day.endMs : day.startMs;
  const before = { ...span, endMs: Math.min(span.endMs, latestMs, findFirstEnergyMs(series) ?? latestMs) };
  if (isEmpty(before)) return flow;

  const fill = (own: Series) =>
    replaceIntervals(
      own,
      missingIn(own, before).map((gap) => ({ ...gap, wh: 0 })),
    );
  const supplied = allocation?.supplied && { ...allocation, supplied: fill(allocation.supplied) };
  return { ...flow, series: fill(series), allocation: supplied ?? allocation };
}

/** Whether the export's register already shows energy at its first reading. A new meter may show a little. */
function hasCountedBefore({ byFile = [] }: Flow): boolean {
  const readings = byFile.flatMap(({ register }) =>
    register?.kind === 'undirected' ? [] : (register?.readings[0] ?? []),
  );
  return readings.length > 0 && readings.every(({ wh }) => wh > MIN_REGISTER_WH);
}

interface ExportHistory {
  readonly month: string;
  readonly timeZone: string;
  /** The member's key in the books. */
  readonly account: string;
  /** Lists the standing invoices of this month and those before it. */
  listInvoices(): readonly Invoice[];
}

/** Whether an invoice for the meter has export that the member's files lack. An invoice does not list it by meter. */
function hasBilledExport({ meter }: Flow, all: readonly Flow[], history: ExportHistory): boolean {
  const { month, timeZone, account } = history;
  const feeds = all.filter((flow) => !isDraw(flow));

  return history.listInvoices().some((invoice) => {
    const isOwn = invoice.account === account && (meter === '' || invoice.meters.length === 0);
    if (!isOwn && !invoice.meters.some((id) => isSameMeter(id, meter))) return false;

    // An estimate of this very gap is no evidence.
    const estimatedWh = invoice.from.startsWith(month) ? (invoice.estimate?.energyWh ?? 0) : 0;
    const days = clipToDays(ALL_TIME, invoice, timeZone);
    return invoice.exportWh - estimatedWh > sumBy(feeds, ({ series }) => measureIn(series, days).wh);
  });
}

/**
 * Finds where an export seems to begin: it lacks readings while its meter measures the import, and has never had energy
 * before. Undefined if an entry already gives the day. `all` are the member's flows.
 */
export function findExportStart(
  flow: Flow,
  all: readonly Flow[],
  history: ExportHistory,
): Flow['exportStart'] {
  const { series, span } = flow;
  if (series === undefined || isDraw(flow) || findSavedDay(flow) !== undefined) return undefined;

  const untilMs = findFirstEnergyMs(series) ?? series.startMs[0]!;
  const gaps = missingIn(series, { ...span, endMs: untilMs });
  const isMetered = (gap: Period) => listOpposite(flow, all).some((other) => sliceSeries(other.series!, gap));
  if (!gaps.some(isMetered) || hasCountedBefore(flow) || hasBilledExport(flow, all, history))
    return undefined;

  return { day: localDateAt(untilMs, history.timeZone), untilMs };
}
