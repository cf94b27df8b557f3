/** A clock that was ahead leaves nothing behind once it is corrected. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createVictim, rules } from '../../../chain/core/testing/victim.ts';
import { accountSigner, meterSigner, testVerifier } from '../../../chain/market/testing/helpers.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import {
  ARRIVAL,
  gatewayOf,
  openStore,
  readingOf,
  sequencesOf,
  silentLog,
  sourceOf,
  T0,
  withFolder,
} from '../../../home/metering/testing/helpers.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { temporaryFolder } from '../../rpc/testing/server.ts';
import { trackRefusals } from '../../warnings/gateway.ts';
import { createMemberServices } from '../member/member-services.ts';
import { startMetering } from './metering.ts';
import { withMeteredMember } from './testing/metered-member.ts';

const tasmota = (wh) => JSON.stringify({ ENERGY: { Total: (4_210_000 + wh) / 1000 } });

/** 20 Wh a minute, 300 Wh a step. */
async function publish(member, fromMinute, untilMinute) {
  for (let minute = fromMinute; minute < untilMinute; minute += 5)
    await member.send(minute, tasmota(20 * minute));
}

describe.each([5, 7])('on protocol %i', (version) => {
  it.each([
    // The close of step 6 stays, as peers may hold it; the connection's limit spreads the rest up to step 9.
    ['an hour, without a restart', 60, false, 10],
    ['three days, without a restart', 3 * 1440, false, 7],
    ['three days, with a restart', 3 * 1440, true, 7],
  ])(
    'a node that mined alone and ahead by %s reports again, and all energy is billed',
    (_, minutes, restarts, exactFrom) =>
      withMeteredMember(
        {},
        async (member) => {
          await publish(member, 0, 50);
          member.setClockAhead(minutes);
          await publish(member, 50, 95);
          expect(member.node().store.lastClose('m1').step).toBeGreaterThanOrEqual(4 + minutes / 15);

          member.setClockAhead(0);
          if (restarts) await member.restart();
          await publish(member, 95, 200);

          const steps = member.steps();
          expect(steps.slice(exactFrom)).toEqual(Array(12 - exactFrom).fill(300));
          expect(member.billedWh()).toBe(300 * steps.length);
        },
        { version },
      ),
  );
});

it('keeps the closes of a node whose chain is only behind', () =>
  withMeteredMember({}, async (member) => {
    await publish(member, 0, 95);
    const { store, reader } = member.node();
    const close = store.lastClose('m1');

    member.setClockAhead(-90);
    reader.onTip();
    await reader.idle();
    expect(store.lastClose('m1')).toEqual(close);
  }));

it.each([
  ['an hour behind', -60],
  ['years behind', -1e7],
])('keeps the closes of a node that syncs again while its clock is %s', (_, minutes) =>
  withMeteredMember({}, async (member) => {
    await publish(member, 0, 95);
    const close = member.node().store.lastClose('m1');

    member.setClockAhead(minutes, -3 * 1440);
    await publish(member, 95, 100);
    expect(member.node().store.lastClose('m1')).toEqual(close);

    member.setClockAhead(0);
    await publish(member, 100, 200);
    expect(member.billedWh()).toBe(300 * 12);
  }),
);

it.each([-120, -4320])(
  'loses no close and no energy while wall and chain clock are both %i min off',
  (minutes) =>
    withMeteredMember(
      {},
      async (member) => {
        const readCloses = () =>
          Promise.all(Array.from({ length: 15 }, (_, step) => member.node().store.closeOf('m1', step)));
        await publish(member, 0, 245);
        const closes = await readCloses();
        expect(closes).not.toContain(null);

        member.setClockAhead(minutes, minutes);
        await publish(member, 245, 255);
        expect((await readCloses())[12]).toEqual({ ...closes[12], isSetAside: true });

        member.setClockAhead(0);
        await member.restart();
        await publish(member, 255, 380);
        expect(await readCloses()).toMatchObject(closes);
        expect(member.billedWh()).toBe(300 * 24);
      },
      { version: 7 },
    ),
);

