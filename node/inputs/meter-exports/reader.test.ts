import { rmSync, truncateSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { tempFiles } from '../tables/testing/temp-files.ts';
import { ProfileReader } from './reader.ts';
import type { Channel } from './series.ts';
import type { ProfileSource } from './source.ts';
import { summarizeMeters } from './summary.ts';
import { EXPORT_VARIANTS, table } from './testing/export-variants.ts';

const fileWith = tempFiles();
const reader = new ProfileReader({ timeZone: 'Europe/Rome' });
const wh = (source: ProfileSource, channel: Channel = 'import', kwp?: number) => [
  ...reader.series(source, channel, kwp).series.wh,
];

describe('ProfileReader', () => {
  it.each(EXPORT_VARIANTS)('reads %s', (_, text, summary) => {
    expect(summarizeMeters(reader.meters({ file: fileWith(text) }).meters)).toMatchObject(summary);
  });

  it('parses a shared file once, and scales only units per kWp', () => {
    const file = fileWith(gzipSync(table('time,a_pv_kwh,b_kw_per_kwp,c', ['1,0.5,1', '2,0.25,broken'], 30)));
    expect(wh({ file, meter: 'a' }, 'pv', 8)).toEqual([1000, 2000]);
    rmSync(file);
    expect(wh({ file, column: 'b_kw_per_kwp' }, 'pv', 8)).toEqual([2000, 1000]);
  });

  it('prefers the later of two overlapping files, with a notice', () => {
    const file = [
      [5, 7, 3],
      [5, 1],
    ].map((values) => fileWith(table('time,Wh', values)));
    expect(wh({ file })).toEqual([5, 7, 3]);
    expect(reader.series({ file }, 'import').notices).toEqual([expect.stringContaining('disagree in 1')]);
  });

  it('reports readings that are missing from a sum or at the end', () => {
    const file = fileWith(table('time,Import L1 Wh,Import L2 Wh', ['1,2', '1,']));
    expect(wh({ file })).toEqual([3, 1]);
    expect(reader.series({ file }, 'import').notices.join()).toMatch(/only some have a reading/);
    expect(reader.series({ file, column: 'Import L2 Wh' }, 'import').notices.join()).toMatch(
      'empty in 1 rows',
    );
  });

  it('continues a register from one file to the next', () => {
    const file = [table('time,kWh', [900, 901], 720), table('time,kWh', [903, 906], 720, 16)].map(fileWith);
    expect(wh({ file })).toEqual([1000, 2000, 3000]);
  });

  it('finds no export in the file of a net flow that has no negative value', () => {
    const file = [table('time,Wh', [5, -2]), table('time,Wh', [4, 3], 60, 16)].map(fileWith);
    expect(wh({ file }, 'export')).toEqual([0, 2, 0, 0]);
  });

  it.each<[string, Partial<ProfileSource>, string, string]>([
    [table('time,kwh', [1, 2]), { column: 'load' }, 'line 1: there is no column "load"', '"kwh"'],
    [table('time,Import (hp)', [1, 2]), {}, 'line 1: "Import (hp)" has the unknown unit "hp"', '"unit"'],
    [table('time,value', [450, 300]), {}, 'line 1: the unit of "value" is unknown', '"unit"'],
    [table('time,kwh', [1, 'x']), {}, 'line 3: "x" is not a number', 'correct the cell'],
    [table('time,kwh', [1, -9999]), {}, 'line 3: "kwh" has the negative value', 'empty the cell'],
    [table('time,kwh', [1, 2], 0), {}, 'line 3: "kwh" has a second, different reading', 'remove one'],
    [table('time,a,b', ['1,2']), {}, 'line 1: nothing shows what "a", "b" measure', '"column"'],
    [table('time,a load,b load', ['1,2']), {}, 'line 1: the file holds 2 meters', '"meter"'],
    [table('time,export_kwh', [1]), {}, 'line 1: there is no column for import', 'use it as export'],
    [
      'time,kwh\n2025-03-30 01:00,1\n2025-03-30 02:00,1',
      {},
      'line 3: "2025-03-30 02:00" does not exist',
      '"timeZone"',
    ],
  ])('names the file, line and fix of fault %#', (text, options, problem, remedy) => {
    const file = fileWith(text);
    expect(() => wh({ ...options, file })).toThrow(
      expect.objectContaining({
        code: 'PROFILE_FILE_INVALID',
        message: expect.stringContaining(`${file}, ${problem}`),
        remedy: expect.stringContaining(remedy),
      }),
    );
  });

  it('refuses oversized and missing files and unknown zones', () => {
    const file = fileWith('');
    truncateSync(file, 65 * 2 ** 20);
    expect(() => wh({ file })).toThrow('too large');
    expect(() => wh({ file: `${file}.csv` })).toThrow(
      expect.objectContaining({ code: 'PROFILE_FILE_MISSING' }),
    );
    expect(() => new ProfileReader({ timeZone: 'Europe/Turin' }).meters({ file })).toThrow('not a time zone');
  });
});
