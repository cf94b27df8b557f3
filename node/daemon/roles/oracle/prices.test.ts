import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { calendarMs, deliveryStartMs } from '../../../chain/market/windows.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { createOracle } from './oracle.ts';
import { openPriceFile } from './prices.ts';

const START_MS = Date.UTC(2024, 5, 1);
const NOW_MS = Date.UTC(2024, 5, 1, 9);

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-oracle-prices-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, 'prices.csv');
const warn = vi.fn();
beforeEach(() => void warn.mockClear());
const warnings = () => warn.mock.calls.map(([, text]) => String(text));

/** Writes the file with the modification time `writtenMs`, an hour ago by default. */
function write(text: string, writtenMs = NOW_MS - HOUR_MS): void {
  writeFileSync(path, text);
  utimesSync(path, writtenMs / 1000, writtenMs / 1000);
}
const hoursFrom = (startMs: number, prices: readonly number[]) =>
  [
    'utc,price (EUR/MWh)',
    ...prices.map((price, i) => `${new Date(startMs + i * HOUR_MS).toISOString()},${price}`),
  ].join('\n');
const open = () => openPriceFile({ path, nowMs: () => NOW_MS, timeZone: 'Europe/Rome', log: { warn } });

describe('openPriceFile', () => {
  it('picks up an extended file, and the oracle resumes reporting', async () => {
    const genesis = createTestGenesis({ members: 2, miners: 2, oracles: 3 });
    const startMs = calendarMs(genesis, 0);
    write(hoursFrom(startMs, [100]));
    const file = await open();
    const source = { temperatureCentiCAt: () => 2000, wholesaleMicroEurPerKwhAt: file.at };
    const observe = createOracle({ feeds: { seed: '7' } as never }, genesis, 0, source);
    const core = { clockMs: () => deliveryStartMs(genesis, 0) - 1 };
    expect(observe(core).map(({ step }) => step)).toEqual([0]);
    expect(warnings().at(-1)).toContain('has no price for this time');
    await file.settled();
    write(hoursFrom(startMs, [100, 110]));
    expect(observe(core)).toEqual([]);
    await file.settled();
    expect(observe(core).map(({ step }) => step)).toEqual([1]);
    expect(file.at(startMs + HOUR_MS)).toBe(110_000);
  });

  it('warns six hours before the last price ends, once for each state of the file', async () => {
    const prices = Array.from({ length: 24 }, (_, hour) => hour);
    write(hoursFrom(START_MS, prices));
    const file = await open();
    const endMs = START_MS + 24 * HOUR_MS;
    expect(file.at(endMs - 6 * HOUR_MS - 1)).toBe(17_000);
    expect(warnings()).toEqual([]);
    expect(file.at(endMs - 6 * HOUR_MS)).toBe(18_000);
    expect(file.at(endMs - 1)).toBe(23_000);
    expect(warnings()).toEqual([expect.stringContaining('ends soon')]);
    write(hoursFrom(START_MS, [...prices, 24]));
    file.at(START_MS);
    await file.settled();
    file.at(endMs);
    expect(warnings()).toHaveLength(2);
  });

  it('reports a price that the chain would refuse', async () => {
    write(hoursFrom(START_MS, [10_001]));
    const file = await open();
    file.at(START_MS, HOUR_MS);
    expect(file.problems()).toMatchObject([{ message: expect.stringContaining("chain's limit") }]);
  });

  it('does not read a file for two seconds after a write', async () => {
    write(hoursFrom(START_MS, [1]));
    const file = await open();
    const seen = async () => {
      file.at(START_MS);
      await file.settled();
      return file.at(START_MS);
    };
    write(hoursFrom(START_MS, [2]), NOW_MS - 1999);
    expect(await seen()).toBe(1000);
    write(hoursFrom(START_MS, [2]), NOW_MS - 2000);
    expect(await seen()).toBe(2000);
  });

  it('keeps its prices when the file is damaged or missing, warns once each time, and recovers', async () => {
    write(hoursFrom(START_MS, Array(24).fill(5)));
    const file = await open();
    const seen = async () => {
      for (let i = 0; i < 3; i++) {
        file.at(START_MS);
        await file.settled();
      }
      return file.at(START_MS);
    };
    write('no prices at all');
    expect(await seen()).toBe(5000);
    expect(file.problems()).toMatchObject([{ code: 'PRICE_FILE_UNREADABLE' }]);
    rmSync(path);
    expect(await seen()).toBe(5000);
    expect(warn.mock.calls.map(([{ err }]) => err.code)).toEqual(['PRICE_FILE_FORMAT', 'PRICE_FILE_MISSING']);
    write(hoursFrom(START_MS, Array(24).fill(6)));
    expect(await seen()).toBe(6000);
    expect(file.problems()).toEqual([]);
  });
});
