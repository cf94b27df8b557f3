import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import mqtt from 'mqtt';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { createMeterPublisher } from '../../../home/metering/publisher.ts';
import { ARRIVAL, readingOf } from '../../../home/metering/testing/helpers.ts';
import { MeterConfig } from '../../../inputs/config/metering-config.ts';
import { type NodeConfig, NodeConfig as NodeConfigSchema } from '../../../inputs/config/node-config.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { describeMeterReading, meterHandlers, percentile99 } from '../../api/meters.ts';
import type { Queries } from '../../api/queries.ts';
import { calendarNow, type Metering, type MeteringOptions, meterSources, startMetering } from './metering.ts';

const SEED = new Uint8Array(32).fill(5);
const T0 = Date.UTC(2026, 0, 1);
const silent = { info() {}, warn() {} };

function configOf(metering: object | null, member: number | null = 3): NodeConfig {
  return NodeConfigSchema.parse({
    name: 'n01',
    roles: [],
    member,
    p2p: { port: 0 },
    rpc: { port: 0 },
    mining: {},
    feeds: {},
    log: {},
    metering,
  });
}

async function withMetering(
  metering: object,
  body: (metering: Metering, dir: string) => Promise<void>,
  given: Partial<MeteringOptions> = {},
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'wattmesh-metering-'));
  let running: Metering | null = null;
  try {
    running = await startMetering({
      config: configOf({ port: 0, ...metering }),
      keys: { peer: 'aa'.repeat(32), meter: SEED.toHex(), account: null, oracle: null, regulator: null },
      dataDir: dir,
      readingsDir: join(dir, 'readings'),
      version: '0.1.0',
      verifier: loadVerifier('node').verifier,
      meterKey: signerFromSeed(SEED).publicKey,
      nowMs: () => T0,
      speed: 1,
      log: silent,
      ...given,
    });
    await body(running!, dir);
  } finally {
    await running?.stop();
    await rm(dir, { recursive: true, force: true });
  }
}

