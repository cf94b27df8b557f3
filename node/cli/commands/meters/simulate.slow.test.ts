import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { writeDataFolders } from '../../../../testnet/setup/folders.ts';
import type { BatteryBounds } from '../../../home/household/battery.ts';
import { startBroker } from '../../../home/metering/broker.ts';
import { brokerPassword } from '../../../home/metering/credentials.ts';
import { readPayload } from '../../../home/metering/payload.ts';
import type { MeterFigures } from '../../../home/metering/publisher.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import type {
  SimulateMetersArguments,
  SimulateMetersPorts,
} from '../../../lab/simulation/meters/interface.ts';
import { durationMs } from '../../../platform/util/duration-option.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { simulateMeters } from './simulate.ts';

const START = '2025-08-15T07:00:00Z';
const START_MS = Date.parse(START);
/** The computer's clock when a test begins. */
const WALL_MS = Date.UTC(2026, 0, 5);

const ARGS: SimulateMetersArguments = {
  broker: 'mqtt://127.0.0.1:1',
  username: undefined,
  passwordFile: undefined,
  secretFile: undefined,
  confirm: 'puback',
  preset: 'demo',
  config: undefined,
  meters: undefined,
  seed: '42',
  interval: '2s',
  speed: 0,
  from: START,
  for: '1m',
  cars: 0,
  state: undefined,
  stdout: false,
  testnet: undefined,
  dataDir: undefined,
  dieWithParent: false,
};

interface World {
  ports: SimulateMetersPorts;
  /** By meter. */
  sent: Map<string, MeterFigures[]>;
  wallMs: number;
  closed: number;
  /** Time that each clock read takes. */
  costMs: number;
  waiting: number;
  slept: number;
  /** Called after every reading. */
  onReading(figures: MeterFigures): void;
  /** Sets the battery bounds of all homes. */
  bound(bounds: BatteryBounds | null): void;
}

function createWorld(): World {
  const sent = new Map<string, MeterFigures[]>();
  const batteries: ((bounds: BatteryBounds | null) => void)[] = [];
  const world: World = { sent, wallMs: WALL_MS, closed: 0, costMs: 0, waiting: 0, slept: 0 } as World;
  world.onReading = () => {};
  world.bound = (bounds) => {
    for (const bound of batteries) bound(bounds);
  };
  world.ports = {
    nowMs() {
      world.wallMs += world.costMs;
      return world.wallMs;
    },
    async sleep(ms) {
      world.slept += 1;
      world.wallMs += Math.max(1, Math.ceil(ms));
      world.waiting = 0;
    },
    async connect({ meterId, bound }) {
      const readings = sent.get(meterId) ?? [];
      sent.set(meterId, readings);
      batteries.push(bound);
      return {
        publish(figures) {
          readings.push(figures);
          world.onReading(figures);
        },
        waiting: () => world.waiting,
        settled: async () => true,
        async close() {
          world.closed += 1;
        },
      };
    },
    note() {},
  };
  return world;
}

const run = async (fields: Partial<SimulateMetersArguments> = {}, world = createWorld()) => ({
  summary: await simulateMeters({ ...ARGS, ...fields }, world.ports),
  sent: world.sent,
  world,
});

describe('durations', () => {
  it.each([
    ['500ms', 500],
    ['2s', 2000],
    ['2', 2000],
    ['0.5', 500],
    ['15m', 900_000],
    ['24h', 86_400_000],
    ['7d', 604_800_000],
    ['1ms', 1],
  ])('%s is %i ms', (text, ms) => {
    expect(durationMs('interval', text)).toBe(ms);
  });

  it.each(['', '0', '0s', '-1s', '0.5ms', '2 s', '2w', 'two'])('refuses "%s"', (text) => {
    expect(() => durationMs('interval', text)).toThrow(expect.objectContaining({ code: 'USAGE' }));
  });
});