/** A Tasmota meter at a gateway whose clock the test sets, in hours. */
function withGateway(body) {
  return withFolder(async (dir) => {
    const store = await openStore(dir);
    let nowMs = T0;
    const gateway = gatewayOf(store, {
      meters: [sourceOf({ map: 'tasmota', device: 'm' })],
      nowMs: () => nowMs,
    });
    const send = async (hours, payload) => {
      nowMs = T0 + hours * HOUR_MS;
      return (await gateway.receive({ topic: 'tele/m/SENSOR', payload: Buffer.from(payload) })).outcome;
    };
    await body({ store, gateway, send }).finally(() => store.close());
  });
}

it('counts the energy of an hourly meter across the correction, and refuses a spike again', () =>
  withGateway(async ({ store, send }) => {
    for (const [hours, wh] of [
      [0, 0],
      [500, 3000],
      [2, 6000],
      [3, 9000],
    ])
      await send(hours, tasmota(wh));
    expect(store.latest('m1').importWh).toBe(4_219_000);
    expect(await send(4, tasmota(900_000))).toBe('implausible');
  }));

it('clears the warning of a refusal that is dated in the future, and shows the next one', () =>
  withGateway(async ({ gateway, send }) => {
    const refusals = await trackRefusals(gateway, () => {});
    await send(500, '{');
    await send(1, tasmota(0));
    expect(refusals.warnings()).toEqual([]);

    await send(501, tasmota(10));
    await send(2, '{');
    expect(refusals.warnings()).toMatchObject([{ code: 'METER_REFUSED' }]);
  }));

it('prunes past a reading that is dated in the future, but not under a clock that is behind', () =>
  withGateway(async ({ store }) => {
    const add = (day, n) => store.add(readingOf(n, { atMs: T0 + day * DAY_MS }), ARRIVAL);
    const prune = (day) => store.prune('m1', T0 + day * DAY_MS, { isReported: false });
    for (const [n, day] of [0, 3650, 2, 40, 41].entries()) await add(day, n);

    await prune(10);
    expect(await sequencesOf(store)).toEqual([3, 4]);

    await add(-900, 5);
    await add(-899, 6);
    await prune(-930);
    expect(await sequencesOf(store)).toEqual([3, 4, 5, 6]);
  }));

it('keeps recent readings when the newest ones have a lost date', () =>
  withGateway(async ({ store }) => {
    for (const [n, day] of [40, 41, -900, -900].entries())
      await store.add(readingOf(n, { atMs: T0 + day * DAY_MS }), ARRIVAL);

    await store.prune('m1', T0 + 10 * DAY_MS, { isReported: false });
    expect(await sequencesOf(store)).toEqual([0, 1, 2, 3]);
  }));

it("teaches the member's agent again, although it has learnt steps of the future", async () => {
  const { genesis } = rules;
  const dataDir = await temporaryFolder();
  const sections = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {} };
  const config = NodeConfig.parse({
    name: 'n01',
    roles: [],
    member: 1,
    ...sections,
    household: { seed: '1' },
    metering: { port: 0 },
  });
  let nowMs = calendarMs(genesis, 900);
  const common = { config, verifier: testVerifier };
  const metering = await startMetering({
    ...{ ...common, dataDir, readingsDir: join(dataDir, 'readings'), keys: { peer: 'aa'.repeat(32) } },
    ...{ meterKey: null, nowMs: () => nowMs, speed: 1, log: silentLog },
  });
  const { core } = createVictim();
  const keys = { account: accountSigner(1), meter: meterSigner(1), oracle: null };
  const services = createMemberServices({
    ...common,
    genesis,
    keys,
    metering,
    core: () => core,
    submit() {},
    ports: { nowMs: () => genesis.timeMs },
  });
  onTestFinished(() => {
    services.stop();
    return metering.stop();
  });

  let importWh = 0;
  async function meterSteps(steps) {
    for (const step of steps) {
      nowMs = calendarMs(genesis, step);
      expect(services.agent).not.toBeNull();
      importWh += 500;
      const payload = Buffer.from(JSON.stringify({ meterId: 'p-0001', importWh }));
      await metering.gateway.receive({ topic: 'energy/meters/p-0001', payload });
    }
    return metering.stepLogs.home.read(1000).map(({ step }) => step);
  }

  expect(await meterSteps([900, 901, 902])).toEqual([900, 901]);
  expect(await meterSteps([3, 4, 5])).toEqual([3, 4]);
});
