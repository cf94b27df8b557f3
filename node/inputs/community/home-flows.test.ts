import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { METERS, processFolder } from './folder.ts';
import { homesPath, readHomes } from './home-flows.ts';

describe("the flows logged by a testnet's homes", () => {
  let dir: string;
  let path: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'wattmesh-homes-'));
    path = homesPath(processFolder(dir, METERS));
    mkdirSync(processFolder(dir, METERS));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  const line = (step: number, loadWh: number, storedWh: number, lossWh: number) =>
    `${JSON.stringify({ step, homes: { 'p-0000': { loadWh, pvWh: 2 * loadWh, storedWh, lossWh } } })}\n`;

  it('are counter differences, from zero in step 0; a repeated line counts once', () => {
    const [first, second] = [line(0, 100, 90, 10), line(1, 150, 30, 10)];
    writeFileSync(path, first + second + second);
    const flowsOf = readHomes(dir);
    expect(flowsOf('p-0000', 0)).toEqual({
      flexibleWh: 0,
      curtailedWh: 0,
      loadWh: 100,
      pvWh: 200,
      storedWh: 90,
      chargedWh: 100,
    });
    expect(flowsOf('p-0000', 1)).toEqual({
      flexibleWh: 0,
      curtailedWh: 0,
      loadWh: 50,
      pvWh: 100,
      storedWh: 30,
      chargedWh: -60,
    });
  });

  it('are unknown for a member without a home, and for a step whose start or end is not logged', () => {
    writeFileSync(path, line(0, 100, 0, 0) + line(2, 300, 0, 0) + line(3, 400, 0, 0).slice(0, -1));
    const flowsOf = readHomes(dir);
    expect(flowsOf('p-0000', 0)).not.toBeNull();
    expect(flowsOf('p-0001', 0)).toBeNull();
    for (const step of [1, 2, 3]) expect(flowsOf('p-0000', step)).toBeNull();
  });

  it('are absent when no home was simulated', () => {
    expect(readHomes(dir)('p-0000', 0)).toBeNull();
  });
});