describe('simulated meters', () => {
  it('are those of the preset, and each is read every two seconds, first and last instant included', async () => {
    const { summary, sent, world } = await run();
    expect([...sent.keys()]).toEqual(Array.from({ length: 12 }, (_, i) => `p-${String(i).padStart(4, '0')}`));
    for (const readings of sent.values()) {
      expect(readings.map(({ atMs }) => atMs)).toEqual(
        Array.from({ length: 31 }, (_, i) => START_MS + i * 2000),
      );
    }
    expect(summary).toMatchObject({ meters: 12, readings: 372, skipped: 0, lastMs: START_MS + 60_000 });
    expect(world.closed).toBe(12);
  });

  it('have registers that never fall, and the same at every interval', async () => {
    const fine = await run({ for: '2h' });
    const coarse = await run({ for: '2h', interval: '15m' });
    for (const [meterId, readings] of fine.sent) {
      const at = new Map(readings.map((reading) => [reading.atMs, reading]));
      for (const reading of coarse.sent.get(meterId)!) expect(at.get(reading.atMs)).toEqual(reading);
      readings.slice(1).forEach((reading, i) => {
        expect(reading.importWh).toBeGreaterThanOrEqual(readings[i]!.importWh);
        expect(reading.exportWh).toBeGreaterThanOrEqual(readings[i]!.exportWh);
      });
    }
    expect(coarse.summary.importWh).toBe(fine.summary.importWh);
    expect(fine.summary.importWh).toBeGreaterThan(0);
    expect(fine.summary.exportWh).toBeGreaterThan(0);
  });

  it('are deterministic per seed, and a smaller fleet is a prefix of a larger one', async () => {
    const hour = { for: '1h', interval: '1h', preset: 'turin-100' };
    const [first, again, other, few, many] = await Promise.all([
      run({ ...hour, meters: 20 }),
      run({ ...hour, meters: 20 }),
      run({ ...hour, meters: 20, seed: '43' }),
      run({ ...hour, meters: 3 }),
      run({ ...hour, meters: 103 }),
    ]);
    expect(again.sent).toEqual(first.sent);
    expect(other.sent).not.toEqual(first.sent);
    for (const { sent } of [few, many]) {
      for (const [meterId, readings] of [...sent].slice(0, 20))
        expect(readings).toEqual(first.sent.get(meterId));
    }
    expect([few.sent.size, many.sent.size]).toEqual([3, 103]);
    const last = [...many.sent.values()].slice(100);
    expect(new Set(last.map(([, reading]) => reading!.importWh)).size).toBe(3);
  });

  it('use more where cars are charged', async () => {
    const day = { for: '3d', interval: '1d' };
    const [none, all] = await Promise.all([run(day), run({ ...day, cars: 100 })]);
    expect(all.summary.importWh - none.summary.importWh).toBeGreaterThan(50_000);
  });
});

describe('the clock', () => {
  it('runs at the requested speed, on multiples of the interval', async () => {
    const { summary, world } = await run({ speed: 120, from: '2025-08-15T07:00:01Z', for: '60s' });
    expect(summary.readings).toBe(31 * 12);
    expect([...world.sent.values()][0]![0]!.atMs).toBe(START_MS + 2000);
    expect(world.wallMs - WALL_MS).toBeGreaterThanOrEqual(508);
    expect(world.wallMs - WALL_MS).toBeLessThan(600);
  });

  it('is the wall clock when no start is given', async () => {
    const { world } = await run({ speed: 1, from: undefined, for: '2s' });
    expect([...world.sent.values()][0]!.map(({ atMs }) => atMs)).toEqual([WALL_MS, WALL_MS + 2000]);
  });

  it('skips readings but loses no energy when the computer lags', async () => {
    const world = createWorld();
    world.costMs = 3000;
    const late = await run({ speed: 1, for: '5m' }, world);
    expect(late.summary.skipped).toBeGreaterThan(0);
    expect(late.summary.readings + late.summary.skipped).toBe(151 * 12);
    const punctual = await run({ for: '5m' });
    expect([late.summary.lastMs, late.summary.importWh]).toEqual([
      punctual.summary.lastMs,
      punctual.summary.importWh,
    ]);
  });

  it('applies backpressure at full speed while too much is in flight', async () => {
    const world = createWorld();
    world.waiting = 167;
    await run({}, world);
    expect(world.slept).toBe(1);
    const free = createWorld();
    free.waiting = 166;
    await run({}, free);
    expect(free.slept).toBe(0);
  });
});