describe('metering of a node', () => {
  it('is off unless configured', async () => {
    const options = { config: configOf(null) } as MeteringOptions;
    expect(await startMetering(options)).toBeNull();
  });

  it('deletes old readings of a meter that is not billed, in bounded writes', () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    return withMetering(
      { meters: [{ id: 'main' }, { id: 'roof' }] },
      async ({ store }) => {
        for (const [meterId, length] of Object.entries({ main: 3, roof: 4200 })) {
          await Promise.all(Array.from({ length }, (_, n) => store.add(readingOf(n, { meterId }), ARRIVAL)));
        }
        const syncs = store.syncMs().length;
        const prune = vi.spyOn(store, 'prune');
        vi.advanceTimersByTime(600_000);
        await prune.mock.results[0]!.value;
        expect(await Promise.all(prune.mock.results.map(({ value }) => value))).toEqual([0, 4199]);
        expect(store.syncMs()).toHaveLength(syncs + 2);
      },
      { nowMs: () => T0 + 40 * 86_400_000 },
    );
  });

  it('accepts readings of its own meter, signed by its key', () =>
    withMetering({}, async (metering) => {
      expect(metering.meterId).toBe('p-0003');
      const publisher = await createMeterPublisher({
        url: metering.url,
        meterId: 'p-0003',
        password: metering.passwordOf('p-0003'),
        confirm: 'puback',
        signer: signerFromSeed(SEED),
        nowMs: Date.now,
        log: silent,
      });
      const events: unknown[] = [];
      metering.onReading((reading) => events.push(describeMeterReading(reading)));
      publisher.publish({ sequence: 1, atMs: T0, importWh: 10, exportWh: 2, powerW: -5 });
      expect(await publisher.settled(30_000)).toBe(true);
      await publisher.close();
      const latest = {
        meterId: 'p-0003',
        sequence: 1,
        atMs: T0,
        receivedMs: T0,
        importWh: 10,
        exportWh: 2,
        powerW: -5,
        pvW: null,
        attested: true,
      };
      expect(events).toEqual([latest]);
      const handlers = meterHandlers({ access: { metering } } as unknown as Queries);
      const context = { access: 'read' } as const;
      expect(await handlers.meters_latest({}, context)).toEqual({ reading: latest });
      expect(await handlers.meters_readings({ limit: 5 }, context)).toEqual({ readings: [latest] });
      await metering.store.closeStep('p-0003', { step: 4, fromMs: T0 - 1, untilMs: T0 });
      expect(await handlers.meters_list({}, context)).toMatchObject({
        broker: metering.url,
        isConnected: true,
        meters: [
          { meterId: 'p-0003', latest, lastStep: { step: 4, importWh: 10, readings: 1, attested: true } },
        ],
        outcomes: { stored: 1 },
      });
      expect(() => handlers.meters_latest({ meterId: 'p-0004' }, context)).toThrow('p-0004');
      const none = meterHandlers({ access: {} } as unknown as Queries);
      expect(await none.meters_list({}, context)).toMatchObject({ broker: null, meters: [] });
      expect(() => none.meters_latest({}, context)).toThrow(/no meter/);
    }));

  it("accepts a joiner's meter under its member name once it is admitted", () =>
    withMetering(
      {},
      async (metering) => {
        const login = { username: 'p-0002', password: metering.passwordOf('p-0002'), reconnectPeriod: 0 };
        await expect(mqtt.connectAsync(metering.url, login)).rejects.toThrow(/password/);
        metering.admit(2, 3000);
        const client = await mqtt.connectAsync(metering.url, login);
        await client.publishAsync('energy/meters/p-0002', '{"meterId":"p-0002","importWh":7}', { qos: 1 });
        await client.endAsync();
        expect(metering.store.latest(metering.meterId)).toMatchObject({ importWh: 7 });
      },
      { config: configOf({ port: 0 }, null) },
    ));

  it('returns the readings of the last hour, up to the requested count', () =>
    withMetering({}, async (metering) => {
      const signer = signerFromSeed(SEED);
      const password = metering.passwordOf('p-0003');
      const publisher = await createMeterPublisher({
        url: metering.url,
        meterId: 'p-0003',
        password,
        signer,
        confirm: 'puback',
        nowMs: Date.now,
        log: silent,
      });
      for (const [i, atMs] of [T0 - 3_600_000, T0 - 3_599_999, T0].entries()) {
        publisher.publish({ sequence: i + 1, atMs, importWh: 10 + i, exportWh: 0, powerW: 0 });
      }
      expect(await publisher.settled(30_000)).toBe(true);
      await publisher.close();
      const handlers = meterHandlers({ access: { metering } } as unknown as Queries);
      const sequences = async (limit: number) =>
        (await handlers.meters_readings({ limit }, { access: 'read' })).readings.map((row) => row.sequence);
      expect(await sequences(5)).toEqual([2, 3]);
      expect(await sequences(1)).toEqual([3]);
    }));

  it("publishes the member's figures for Home Assistant discovery", () =>
    withMetering({ homeAssistant: 'homeassistant' }, async (metering) => {
      metering.show({
        importWh: 1,
        exportWh: 2,
        priceMicroEurPerKwh: 3,
        balanceNanoEur: 4n,
      });
      const reader = await mqtt.connectAsync(metering.url, {
        username: 'reader',
        password: metering.passwordOf('reader'),
      });
      const heard = new Map<string, string>();
      await new Promise<void>((resolve, reject) => {
        reader.on('message', (topic, payload) => {
          heard.set(topic, payload.toString());
          if (heard.size === 8) resolve();
        });
        reader.subscribeAsync('#').catch(reject);
      });
      await reader.endAsync();
      expect(heard.get('wattmesh/p-0003/availability')).toBe('online');
      expect(JSON.parse(heard.get('wattmesh/p-0003/figures')!)).toMatchObject({
        power: null,
        import: '0.001',
      });
      expect(heard.has('homeassistant/sensor/wattmesh_p-0003/balance/config')).toBe(true);
    }));

  it('starts while an external broker is down, and reports a missing password', async () => {
    await withMetering({ broker: 'mqtt://127.0.0.1:1' }, async (metering) => {
      expect(metering.isConnected()).toBe(false);
      expect(metering.url).toBe('mqtt://127.0.0.1:1');
    });
    const missing = { broker: 'mqtt://127.0.0.1:1', passwordFile: 'secret' };
    await expect(withMetering(missing, async () => {})).rejects.toMatchObject({
      code: 'METER_PASSWORD_FILE',
    });
    const dir = await mkdtemp(join(tmpdir(), 'wattmesh-metering-'));
    await writeFile(join(dir, 'secret'), 'x\n');
    await withMetering({ ...missing, username: 'u' }, async () => {}, { dataDir: dir });
    await rm(dir, { recursive: true });
  });
});

