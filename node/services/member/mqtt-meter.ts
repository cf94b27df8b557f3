/** The meter of a member whose readings come by MQTT: registers go to the chain, what lies behind them to the agent. */
import type { Agent, Home, MeteredStep } from '../../agent/interface.ts';
import type { Core } from '../../core/node.ts';
import { USUAL_CLEARNESS } from '../../forecast/pv/clearness.ts';
import { clearSkyPvW, type PvSystem } from '../../forecast/solar.ts';
import { stepAt } from '../../market/windows.ts';
import type { HomeFigures } from '../../metering/mqtt/home-link.ts';
import { eachRegister, type Reading } from '../../metering/mqtt/reading.ts';
import type { Genesis, TransactionBody } from '../../protocol/types.ts';
import { HOUR_MS } from '../../util/time.ts';
import { createBatteryGuidance } from './battery-guidance.ts';
import type { Meter } from './household-meter.ts';
import { settledMeter } from './meter-anchor.ts';
import type { Metering } from './metering.ts';
import { createStepReader } from './step-reader.ts';

/** Figures may come so long after a step's end and still count for it, in hundredths of the step. */
const MOST_LATE_PERCENT = 10;
/** Covers meters that report hourly; a longer gap is an outage and says nothing about single steps. */
const MAX_INTERPOLATED_MS = HOUR_MS + 300_000;

/** Calls back with the figures from the begin and from the end of every step that has both. */
function createSteps<Figures extends { readonly atMs: number }>(
  genesis: Pick<Genesis, 'params'>,
  onStep: (step: number, before: Figures, after: Figures) => void,
): (figures: Figures) => void {
  const { calendarStartMs, stepNominalMs } = genesis.params;
  /** The first figures at or after the begin of a step, of the last two that had some. */
  const marks = new Map<number, Figures>();
  return (figures) => {
    const step = Math.floor((figures.atMs - calendarStartMs) / stepNominalMs);
    const lateMs = figures.atMs - calendarStartMs - step * stepNominalMs;
    if (step < 0 || marks.has(step) || lateMs * 100 > stepNominalMs * MOST_LATE_PERCENT) return;
    const before = marks.get(step - 1);
    marks.clear();
    if (before !== undefined) marks.set(step - 1, before);
    marks.set(step, figures);
    if (before !== undefined) onStep(step - 1, before, figures);
  };
}

/** Turns cumulative figures into what each step used, made and left in the battery. */
export function createLessons(
  genesis: Pick<Genesis, 'params'>,
  onDelivered: (delivered: MeteredStep) => void,
): (figures: HomeFigures) => void {
  return createSteps(genesis, (step, before: HomeFigures, after) => {
    const loadWh = after.loadWh - before.loadWh;
    const pvWh = after.pvWh - before.pvWh;
    // A home that was built anew counts from nothing again.
    if (loadWh >= 0 && pvWh >= 0) onDelivered({ step, loadWh, pvWh, storedWh: after.storedWh });
  });
}

/** Interpolated readings at the step boundaries between two readings, unless `after` is close enough to stand in. */
function* missedBoundaries(
  genesis: Pick<Genesis, 'params'>,
  before: Reading,
  after: Reading,
): Generator<Reading> {
  const { calendarStartMs, stepNominalMs } = genesis.params;
  const gapMs = after.atMs - before.atMs;
  if (gapMs > MAX_INTERPOLATED_MS) return;
  const firstMs =
    calendarStartMs + (Math.floor((before.atMs - calendarStartMs) / stepNominalMs) + 1) * stepNominalMs;
  const untilMs = after.atMs - (stepNominalMs * MOST_LATE_PERCENT) / 100;
  for (let atMs = firstMs; atMs < untilMs; atMs += stepNominalMs) {
    const share = (atMs - before.atMs) / gapMs;
    yield {
      ...after,
      atMs,
      ...eachRegister((name) => before[name] + Math.round((after[name] - before[name]) * share)),
    };
  }
}

/**
 * Turns readings of a home that shows nothing but its meter into what each step used and made. Where the meter does not
 * measure the roof, its panels are taken to give what they usually do.
 */
export function createMeterLessons(
  genesis: Pick<Genesis, 'params'>,
  roof: PvSystem,
  onDelivered: (delivered: MeteredStep) => void,
): (reading: Reading) => void {
  let last: Reading | null = null;
  let madeWattMs = 0;
  const take = createSteps(genesis, (step, before: Reading & { madeWattMs: number }, after) => {
    const usedWh = after.importWh - before.importWh - (after.exportWh - before.exportWh);
    // What was fed in beyond the estimate was made as well.
    const pvWh = Math.max(0, -usedWh, Math.round((after.madeWattMs - before.madeWattMs) / HOUR_MS));
    onDelivered({ step, loadWh: usedWh + pvWh, pvWh, storedWh: null });
  });
  return (reading) => {
    const { atMs, sequence } = reading;
    if (last !== null && (atMs <= last.atMs || sequence <= last.sequence)) return;
    const pvW = reading.pvW ?? USUAL_CLEARNESS * clearSkyPvW({ ...roof, utcMs: atMs });
    if (last !== null) {
      for (const between of missedBoundaries(genesis, last, reading)) {
        take({ ...between, madeWattMs: madeWattMs + pvW * (between.atMs - last.atMs) });
      }
      madeWattMs += pvW * (atMs - last.atMs);
    }
    last = reading;
    take({ ...reading, madeWattMs });
  };
}

export function createMqttMeter(given: {
  genesis: Genesis;
  account: number;
  home: Home;
  agent: Agent;
  metering: Metering;
  core: () => Core;
  /** A member that joined later is metered from this step on. */
  firstStep: number;
  /** Takes the unsigned body of a reading or of a meter record. */
  report: (body: TransactionBody) => void;
  onError: (error: unknown) => void;
}): Meter {
  const { genesis, account, agent, metering, core, firstStep } = given;
  const { connectionW } = given.home;
  metering.admit(account, connectionW);
  const reader = createStepReader({
    genesis,
    account,
    meterId: metering.meterId,
    metering,
    settled() {
      const { chain } = core();
      return settledMeter(chain.execution(chain.tip()).state, account);
    },
    core: { clockMs: () => core().clockMs() },
    firstStep,
    report: (body) => given.report(body),
    record: given.report,
    onError: given.onError,
  });
  const learn = (delivered: MeteredStep) => void agent.step({ type: 'delivered', delivered });
  const lessons = createLessons(genesis, learn);
  let isHomeHeard = false;
  const endHome = metering.onHome((figures) => {
    isHomeHeard = true;
    lessons(figures);
  });
  const meterLessons = createMeterLessons(genesis, given.home, (delivered) => {
    if (!isHomeHeard) learn(delivered);
  });
  const guidance = createBatteryGuidance({ genesis, agent, connectionW, publish: metering.guideBattery });
  const endReadings = metering.onReading((reading) => {
    if (reading.meterId !== metering.meterId) return;
    meterLessons(reading);
    guidance.onReading(reading);
  });
  return {
    onTip(tip) {
      reader.onTip();
      guidance.onTip(stepAt(genesis, tip.clockMs()));
      return [];
    },
    stop() {
      reader.stop();
      endHome();
      endReadings();
    },
  };
}
