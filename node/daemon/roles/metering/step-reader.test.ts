import { describe, expect, it } from 'vitest';
import { calendarMs, deliveryStartMs, readingWindow } from '../../../chain/market/windows.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import type { Genesis, TransactionBody } from '../../../chain/protocol/types.ts';
import type { StepClose } from '../../../home/metering/records.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { createStepReader } from './step-reader.ts';
import { createTestReadings } from './testing/readings.ts';

const params = {
  firstStepDelayMs: 0,
  stepMs: 10_000,
  stepNominalMs: HOUR_MS,
  calendarStartMs: 1_000_000_000,
  readingWindowMs: 8000,
  orderWindowMs: 5000,
  revealWindowMs: 1000,
  trueUpMs: 20_000,
};
const genesis = { timeMs: 0, params, policy: { tariff: {} } } as unknown as Genesis;
const end = (step: number) => calendarMs(genesis, step + 1);

/** A store of readings whose import register is their calendar time, in minutes. */
function world(firstStep = 0, readingWindowMs = params.readingWindowMs) {
  // With an offset, the registers go to the chain as they are stored.
  const { metering, add } = createTestReadings({ exportOffsetWh: 1 });
  const { store } = metering;
  const reported: { body: TransactionBody; close: StepClose }[] = [];
  const closes: number[] = [];
  const errors: unknown[] = [];
  let clockMs = 0;
  let fails = false;
  const reader = createStepReader({
    genesis: { ...genesis, params: { ...genesis.params, readingWindowMs } },
    account: 5,
    meterId: 'm1',
    core: { clockMs: () => clockMs },
    firstStep,
    settled: () => ({
      importWh: 0,
      exportWh: 0,
      nextStep: firstStep,
      substitutedWh: 0,
      connectionW: 3000,
      trueUpExpires: () => true,
    }),
    metering: {
      ...metering,
      store: {
        ...store,
        async closeStep(meterId, interval) {
          if (fails) throw new Error('disk');
          closes.push(interval.step);
          return await store.closeStep(meterId, interval);
        },
      },
    },
    submitReading: (body, close) => reported.push({ body, close }),
    onError: (error) => errors.push(error),
  });
  const settle = reader.idle;
  return {
    reader,
    closes,
    errors,
    steps: () => reported.map(({ body }) => body.step),
    reported,
    fail: (on: boolean) => {
      fails = on;
    },
    async tip(ms: number) {
      clockMs = ms;
      reader.onTip();
      await settle();
    },
    async reading(atMs: number, meterId = 'm1', receivedMs = atMs) {
      const minutes = Math.floor((atMs - params.calendarStartMs) / 60_000);
      const figures = { importWh: minutes, exportWh: 1, powerW: 0, pvW: null, attested: false };
      add({ meterId, atMs, receivedMs, ...figures });
      await settle();
    },
  };
}