describe('saved meter state', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'wattmesh-meters-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('continues the registers after a restart, including the downtime', async () => {
    const world = createWorld();
    await run({ speed: 60, for: '1h', state: folder }, world);
    world.wallMs += 60_000;
    world.sent.clear();
    const second = await run({ speed: 60, from: undefined, for: '1h', state: folder }, world);
    const whole = await run({ for: '4h' });
    expect(second.summary.lastMs).toBeLessThanOrEqual(START_MS + 4 * HOUR_MS);
    for (const [meterId, readings] of second.sent) {
      expect(readings[0]!.atMs).toBeGreaterThanOrEqual(START_MS + 2 * HOUR_MS);
      const at = new Map(whole.sent.get(meterId)!.map((reading) => [reading.atMs, reading]));
      for (const reading of readings) expect(at.get(reading.atMs)).toEqual(reading);
    }
  });

  it('is not needed for the registers: a kill left a stale state, and the clock was set back', async () => {
    const world = createWorld();
    await run({ speed: 60, for: '1h', state: folder }, world);
    const path = join(folder, 'meters.json');
    const { snapshots, ...rest } = JSON.parse(readFileSync(path, 'utf8')) as { snapshots: object };
    writeFileSync(path, JSON.stringify({ ...rest, snapshots: {} }));
    const without = await run({ speed: 0, for: '1h', state: folder }, createWorldAt(world.wallMs));
    writeFileSync(path, JSON.stringify({ ...rest, snapshots }));
    const back = await run({ speed: 0, for: '1h', state: folder }, createWorldAt(world.wallMs - 30_000));
    const whole = await run({ for: '3h' });
    for (const { sent } of [without, back]) {
      const [meterId, readings] = [...sent][3]!;
      const at = new Map(whole.sent.get(meterId)!.map((reading) => [reading.atMs, reading]));
      expect(at.get(readings.at(-1)!.atMs)).toEqual(readings.at(-1));
    }
  });

  it('continues the registers after a kill, whatever the battery bounds before and since', async () => {
    const evening = { speed: 300, from: '2025-08-15T05:00Z' };
    const boundAtMs = Date.parse('2025-08-15T18:00Z');
    const killedAtMs = boundAtMs + HOUR_MS;
    const kept = { floorWh: 1_000_000, capWh: 1_000_000 };
    const bindAt = (world: World) => (figures: MeterFigures) => {
      if (figures.atMs === boundAtMs) world.bound(kept);
    };
    const whole = createWorld();
    whole.onReading = bindAt(whole);
    await run({ ...evening, for: '17h', interval: '1m' }, whole);

    const path = join(folder, 'meters.json');
    const killed = createWorld();
    let left = '';
    killed.onReading = (figures) => {
      bindAt(killed)(figures);
      if (figures.atMs === killedAtMs) left ||= readFileSync(path, 'utf8');
    };
    await run({ ...evening, for: '14h', interval: '1m', state: folder }, killed);
    writeFileSync(path, left);

    const again = createWorldAt(killed.wallMs);
    const { connect } = again.ports;
    again.ports.connect = async (home) => {
      home.bound(null);
      return await connect(home);
    };
    await run({ speed: 300, from: undefined, for: '1h', interval: '1m', state: folder }, again);
    for (const [meterId, readings] of again.sent) {
      const first = readings[0]!;
      expect(first.atMs).toBeGreaterThanOrEqual(killedAtMs);
      expect(whole.sent.get(meterId)!.find(({ atMs }) => atMs === first.atMs)).toEqual(first);
    }
  });

  it.each([
    ['other homes', null],
    ['a damaged file', '{'],
    ['a file of something else', '{"version":1}'],
    ['nothing', 'null'],
  ])('refuses %s', async (_, text) => {
    await run({ state: folder });
    if (text !== null) writeFileSync(join(folder, 'meters.json'), text);
    const seed = text === null ? '7' : ARGS.seed;
    await expect(run({ seed, state: folder })).rejects.toMatchObject({ code: 'METERS_STATE' });
  });
});

describe('the meters of a testnet', () => {
  it('are one per home, and the feeder meter shows their sum', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-feeder-'));
    try {
      const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: WALL_MS, portBase: 20_000 });
      await writeDataFolders(dir, manifest);
      const { sent, summary } = await run({ testnet: dir, for: '3h' });
      const { feeder, ...homes } = Object.fromEntries(sent);
      expect([Object.keys(homes).length, summary.meters]).toEqual([12, 12]);
      const last = Object.values(homes).map((readings) => readings.at(-1)!);
      const sum = (key: 'importWh' | 'exportWh' | 'powerW') => last.reduce((wh, home) => wh + home[key], 0);
      const all = { importWh: sum('importWh'), exportWh: sum('exportWh'), powerW: sum('powerW') };
      expect(feeder!.at(-1)).toEqual({ atMs: summary.lastMs, ...all });
      expect(all).toMatchObject({ importWh: summary.importWh, exportWh: summary.exportWh });
      expect(all.importWh).toBeGreaterThan(0);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });
});

