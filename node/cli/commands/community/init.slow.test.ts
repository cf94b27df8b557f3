import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import JSON5 from 'json5';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadCommunity } from '../../../inputs/community/file/load.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { initCommunity } from './init.ts';

let folder: string;
let out: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wattmesh-init-'));
  out = join(folder, 'community.json5');
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function init(examples: string): void {
  const from = fileURLToPath(new URL(examples, import.meta.url));
  initCommunity({ from, out, timeZone: 'Europe/Rome', currency: 'EUR', force: false, json: true });
}

describe('wattmesh community init', () => {
  it('turns the example into a week of five members', () => {
    init('../../../../docs/examples/meters');
    const { members } = JSON5.parse(readFileSync(out, 'utf8'));
    expect(members.map(({ name }) => name)).toEqual([
      'bakery',
      'corner-house',
      'farm',
      'lower-flat',
      'upper-flat',
    ]);
    expect(loadCommunity(out).plan.steps).toBe(168);
  });

  it('turns one file of each kind into one member per meter', () => {
    init('../../../inputs/meter-exports/testing/fixtures');
    const { members, leftOut } = JSON.parse(vi.mocked(process.stdout.write).mock.calls.at(-1)[0]);
    expect(leftOut.map(({ file }) => file)).toEqual(['fluvius-gas.csv', 'register-year-mistyped.csv']);
    // 48 files can be read. The London data hold two meters, the EDC report five, and the EDA report two of one holder.
    expect(members).toHaveLength(53);
    expect(readCommunityFile(out).file.members).toHaveLength(53);
  });
});
