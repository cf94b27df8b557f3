import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { METERS, processFolder } from '../../../inputs/community/folder.ts';
import { homesPath, readHomes } from '../../../inputs/community/home-flows.ts';
import type { Settlement } from './collect.ts';
import { homesCheck } from './homes.ts';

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

describe('the check of the homes', () => {
  /** One member's metered energy less (load + charge - PV) per step; null for a substituted step. */
  function judge(gapsWh: readonly (number | null)[]) {
    const settlements = gapsWh.map((gapWh, step) => {
      const [importWh, exportWh] = [1000 + (gapWh ?? 0), 300];
      return { member: 'p-0000', step, importWh, exportWh, substituted: gapWh === null } as Settlement;
    });
    const flows = { loadWh: 900, pvWh: 400, storedWh: 0, chargedWh: 200 };
    const { ok, detail } = homesCheck({ settlements: settlements as never }, () => flows);
    return `${ok}: ${detail}`;
  }

  it('allows for rounding, and fails where most readings are further apart', () => {
    expect(judge([4, -4])).toBe('true: readings compared: 2');
    expect(judge([0, 5])).toBe('true: readings compared: 2, more than 4 Wh apart: 1');
    expect(judge([0, 5, -5])).toBe('false: readings compared: 3, more than 4 Wh apart: 2');
  });

  it('skips a substituted step, the one after it, and a member whose home is unknown', () => {
    expect(judge([null, 5])).toBe('true: readings compared: 0');
    expect(judge([null, 5, 5])).toBe('false: readings compared: 1, more than 4 Wh apart: 1');
    const settlements = [{ member: 'p-0000', step: 0, importWh: 9, exportWh: 0, substituted: false }];
    expect(homesCheck({ settlements: settlements as never }, () => null).detail).toBe('readings compared: 0');
  });
});
