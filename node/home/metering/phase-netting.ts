/**
 * Nets a device's phases as most utility meters do: energy that one phase imports while another exports counts in
 * neither register. Pure.
 *
 * The summed registers are netted once per report. Import minus export is always exact.
 */
import { DAY_MS, HOUR_MS, MINUTE_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { elapsedMs, type Instant, type Limits } from './counter.ts';
import { eachRegister, type Registers } from './reading.ts';

/** The summed registers at the end of a report. */
interface Mark extends Registers, Instant {
  /** Energy subtracted from both registers so far. */
  readonly cancelledWh: number;
  /** Summed and cancelled energy of recent reports without gaps. */
  readonly history: Registers & { readonly cancelledWh: number; readonly ms: number };
}

/** Plain JSON, stored with each reading. */
export interface Netting {
  readonly mark: Mark;
  /** The previous mark, in case the last report contained a spike. */
  readonly previous: Mark;
  /** A report that is still arriving: its start, its channels, and its newest message. */
  readonly open: { sinceMs: number; channels: readonly string[]; last: Registers & Instant } | null;
  /** When each channel was last received. */
  readonly heardMs: Readonly<Record<string, number>>;
}

/** One message: the summed registers after it, and the channels that it carried. */
export interface SummedMessage extends Registers, Instant {
  readonly channels: readonly string[];
}

/** In units of `Limits.burstMs`: the pause between two reports, and the wait for a report's missing channels. */
const PAUSE_BURSTS = 5;
const WAIT_BURSTS = 45;
/** Within the shortest step, settlement nets import and export anyway. */
const MAX_REPORT_MS = QUARTER_MS + MINUTE_MS;
/** The history is halved at this length, so that it follows the season. */
const HISTORY_MS = 14 * DAY_MS;

/** A stored time can be the later one, if the clock has been set back since. */
const apartMs = (nowMs: number, storedMs: number): number => Math.abs(nowMs - storedMs);

/** Starts at the summed registers `start`; `channels` are those that a report is known to have. */
export function openNetting(start: Registers & Instant, channels: readonly string[]): Netting {
  const { importWh, exportWh, receivedMs, clockMs } = start;
  const history = { importWh: 0, exportWh: 0, cancelledWh: 0, ms: 0 };
  const mark = { importWh, exportWh, receivedMs, clockMs, cancelledWh: 0, history };
  const heardMs = Object.fromEntries(channels.map((channel) => [channel, receivedMs]));
  return { mark, previous: mark, open: null, heardMs };
}

export const nettedRegisters = ({ mark }: Netting): Registers =>
  eachRegister((name) => mark[name] - mark.cancelledWh);

/**
 * A gap hides whether import and export were simultaneous, and netting all of it would offset nights against days.
 * So it cancels the share that this meter usually does; without a day of history, that of one report.
 */
function cancelledInGapWh({ history }: Mark, overlapWh: number, gapMs: number): number {
  if (history.ms < DAY_MS) return gapMs > MAX_REPORT_MS ? Math.floor((overlapWh * MAX_REPORT_MS) / gapMs) : 0;
  const usualOverlapWh = Math.max(1, history.cancelledWh, Math.min(history.importWh, history.exportWh));
  return Math.floor((overlapWh * history.cancelledWh) / usualOverlapWh);
}

function nextMark(from: Mark, to: Registers & Instant, { maxPowerW }: Limits): Mark {
  const { importWh, exportWh, receivedMs, clockMs } = to;
  const rise = eachRegister((name) => Math.max(0, to[name] - from[name]));
  const overlapWh = Math.min(rise.importWh, rise.exportWh);
  const ms = elapsedMs(from, to);

  // More energy than one phase can carry also indicates a gap, as when a broker's queue dropped messages.
  const isGap = ms > MAX_REPORT_MS || overlapWh > ((maxPowerW / 3) * Math.max(ms, MINUTE_MS)) / HOUR_MS;
  const cancelledWh = isGap ? cancelledInGapWh(from, overlapWh, ms) : overlapWh;

  const kept = (value: number) => (from.history.ms > HISTORY_MS ? Math.floor(value / 2) : value);
  const history = isGap
    ? from.history
    : {
        importWh: kept(from.history.importWh) + rise.importWh,
        exportWh: kept(from.history.exportWh) + rise.exportWh,
        cancelledWh: kept(from.history.cancelledWh) + cancelledWh,
        ms: kept(from.history.ms) + ms,
      };

  return { importWh, exportWh, receivedMs, clockMs, cancelledWh: from.cancelledWh + cancelledWh, history };
}

function closeReport(netting: Netting, end: Registers & Instant, limits: Limits): Netting {
  const { mark, previous } = netting;
  const isCorrection = end.importWh < mark.importWh || end.exportWh < mark.exportWh;
  const from = isCorrection ? previous : mark;
  const heard = Object.entries(netting.heardMs).filter(
    ([, atMs]) => apartMs(end.receivedMs, atMs) <= MAX_REPORT_MS,
  );
  return {
    mark: nextMark(from, end, limits),
    previous: from,
    open: null,
    heardMs: Object.fromEntries(heard),
  };
}

/** Some devices send each counter separately, so the registers do not advance until the report is complete. */
export function netMessage(before: Netting, message: SummedMessage, limits: Limits): Netting {
  const { channels: carried, ...last } = message;
  const { receivedMs } = last;

  const isOverdue =
    before.open !== null && apartMs(receivedMs, before.open.sinceMs) >= WAIT_BURSTS * limits.burstMs;
  const netting = isOverdue ? closeReport(before, before.open.last, limits) : before;

  const { open } = netting;
  const continues =
    open !== null && apartMs(receivedMs, open.last.receivedMs) < PAUSE_BURSTS * limits.burstMs;
  const channels = [...new Set([...(continues ? open.channels : []), ...carried])];

  const heardMs = { ...netting.heardMs, ...Object.fromEntries(carried.map((name) => [name, receivedMs])) };
  return Object.keys(heardMs).every((channel) => channels.includes(channel))
    ? closeReport({ ...netting, heardMs }, last, limits)
    : { ...netting, heardMs, open: { sinceMs: open?.sinceMs ?? receivedMs, channels, last } };
}

/** With netting switched off, energy passes unchanged and earlier cancellations are kept. */
export function passMessage(before: Netting, message: SummedMessage): Netting {
  const { channels: _, ...last } = message;
  const mark = { ...before.mark, ...last };
  return { mark, previous: mark, open: null, heardMs: before.heardMs };
}
