/** Records what disturbed a testnet's node, so that a check names only causes that were observed. */

import type { Core } from '../../chain/core/node.ts';
import { deliveryStartMs, stepAt } from '../../chain/market/windows.ts';
import { isCutting, type LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import { chainClock, repeatEvery } from '../../platform/time/clock.ts';
import { reportMeterDelay } from '../../platform/time/launcher-link.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { Disturbance } from '../rpc/schema/lab-activity.ts';
import { BYPASSED, isGuestRule } from './faults-file.ts';
import type { Journal, JournalEntry } from './journal.ts';

const HEARTBEAT_MS = 2000;
/** This silence makes a heartbeat 3 s late. */
const MAX_SILENCE_MS = 5000;
/** After this silence, the peers may have given a node up. */
const CUTTING_SILENCE_MS = 10_000;
/** Readings are due every 2 s. From 5 s of delay, the meters skip some and a step may close on an older one. */
const MAX_METER_SILENCE_MS = 7000;
/** Any real network has this much, so it excuses nothing. */
const ORDINARY_DELAY_MS = 20;
const ORDINARY_SKEW_MS = 500;
/** Requests time out after this delay, which makes it a cut. */
export const CUTTING_DELAY_MS = 5000;
/** Nodes defer blocks that are further ahead of their clock. */
export const TOLERATED_SKEW_MS = 10_000;
/** A link with little bandwidth delays a message by the time that it needs for a block and the messages before it. */
const BURST_KBIT = 256;

export interface DisturbanceWatch {
  setLinks(rules: readonly LinkRule[]): void;
  setSkew(skewMs: number): void;
  /** Looks at once for a change of the bans, which it otherwise finds at its next heartbeat. */
  onBansChange(): void;
  onTip(): void;
  stop(): void;
}

export interface PolledBans {
  /** Records the bans that have begun or ended since the last call. An expiry raises no event, so it is polled. */
  review(): void;
  /** Whether this node would reach every running miner but for the owners' bans. */
  isCutOff(): boolean;
}

type Fault = Omit<Disturbance, 'fromMs' | 'untilMs'>;

/** Faults of different sizes are different disturbances, so that a large one does not take on the time of a small one. */
const nameFault = ({ cause, sizeMs, isBypassed, isClosed, isSave }: Fault): string =>
  `${isSave ? 'save' : cause} ${isBypassed ? 'bypassed' : (sizeMs ?? (isClosed ? 'closed' : 'any'))}`;

const isBypassed = ({ name }: LinkRule): boolean => name.endsWith(BYPASSED);

/** The delay that a rule adds to a message, in real time. */
export function measureDelayMs({
  delayMs,
  jitterMs,
  kbitPerSecond,
  downloadKbitPerSecond,
}: LinkRule): number {
  const width = Math.min(kbitPerSecond ?? Infinity, downloadKbitPerSecond ?? Infinity);
  return delayMs + jitterMs + (1000 * BURST_KBIT) / width;
}

interface Settings {
  rules: readonly LinkRule[];
  skewMs: number;
  /** Of the chain's clock: delays are real, so a fast clock makes them longer. */
  rate: number;
}

function listFaults({ rules, skewMs, rate }: Settings, isCutOffByBans: boolean): Fault[] {
  const cuts = rules.filter((rule) => isCutting(rule) && !isGuestRule(rule));
  const delayMs = Math.max(0, ...rules.map(measureDelayMs));
  const offsetMs = Math.abs(skewMs);
  const faults: Fault[] = [];

  if (cuts.some(isBypassed)) faults.push({ cause: 'links', sizeMs: 0, isBypassed: true });
  if (isCutOffByBans || cuts.some((rule) => rule.drop && !isBypassed(rule)))
    faults.push({ cause: 'links', isClosed: true });
  if (cuts.some(({ drop }) => !drop) || delayMs >= CUTTING_DELAY_MS) faults.push({ cause: 'links' });
  else if (delayMs > ORDINARY_DELAY_MS) faults.push({ cause: 'links', sizeMs: Math.ceil(delayMs * rate) });

  if (offsetMs > TOLERATED_SKEW_MS) faults.push({ cause: 'clock' });
  else if (offsetMs > ORDINARY_SKEW_MS) faults.push({ cause: 'clock', sizeMs: Math.ceil(offsetMs) });
  return faults;
}

function watchMeter(journal: Journal, { chain }: Core, { store, meterId }: Metering): () => void {
  const { genesis } = chain.rules;
  const { calendarStartMs, stepMs, stepNominalMs } = genesis.params;
  const originMs = deliveryStartMs(genesis, 0);
  let measuredMs = Math.max(originMs, journal.startedMs);

  return store.onStored((reading) => {
    if (reading.meterId !== meterId) return;

    const untilMs = chainClock.wallMs();
    if (untilMs - measuredMs > MAX_METER_SILENCE_MS) {
      journal.note({ event: 'disturbed', cause: 'meter', fromMs: measuredMs, untilMs });
    }

    measuredMs = Math.round(originMs + ((reading.atMs - calendarStartMs) * stepMs) / stepNominalMs);
    reportMeterDelay(untilMs - measuredMs);
  });
}

/** Notes a sign of life at each block that closes a step's windows. A killed node's downtime starts at the last one. */
function watchSteps(journal: Journal, core: Core): () => void {
  const steps: number[] = [];

  return () => {
    // The clock is that of the next block, so the closing block is this tip or the one after it.
    const step = stepAt(core.chain.rules.genesis, core.clockMs());
    if (step !== steps[1]) journal.note({ event: 'alive', atMs: chainClock.wallMs() });
    steps.unshift(step);
    steps.length = 2;
  };
}

/** Reconnecting and catching up take no fixed time, so a node has recovered once a block from after its fault is final. */
export function watchDisturbances(
  journal: Journal,
  core: Core,
  metering: Metering | null,
  bans: PolledBans,
): DisturbanceWatch {
  const set: Settings = { rules: [], skewMs: 0, rate: 1 };
  let lasting: string[] = [];
  let beatMs = chainClock.wallMs();
  let endedMs: number | null = journal.startedMs;

  const noteFaults = (): void => {
    const fromMs = chainClock.wallMs();
    // The highest rate since the rules were set, rounded up so that it seldom changes.
    while (set.rate < (chainClock.pace()?.rate ?? 1)) set.rate *= 2;

    bans.review();
    const faults = listFaults(set, bans.isCutOff());
    const begun = faults.filter((fault) => !lasting.includes(nameFault(fault)));
    for (const fault of begun) journal.note({ event: 'disturbed', ...fault, fromMs, untilMs: null });

    const ended = lasting.filter((name) => !faults.map(nameFault).includes(name));
    lasting = faults.map(nameFault);
    if (ended.length === 0) return;

    endedMs = fromMs;
    journal.note({ event: 'alive', atMs: fromMs, ended });
  };

  const stopBeats = repeatEvery(HEARTBEAT_MS, () => {
    const atMs = chainClock.wallMs();
    if (atMs - beatMs > MAX_SILENCE_MS) {
      const size = atMs - beatMs < CUTTING_SILENCE_MS && { sizeMs: atMs - beatMs - HEARTBEAT_MS };
      endedMs = atMs;
      journal.note({ event: 'disturbed', cause: 'stalled', ...size, fromMs: beatMs, endedMs, untilMs: null });
    }
    beatMs = atMs;
    noteFaults();

    const final = core.chain.final();
    if (endedMs === null || final.height === 0 || final.timestampMs <= endedMs) return;
    journal.note({ event: 'recovered', atMs, ...(lasting.length > 0 && { lasting }) });
    endedMs = null;
  });
  const stopMeter = metering && watchMeter(journal, core, metering);

  const listRoutes = (): string => set.rules.flatMap(({ addresses = [] }) => addresses).join();

  return {
    setLinks(rules) {
      const before = listRoutes();
      Object.assign(set, { rules, rate: rules.length === 0 ? 1 : set.rate });

      // Until the links of a new topology are dialled, the node may be cut off.
      if (listRoutes() !== before && listRoutes() !== '') {
        endedMs = chainClock.wallMs();
        journal.note({ event: 'disturbed', cause: 'links', isClosed: true, fromMs: endedMs, untilMs: null });
      }
      noteFaults();
    },
    setSkew(skewMs) {
      set.skewMs = skewMs;
      noteFaults();
    },
    onBansChange: noteFaults,
    onTip: watchSteps(journal, core),
    stop() {
      stopBeats();
      stopMeter?.();
    },
  };
}

/** Lists a journal's disturbances, and merges those of one cause and size that overlap. A save's stop stays apart from others. */
export function listDisturbances(entries: readonly JournalEntry[]): Disturbance[] {
  const all: Disturbance[] = [];
  const latest = new Map<string, Disturbance>();
  const add = (disturbance: Disturbance): void => {
    // Short stalls stay apart, because their sizes add up.
    const isShortStall = disturbance.cause === 'stalled' && disturbance.sizeMs !== undefined;
    const name = isShortStall ? `stall ${disturbance.fromMs}` : nameFault(disturbance);
    const last = latest.get(name);
    if (last !== undefined && (last.untilMs === null || last.untilMs >= disturbance.fromMs)) {
      last.untilMs = disturbance.untilMs;
      last.endedMs = disturbance.endedMs;
      return;
    }

    all.push(disturbance);
    latest.set(name, disturbance);
  };

  let aliveMs: number | null = null;
  for (const entry of entries) {
    if (entry.event === 'disturbed') {
      const { event: _, ...disturbance } = entry;
      add(disturbance);
    }
    if (entry.event === 'started' && aliveMs !== null) {
      const kind = entry.isAfterSave && { isSave: true };
      add({ cause: 'down', ...kind, fromMs: aliveMs, endedMs: entry.atMs, untilMs: null });
    }
    if (entry.event === 'alive') {
      for (const [name, open] of latest) if (entry.ended?.includes(name)) open.endedMs = entry.atMs;
    }
    if (entry.event === 'recovered') {
      for (const [name, open] of latest) if (!entry.lasting?.includes(name)) open.untilMs ??= entry.atMs;
    }
    if ('atMs' in entry) aliveMs = entry.atMs;
  }

  return all;
}