describe("the simulator's output", () => {
  let said: string[];
  beforeEach(() => {
    said = [];
    vi.spyOn(process.stderr, 'write').mockImplementation(() => true);
    vi.spyOn(process.stdout, 'write').mockImplementation((text) => said.push(String(text)) > 0);
  });
  afterEach(() => void vi.restoreAllMocks());

  const parsed = (text: string) => {
    const result = readPayload(JSON.parse(text));
    if ('refused' in result) throw new Error(result.refused);
    return result.figures;
  };

  it('is JSON lines that a gateway would accept', async () => {
    const summary = await simulateMeters({ ...ARGS, meters: 2, for: '4s', stdout: true });
    expect(said.length).toBe(6);
    expect(said.every((line) => line.endsWith('}\n'))).toBe(true);
    const figures = said.map(parsed);
    expect(figures.map(({ meterId, sequence, atMs }) => [meterId, sequence, atMs! - START_MS])).toEqual(
      [0, 1, 2].flatMap((k) => ['p-0000', 'p-0001'].map((meterId) => [meterId, k, 2000 * k])),
    );
    expect(summary).toMatchObject({ readings: 6, settled: true });
  });

  describe('with a password', () => {
    const secret = new Uint8Array(32).fill(7);
    let folder: string;
    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), 'wattmesh-secret-'));
    });
    afterEach(() => rmSync(folder, { recursive: true }));

    const fileOf = (text: string): string => {
      const path = join(folder, 'secret');
      writeFileSync(path, text);
      return path;
    };

    it.each([
      ['its own, from the secret', 2, () => ({ secretFile: fileOf(`${'07'.repeat(32)}\n`) })],
      ['the one of all', 1, () => ({ passwordFile: fileOf(`${brokerPassword(secret, 'p-0000')}\n`) })],
    ])('are messages of each meter: %s', async (_, count, files) => {
      const heard: { topic: string; text: string }[] = [];
      const meters = ['p-0000', 'p-0001'].map((meterId) => ({
        meterId,
        map: 'wattmesh' as const,
        device: null,
        meterKey: null,
        maxPowerW: null,
        importOffsetWh: 0,
        exportOffsetWh: 0,
      }));
      const broker = await startBroker({
        host: '127.0.0.1',
        port: 0,
        meters,
        meterOf: (topic) => meters.find(({ meterId }) => topic === `energy/meters/${meterId}`) ?? null,
        secret,
        receive: async ({ topic, payload }) =>
          heard.push({ topic, text: Buffer.from(payload).toString('utf8') }),
        log: { info() {}, warn() {} },
      });
      const sent = { ...ARGS, meters: count, for: '1h', interval: '15m', broker: broker.url };
      const summary = await simulateMeters({ ...sent, ...files() });
      await broker.close();
      expect(summary).toMatchObject({ readings: 5 * count, settled: true });
      expect(heard.length).toBe(5 * count);
      for (const { topic, text } of heard) expect(topic).toBe(`energy/meters/${parsed(text).meterId}`);
      const last = heard.map(({ text }) => parsed(text)).filter(({ atMs }) => atMs === summary.lastMs);
      expect(last.reduce((wh, { importWh }) => wh + importWh!, 0)).toBe(summary.importWh);
    });

    it('report what is wrong with the file', async () => {
      const none = join(folder, 'none');
      const cases: [Partial<SimulateMetersArguments>, string][] = [
        [{ secretFile: fileOf('no') }, 'is not valid hex'],
        [{ passwordFile: none }, `--password-file ${none} cannot be read (ENOENT)`],
        [{ secretFile: none }, `--secret-file ${none} cannot be read (ENOENT)`],
      ];
      for (const [files, message] of cases) {
        const refusal = { code: 'USAGE', message: expect.stringContaining(message) };
        await expect(simulateMeters({ ...ARGS, ...files })).rejects.toMatchObject(refusal);
      }
      const empty = { ...ARGS, passwordFile: fileOf('\n') };
      await expect(simulateMeters(empty)).rejects.toThrow('is empty');
    });
  });
});

describe('arguments', () => {
  it.each([
    { meters: 0 },
    { meters: 1.5 },
    { meters: 10_001 },
    { cars: -1 },
    { cars: 101 },
    { speed: -1 },
    { speed: Number.NaN },
    { from: 'yesterday' },
    { interval: 'often' },
    { for: '0' },
  ])('refuses %j', async (fields) => {
    await expect(run(fields)).rejects.toMatchObject({ code: 'USAGE' });
  });

  it('refuses an unknown preset', async () => {
    await expect(run({ preset: 'nowhere' })).rejects.toMatchObject({ code: 'PRESET_UNKNOWN' });
  });

  it.each([{ meters: 1 }, { cars: 100 }, { speed: 0.5, for: '2s' }])('takes %j', async (fields) => {
    await expect(run(fields)).resolves.toMatchObject({ summary: { settled: true } });
  });
});

function createWorldAt(wallMs: number): World {
  const world = createWorld();
  world.wallMs = wallMs;
  return world;
}
