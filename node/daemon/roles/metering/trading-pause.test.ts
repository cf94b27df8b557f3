import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTestGenesis, createTestMarket } from '../../../chain/market/testing/helpers.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { createPauseMark } from './pause-mark.ts';
import { watchMeter } from './trading-pause.ts';

const UNCONNECTED = 'the meter has sent no reading yet';
const SILENT = 'the meter is silent';
const SLOW = 'the meter does not report in every step yet';

/** A home whose node starts two steps before step 0. Times are in steps. */
async function openHome({ version = 6, payload = 'tasmota', member = 0, ...changes } = {}) {
  const genesis = createTestGenesis({ version });
  const { state } = createTestMarket(genesis);
  let now = -2;
  let latest = null;
  let listener = null;
  let watch = null;

  const metering = {
    meterId: 'own',
    store: { latest: () => latest, lastClose: () => null, failure: () => null },
    gateway: { onMessage: () => () => {}, findShortfall: () => null },
    stepProblems: new Map(),
    pauseMark: createPauseMark(join(await temporaryFolder(), 'mark'), { warn: expect.unreachable }),
    nowMs: () => Math.round(calendarMs(genesis, now)),
    onReading(given) {
      listener = given;
      return () => {};
    },
  };

  function restart(at) {
    watch?.stop();
    now = at;
    const { meterKey } = state().member(0);
    const config = { dev: true, member, metering: { meters: [{ payload, mapping: null }] } };
    watch = watchMeter({ config, genesis, metering, meterKey, state, ...changes });
  }
  restart(now);
  onTestFinished(() => watch.stop());

  function jump(to) {
    now = to;
    return watch.findFault(0);
  }

  function wait(until) {
    while (now + 0.25 < until) jump(now + 0.25);
    return jump(until);
  }

  function report(...times) {
    for (const at of times) {
      wait(at);
      latest = { meterId: 'own' };
      listener(latest);
    }
    return watch.findFault(0);
  }

  const fail = (code, step) => metering.stepProblems.set('own', { code, details: { step } });
  return { restart, jump, wait, report, fail };
}

describe('trading', () => {
  it("begins with a device's second report, however many messages the first has", async () => {
    const { wait, report } = await openHome();
    expect([wait(-2), report(0, 0.01, 0.24), report(0.25)]).toEqual([UNCONNECTED, SLOW, null]);
  });

  it('begins at once with a simulated meter, but not for a member who joins', async () => {
    const { wait } = await openHome({ payload: 'wattmesh' });
    expect([wait(-2), wait(1.5), wait(1.51)]).toEqual([null, null, UNCONNECTED]);

    const joiner = await openHome({ payload: 'wattmesh', member: null });
    expect(joiner.wait(-2)).toBe(UNCONNECTED);
  });

  it('pauses after 1.5 silent steps, and resumes by itself', async () => {
    const { wait, report } = await openHome();
    report(0, 1, 2);
    expect([wait(3.5), wait(3.51), report(9), report(10)]).toEqual([null, SILENT, SLOW, null]);
  });

  it.each([1.6, 2, 4])('never begins with a report every %f steps, even after restarts', async (period) => {
    const { report, restart } = await openHome();
    for (let i = 0; i < 9; i++) {
      if (i % 3 === 1) restart(i * period - 0.5);
      expect(report(i * period)).toBe(SLOW);
    }
  });

  it.each([
    ['restart', 50],
    ['jump', 50],
    ['jump', 5],
  ])("is neither paused nor resumed by the node's own %s from step 11 to %i", async (event, at) => {
    const home = await openHome();
    home.report(10, 11);
    home[event](at);
    home.fail('METER_STEP_UNREPORTED', at - 1);
    expect([home.wait(at), home.wait(at + 1.5), home.wait(at + 1.51)]).toEqual([null, null, SILENT]);

    home[event](99);
    expect(home.wait(99)).toBe(SILENT);
  });

  it.each([
    ['METER_OVER_CONNECTION', "the meter's readings are refused (METER_OVER_CONNECTION)"],
    ['METER_STEP_UNREPORTED', 'the meter gave no reading for step 0'],
  ])('pauses for a punctual meter with %s', async (code, reason) => {
    const { report, fail } = await openHome();
    fail(code, 0);
    expect(report(0, 1)).toBe(reason);
  });

  it('pauses for a meter key that is not the registered one', async () => {
    const { report } = await openHome({ meterKey: new Uint8Array(32).fill(99) });
    expect(report(0, 1)).toBe("the chain refuses the meter's readings");
  });

  it.each([{ version: 5 }, { steps: 4 }])('is not paused in step 9 with %j', async (options) => {
    expect((await openHome(options)).wait(9)).toBe(null);
  });
});