describe('the step reader', () => {
  it('starts with the oldest open step when reading windows overlap', async () => {
    const at = world(0, 3 * params.stepMs);
    await at.tip(deliveryStartMs(genesis, 2));
    await at.reading(end(0));
    await at.reading(end(1));
    expect(at.steps()).toEqual([0, 1]);
  });

  it('reports a step once its closing reading exists and peers would keep the transaction', async () => {
    const at = world();
    await at.tip(deliveryStartMs(genesis, 1) - params.orderWindowMs - 1);
    await at.reading(end(0));
    expect(at.steps()).toEqual([]);
    await at.tip(deliveryStartMs(genesis, 1) - params.orderWindowMs);
    expect(at.steps()).toEqual([0]);
    const { body } = at.reported[0]!;
    expect(body).toMatchObject({ step: 0, account: 5, sequence: 0 });
    expect(payloadOf(body, 'reading')).toMatchObject({
      importRegisterWh: 60,
      exportRegisterWh: 1,
      attested: false,
    });
    await at.tip(deliveryStartMs(genesis, 1) + 1);
    expect(at.steps()).toEqual([0]);
  });

  it('waits for the reading, and reacts to it without a new tip', async () => {
    const at = world();
    await at.reading(end(0) - 1);
    await at.tip(readingWindow(genesis, 0).fromMs);
    expect(at.steps()).toEqual([]);
    await at.reading(end(0) + 1);
    expect(at.steps()).toEqual([0]);
    expect(at.reported[0]!.close.importWh).toBe(59);
  });

  it('waits until the middle of the window, and reports nothing that is too old', async () => {
    const { fromMs } = readingWindow(genesis, 0);
    const middleMs = fromMs + params.readingWindowMs / 2;
    const fresh = world();
    await fresh.reading(end(0) - HOUR_MS / 10);
    await fresh.tip(middleMs - 1);
    expect(fresh.steps()).toEqual([]);
    await fresh.tip(middleMs);
    expect(fresh.steps()).toEqual([0]);
    const stale = world();
    await stale.reading(end(0) - HOUR_MS);
    await stale.tip(middleMs);
    expect([stale.steps(), stale.closes]).toEqual([[], []]);
    const silent = world();
    await silent.tip(middleMs);
    expect(silent.closes).toEqual([]);
  });

  it('warns that a step goes unreported although its meter publishes', async () => {
    const middleMs = readingWindow(genesis, 1).fromMs + params.readingWindowMs / 2;
    const missed = async (receivedMs: number) => {
      const at = world();
      await at.reading(end(0) - HOUR_MS / 2, 'm1', receivedMs);
      await at.tip(middleMs);
      await at.tip(middleMs + 1);
      expect(at.steps()).toEqual([]);
      return at.errors;
    };
    const [error, ...rest] = await missed(end(0));
    expect(error).toMatchObject({ code: 'METER_STEP_UNREPORTED', details: { step: 1, meterId: 'm1' } });
    expect(rest).toEqual([]);
    // A meter that has been silent since before the step causes no warning.
    expect(await missed(end(0) - 1)).toEqual([]);
  });

  it('ignores closed steps, steps before joining, and other meters', async () => {
    const late = world();
    await late.reading(end(0));
    await late.tip(readingWindow(genesis, 0).untilMs);
    expect(late.closes).toEqual([]);
    const joined = world(1);
    await joined.reading(end(0));
    await joined.tip(deliveryStartMs(genesis, 1));
    expect(joined.closes).toEqual([]);
    await joined.reading(end(1));
    await joined.tip(deliveryStartMs(genesis, 2));
    expect(joined.steps()).toEqual([1]);
    const other = world();
    await other.tip(deliveryStartMs(genesis, 1));
    await other.reading(end(0), 'm2');
    expect(other.closes).toEqual([]);
  });

  it('advances to the next step as the market clock follows, and skips none', async () => {
    const at = world();
    await at.tip(deliveryStartMs(genesis, 1) - 1);
    await at.reading(end(0));
    await at.reading(end(1) - 1);
    expect(at.steps()).toEqual([0]);
    await at.tip(deliveryStartMs(genesis, 2) - 1);
    await at.reading(end(1));
    await at.reading(end(2));
    expect(at.steps()).toEqual([0, 1]);
  });

  it('reports the newest step only after an outage', async () => {
    const at = world();
    await at.reading(end(3));
    await at.tip(deliveryStartMs(genesis, 4));
    expect(at.steps()).toEqual([3]);
  });

  it('retries after a disk failure, but not once stopped', async () => {
    const at = world();
    await at.reading(end(0));
    at.fail(true);
    await at.tip(deliveryStartMs(genesis, 1));
    expect(at.errors).toHaveLength(1);
    at.fail(false);
    await at.tip(deliveryStartMs(genesis, 1) + 1);
    expect(at.steps()).toEqual([0]);
    at.reader.stop();
    await at.reading(end(1));
    await at.tip(deliveryStartMs(genesis, 2));
    expect(at.steps()).toEqual([0]);
  });
});
