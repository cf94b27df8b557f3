/** The logged flows of a testnet's homes, compared with the registers that their meters send to the chain. */
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { writeDataFolders } from '../../../../testnet/setup/folders.ts';
import type { MeterFigures } from '../../../home/metering/publisher.ts';
import { METERS, processFolder } from '../../../inputs/community/folder.ts';
import { homesPath, readHomes } from '../../../inputs/community/home-flows.ts';
import { createManifest } from '../../../inputs/community/manifest.ts';
import type { SimulateMetersArguments } from '../../../lab/simulation/meters/interface.ts';
import { createStepNotes, MOST_STEPS } from '../../../lab/simulation/meters/steps.ts';
import { testnetHomes } from '../../../lab/simulation/meters/testnet.ts';
import { setDiskFull } from '../../../platform/files/testing/full-disk.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { simulateMeters } from './simulate.ts';

const GENESIS_MS = Date.UTC(2026, 0, 5);
/** Rounding error of the counters, which are rounded down at both ends of a step. */
const ROUNDING_WH = 4;

let dir: string;
/** Where the meters of a testnet keep their state. */
let state: string;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-steps-'));
  state = processFolder(dir, METERS);
  const manifest = createManifest({ preset: 'demo', seed: '42', timeMs: GENESIS_MS, portBase: 20_000 });
  await writeDataFolders(dir, manifest);
});
afterEach(() => rmSync(dir, { recursive: true }));

/** Simulates the meters of the testnet from a wall clock on; registers by meter and calendar instant. */
async function run(wallMs: number, time: string, hooks = {}): Promise<Map<string, MeterFigures>> {
  const sent = new Map<string, MeterFigures>();
  let nowMs = wallMs;
  const args = {
    broker: 'mqtt://127.0.0.1:1',
    interval: '2s',
    for: time,
    testnet: dir,
    state,
  };
  await simulateMeters(args as SimulateMetersArguments, {
    nowMs: () => nowMs,
    async sleep(ms) {
      nowMs += Math.ceil(ms);
      hooks.onTime?.(nowMs - wallMs);
    },
    connect: async ({ meterId }) => ({
      publish: (figures) => sent.set(`${meterId} ${figures.atMs}`, figures),
      waiting: () => 0,
      settled: async () => true,
      close: async () => {},
    }),
    note: (text) => hooks.onNote?.(text),
  });
  return sent;
}

it('load + charge - PV matches the meter for every home and step, up to rounding', async () => {
  const sent = await run(GENESIS_MS, '12h');
  const { homes, anchor } = testnetHomes(dir);
  const flowsOf = readHomes(dir);
  let [charged, discharged] = [0, 0];
  for (const { meterId } of homes) {
    for (let step = 0; step < 12; step++) {
      const [before, after] = [step, step + 1].map((k) =>
        sent.get(`${meterId} ${anchor.simulatedMs + k * HOUR_MS}`),
      );
      const { loadWh, pvWh, chargedWh } = flowsOf(meterId, step)!;
      const importWh = after!.importWh - before!.importWh;
      const exportWh = after!.exportWh - before!.exportWh;
      expect(Math.abs(loadWh + chargedWh! - pvWh - (importWh - exportWh))).toBeLessThanOrEqual(ROUNDING_WH);
      if (chargedWh! > 0) charged++;
      if (chargedWh! < 0) discharged++;
    }
    expect(flowsOf(meterId, 12)).toBeNull();
  }
  expect(Math.min(charged, discharged)).toBeGreaterThan(10);
});

it('pauses on a full disk, and then loses no step and no energy', async () => {
  const all = await run(GENESIS_MS, '6h');
  const whole = readFileSync(homesPath(state), 'utf8');
  rmSync(state, { recursive: true });

  // The disk is full while the second and the third step end.
  const notes = [];
  let wasFull = false;
  onTestFinished(() => setDiskFull(false));
  const sent = await run(GENESIS_MS, '6h', {
    onNote: (text) => notes.push(text),
    onTime(ms) {
      const isFull = ms > 40_000 && ms < 70_000;
      if (isFull !== wasFull) setDiskFull(isFull);
      wasFull = isFull;
    },
  });

  expect(notes.slice(1, -1)).toEqual([expect.stringContaining('pause'), expect.stringContaining('resume')]);
  expect(sent.size).toBeLessThan(all.size);
  expect([...sent].at(-1)).toEqual([...all].at(-1));
  expect(readFileSync(homesPath(state), 'utf8')).toBe(whole);
});

it('a restart logs the missed steps, and repairs a truncated line', async () => {
  await run(GENESIS_MS, '6h');
  const whole = readFileSync(homesPath(state), 'utf8');
  rmSync(state, { recursive: true });

  await run(GENESIS_MS, '90m');
  appendFileSync(homesPath(state), '{"step":1,"ho');
  // Order window of 24 s, then 12 s for a step.
  await run(GENESIS_MS + 24_000 + 5 * 12_000, '1h');
  expect(readFileSync(homesPath(state), 'utf8')).toBe(whole);
});

it('a process killed before saving its meters logs the same steps again', () => {
  const [first, again] = [testnetHomes(dir), testnetHomes(dir)];
  const untilMs = first.anchor.simulatedMs + 2 * HOUR_MS;
  createStepNotes(state, first)(untilMs);
  const text = readFileSync(homesPath(state), 'utf8');
  createStepNotes(state, again)(untilMs);
  expect(readFileSync(homesPath(state), 'utf8')).toBe(text + text);
});

it('the file ends with the last logged step', () => {
  const { homes, ...calendar } = testnetHomes(dir);
  const note = createStepNotes(state, { ...calendar, homes: homes.slice(0, 1) });
  const endMs = calendar.anchor.simulatedMs + MOST_STEPS * HOUR_MS;
  const count = () => readFileSync(homesPath(state), 'utf8').trimEnd().split('\n').length;
  note(endMs - 1);
  expect(count()).toBe(MOST_STEPS - 1);
  note(endMs + HOUR_MS);
  expect(count()).toBe(MOST_STEPS);
});
