import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { hourlyAnswer } from '../../../inputs/feeds/weather/testing/service.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { createSyntheticObservations } from './oracle.ts';
import { openObservations } from './source.ts';

const NOW_MS = Date.UTC(2024, 5, 1, 9);
const genesis = createTestGenesis();
const usual = createSyntheticObservations(7n);

const folders: string[] = [];
const servers: Server[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
  for (const server of servers.splice(0)) server.close();
});

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'wattmesh-observations-'));
  folders.push(path);
  return path;
}

async function open(feeds: object, oracle: number | null = 0) {
  const config = NodeConfig.parse({
    name: 'n01',
    roles: [],
    member: null,
    oracle,
    p2p: { port: 0 },
    rpc: { port: 0 },
    mining: {},
    log: {},
    feeds: { seed: '7', ...feeds },
  });
  const warn = vi.fn();
  const signal = new AbortController().signal;
  const source = await openObservations({
    config,
    genesis,
    cacheDir: join(folder(), 'weather'),
    nowMs: () => NOW_MS,
    signal,
    log: { warn },
  });
  return { source, warn };
}

describe('openObservations', () => {
  it('needs no file or network by default, and nothing on a node that is not an oracle', async () => {
    const { source } = await open({});
    expect(source!.temperatureCentiCAt(NOW_MS)).toBe(usual.temperatureCentiCAt(NOW_MS));
    expect(source!.wholesaleMicroEurPerKwhAt(NOW_MS)).toBe(usual.wholesaleMicroEurPerKwhAt(NOW_MS));
    expect((await open({ prices: '/nowhere.csv' }, null)).source).toBeNull();
  });

  it("reads prices in the exchange's format, none beyond the file's end, and refuses a missing file", async () => {
    const prices = join(folder(), 'gme.csv');
    writeFileSync(prices, 'Data;Ora;PUN\n20240601;1;100,5\n20240601;2;90\n');
    const { source } = await open({ prices });
    const startMs = Date.UTC(2024, 4, 31, 22);
    const at = (hours: number) => source!.wholesaleMicroEurPerKwhAt(startMs + hours * HOUR_MS);
    expect([at(-0.01), at(0), at(0.99), at(1), at(2)]).toEqual([null, 100_500, 100_500, 90_000, null]);
    await expect(open({ prices: `${prices}.none` })).rejects.toMatchObject({ code: 'PRICE_FILE_MISSING' });
  });

  it("reads the configured column, from the instant mapped to the calendar's start", async () => {
    const prices = join(folder(), 'prices.csv');
    writeFileSync(
      prices,
      'utc,pun_eur_mwh,nord_eur_mwh\n2021-01-01T00:00Z,100,90\n2021-01-01T01:00Z,110,95\n',
    );
    const { source } = await open({ prices, price: 'nord', pricesFromMs: Date.UTC(2021, 0, 1) });
    const at = (hours: number) =>
      source!.wholesaleMicroEurPerKwhAt(genesis.params.calendarStartMs + hours * HOUR_MS);
    expect([at(-0.01), at(0), at(1), at(2)]).toEqual([null, 90_000, 95_000, null]);
  });

  it('reports the mean of the quarter-hours of a step, and reports why a step has no price', async () => {
    const prices = join(folder(), 'quarters.csv');
    const rows = ['00:00,6', '00:15,10', '00:30,14', '00:45,18', '01:00,5', '01:15,5', '02:45,5'];
    writeFileSync(prices, rows.map((row) => `2025-10-01 ${row}`).join('\n'));
    const { source } = await open({
      prices,
      priceUnit: 'ct/kWh',
      priceTimeZone: 'UTC',
      pricesFromMs: Date.UTC(2025, 9, 1),
    });
    const at = (hours: number) =>
      source!.wholesaleMicroEurPerKwhAt(genesis.params.calendarStartMs + hours * HOUR_MS);
    const problems = () => source!.priceProblems!().map(({ code }) => code);
    expect([at(0), problems()]).toEqual([120_000, ['PRICE_FILE_ENDS_SOON']]);
    expect([at(1), problems()]).toEqual([null, ['PRICE_FILE_GAP']]);
    expect([at(3), at(4), problems()]).toEqual([null, null, ['PRICE_FILE_ENDED']]);
  });

  it('warns of a service that answers with nulls only', async () => {
    const server = createServer((_request, response) =>
      response.end(hourlyAnswer(NOW_MS, { temperature_2m: [null, null] })),
    );
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { source } = await open({ weather: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });

    expect(source!.temperatureCentiCAt(NOW_MS)).toBe(usual.temperatureCentiCAt(NOW_MS));
    await expect
      .poll(() => source!.priceProblems!())
      .toMatchObject([{ code: 'WEATHER_FEED_FAILED', message: expect.stringContaining('no temperature') }]);
  });

  it('queries the configured service for the temperature, and reports a typical one until it responds', async () => {
    const asked: string[] = [];
    const answer = hourlyAnswer(NOW_MS, { temperature_2m: [12.5, 13.5] });
    const server = createServer((request, response) => {
      asked.push(request.url!);
      response.setHeader('content-type', 'application/json');
      response.end(typeof answer === 'string' ? answer : JSON.stringify(answer));
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const { source, warn } = await open({ weather: `http://127.0.0.1:${port}` });
    expect(source!.temperatureCentiCAt(NOW_MS)).toBe(usual.temperatureCentiCAt(NOW_MS));
    await expect.poll(() => source!.temperatureCentiCAt(NOW_MS)).toBe(1250);
    expect(asked[0]).toMatch(/^\/v1\/forecast\?latitude=45.07/);
    expect(warn).not.toHaveBeenCalled();
  });
});
