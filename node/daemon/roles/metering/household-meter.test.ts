import { expect, it } from 'vitest';
import { createTestChain } from '../../../chain/consensus/testing/helpers.ts';
import { calendarMs, readingWindow } from '../../../chain/market/windows.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { localClock } from '../../../chain/protocol/locale.ts';
import { priceBand } from '../../../home/agent/pricing.ts';
import { createMeter } from './household-meter.ts';

const { genesis } = createTestChain().rules;

/** A home without a battery. By default, it uses 100 Wh in each step. */
const createHomeMeter = (options) =>
  createMeter({
    config: { feeds: { seed: '1' }, household: { seed: '1' } },
    genesis,
    account: 0,
    firstStep: 0,
    member: { ...genesis.members[0], batteryWh: 0 },
    model: { series: { startMs: calendarMs(genesis, 0), stepMs: 3_600_000, loadWh: [100], pvWh: [0] } },
    agent: { guide: () => null, flexibleWh: () => [], step() {} },
    file: { load: () => null, save() {} },
    ...options,
  });

it("charges a simulated home's car as its agent decides, and reports the result", () => {
  const fromMinute = 60 * localClock(genesis.policy)(calendarMs(genesis, 0)).hour;
  const car = { kind: 'car', fromMinute, untilMinute: fromMinute, dailyWh: 2000, powerW: 3000 };
  const series = { startMs: calendarMs(genesis, 0), stepMs: 3_600_000, loadWh: [100], pvWh: [900] };
  const [learnt, noted]: object[][] = [[], []];
  const meter = createHomeMeter({
    model: { flexible: [car], series, exportLimitW: 500 },
    agent: {
      guide: () => null,
      flexibleWh: (step: number) => [step * 1500],
      step: ({ delivered }: { delivered: object }) => learnt.push(delivered),
    },
    file: { load: () => null, save() {}, noteDelivery: (delivery: object) => noted.push(delivery) },
  });
  const { firstStepDelayMs, stepMs } = genesis.params;
  const timestampMs = genesis.timeMs + firstStepDelayMs + 2 * stepMs;
  meter.onTip({ clockMs: () => timestampMs, chain: { tip: () => ({ timestampMs }) } });
  expect(noted).toMatchObject([
    { loadWh: 100, flexibleWh: 0, pvWh: 600, curtailedWh: 300 },
    { loadWh: 1600, flexibleWh: 1500, pvWh: 900, curtailedWh: 0 },
  ]);
  expect(learnt).toMatchObject([
    { pvWh: 900, flexible: [{ chargedWh: 0, owedWh: 2000 }] },
    { loadWh: 1600, flexible: [{ chargedWh: 1500, owedWh: 500 }] },
  ]);
});

it('holds a reading back while the disk is full, and sends it once it is saved', () => {
  const [saved, noted] = [[], []];
  let isFull = true;
  const save = ({ step }) => {
    if (isFull) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    saved.push(step);
  };
  const meter = createHomeMeter({
    file: { load: () => null, save, noteUnsaved: ({ code }) => noted.push(code) },
  });
  const readAfter = (step) =>
    meter
      .onTip({ clockMs: () => readingWindow(genesis, step).fromMs })
      .map((body) => [body.step, payloadOf(body, 'reading').importRegisterWh]);

  expect([readAfter(0), readAfter(1), noted[0]]).toEqual([[], [], 'ENOSPC']);

  isFull = false;
  expect([readAfter(1), readAfter(1), readAfter(2)]).toEqual([[[1, 200]], [], [[2, 300]]]);
  expect(saved).toEqual([1, 2]);
});

it('reads a step ahead of its window once it has ended and cleared, and only once', () => {
  const meter = createHomeMeter({ readsAhead: () => true });
  const endMs = readingWindow(genesis, 0).fromMs;
  const read = (clockMs, timestampMs, nextToClear) => {
    const state = { market: () => ({ nextToClear }) };
    const chain = { tip: () => ({ timestampMs }), execution: () => ({ state }) };
    return meter
      .onTip({ clockMs: () => clockMs, chain })
      .map((body) => [body.step, payloadOf(body, 'reading').importRegisterWh]);
  };

  expect(read(endMs - 9, endMs - 1, 1)).toEqual([]);
  expect(read(endMs - 9, endMs, 0)).toEqual([]);
  expect(read(endMs - 9, endMs, 1)).toEqual([[0, 100]]);
  expect(read(endMs, endMs + 9, 1)).toEqual([]);
});

it.each([
  { windowSteps: 1, expected: [[1, 200]] },
  {
    windowSteps: 2,
    expected: [
      [0, 100],
      [1, 200],
    ],
  },
])('reads two steps that end at once, in windows of $windowSteps steps', ({ windowSteps, expected }) => {
  const params = { ...genesis.params, readingWindowMs: windowSteps * genesis.params.stepMs };
  const meter = createHomeMeter({ genesis: { ...genesis, params } });

  const timestampMs = readingWindow(genesis, 1).fromMs;
  const bodies = meter.onTip({ clockMs: () => timestampMs, chain: { tip: () => ({ timestampMs }) } });
  expect(bodies.map((body) => [body.step, payloadOf(body, 'reading').importRegisterWh])).toEqual(expected);
});

it('lets the agent price a step by the tariff that is scheduled for it', () => {
  const flat = (energyMicroEurPerKwh: number) => {
    const bands = [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh }];
    const charges = { networkMicroEurPerKwh: 0, leviesMicroEurPerKwh: 0, vatBps: 0 };
    return { ...genesis.policy, tariff: { ...genesis.policy.tariff, bands, ...charges } };
  };
  const view = {
    policy: flat(200_000),
    scheduled: [{ fromStep: 4, policy: flat(300_000) }],
    isNetted: () => false,
  };
  const buyAt = (step: number) => priceBand({ genesis, step, view } as never, 0).buyMicroEurPerKwh;
  expect([3, 4].map(buyAt)).toEqual([200_000, 300_000]);
});