describe('the configured meters', () => {
  const own = new Uint8Array(32).fill(1);
  const sources = (meters: object[], member: number | null = 3, roles: NodeConfig['roles'] = []) =>
    meterSources({ name: 'n01', member, roles }, configOf({ meters }).metering!, own);

  it('default to one, named after the member, or after the node until it is a member', () => {
    expect(sources([])).toMatchObject([{ meterId: 'p-0003', map: 'wattmesh', meterKey: own }]);
    expect(sources([], null)).toMatchObject([{ meterId: 'n01' }]);
  });

  it('include the feeder if the node acts for the network operator, unless it is already listed', () => {
    const ids = (meters: object[]) =>
      sources(meters, 3, ['network-operator']).map(({ meterId, map }) => `${meterId} ${map}`);
    expect(ids([])).toEqual(['p-0003 wattmesh', 'feeder wattmesh']);
    expect(ids([{ id: 'main' }])).toEqual(['main wattmesh', 'feeder wattmesh']);
    expect(ids([{ id: 'main' }, { id: 'feeder', payload: 'shelly-gen2' }])).toEqual([
      'main wattmesh',
      'feeder shelly-gen2',
    ]);
  });

  it('are those listed', () => {
    const key = '0b'.repeat(32);
    const meters = [
      { id: 'plug', payload: 'tasmota', device: 'x' },
      { id: 'main', key, importOffsetWh: 7 },
    ];
    expect(sources(meters)).toMatchObject([
      { meterId: 'plug', map: 'tasmota', device: 'x', meterKey: own, importOffsetWh: 0, maxPowerW: null },
      { meterId: 'main', map: 'wattmesh', meterKey: new Uint8Array(32).fill(11), importOffsetWh: 7 },
    ]);
  });

  it.each([
    { broker: 'http://x' },
    { broker: '' },
    { meters: [{ id: 'a/b' }] },
    { meters: [{ id: 'a' }, { id: 'a' }] },
    { meters: [{ id: 'a', device: '#' }] },
    { meters: [{ id: 'a', payload: 'sml' }] },
    { meters: [{ id: 'a', mapping: [{ topic: 'a', unit: 'W' }] }] },
    { meters: [{ id: 'a', mapping: [{ topic: 'a/+', unit: 'Wh' }] }] },
    { meters: [{ id: 'a', mapping: [] }] },
    { protocolVersion: 3 },
    { keepDays: 0 },
    { port: 65_536 },
    { more: 1 },
  ])('are refused in %j', (metering) => {
    expect(() => configOf(metering)).toThrow();
  });

  it('have bounded ids', () => {
    expect(MeterConfig.safeParse({ id: 'x'.repeat(64) }).success).toBe(true);
    expect(MeterConfig.safeParse({ id: 'x'.repeat(65) }).success).toBe(false);
  });
});

describe('the calendar', () => {
  const params = { firstStepDelayMs: 500, stepMs: 30_000, stepNominalMs: 3_600_000, calendarStartMs: T0 };
  const genesis = { timeMs: 1000, params } as unknown as Genesis;

  it('runs faster by the ratio of nominal to real step length', () => {
    expect(calendarNow(genesis, 1500)).toBe(T0);
    expect(calendarNow(genesis, 31_500)).toBe(T0 + 3_600_000);
    expect(calendarNow(genesis, 1501)).toBe(T0 + 120);
    expect(calendarNow(genesis, 1499)).toBe(T0 - 120);
    const early = { ...genesis, params: { ...params, calendarStartMs: 100 } } as unknown as Genesis;
    expect(calendarNow(early, 0)).toBe(0);
  });
});

describe('a percentile', () => {
  it('is the value that 99 of 100 do not exceed', () => {
    expect(percentile99([])).toBeNull();
    expect(percentile99([2.1])).toBe(3);
    const hundred = Array.from({ length: 100 }, (_, n) => n + 1);
    expect(percentile99(hundred)).toBe(99);
    expect(percentile99([...hundred, 101])).toBe(100);
  });
});
