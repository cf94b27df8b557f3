import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { FeedsConfig } from '../../../inputs/config/feeds-config.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { RETRY_LIMITS } from '../../../inputs/feeds/weather/retry.ts';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { openDayAheadPrices } from './day-ahead.ts';
import { openObservations } from './source.ts';

const DAY = Date.UTC(2027, 2, 1);
const TOKEN = 'made-up-token';

const charts = (price: (number | null)[], more = {}) =>
  JSON.stringify({
    unix_seconds: price.map((_, i) => DAY / 1000 + 900 * i),
    price,
    unit: 'EUR / MWh',
    ...more,
  });
const days = (count: number) => charts(Array.from({ length: 96 * count }, (_, i) => i - 10));
const halfDays = (...prices: number[]) => prices.flatMap((price) => Array(48).fill(price));
const NOON = '<Point><position>49</position><price.amount>99</price.amount></Point>';
const a44 = (sequence: number, laterPoints = NOON) => `<Publication_MarketDocument><TimeSeries>
  <in_Domain.mRID>10Y1001A1001A73I</in_Domain.mRID>
  <classificationSequence_AttributeInstanceComponent.position>${sequence}</classificationSequence_AttributeInstanceComponent.position>
  <Period><timeInterval><start>2027-03-01T00:00Z</start><end>2027-03-02T00:00Z</end></timeInterval>
  <resolution>PT15M</resolution><Point><position>1</position><price.amount>88.5</price.amount></Point>${laterPoints}</Period>
  </TimeSeries></Publication_MarketDocument>`;

async function setUp(service: 'energy-charts' | 'entsoe', body: string) {
  const mock = {
    body,
    status: 200,
    headers: {},
    nowMs: DAY,
    urls: [] as unknown[],
    delay: Promise.resolve(),
  };
  const server = createServer(async (request, response) => {
    mock.urls.push(request.url);
    await mock.delay;
    response.writeHead(mock.status, mock.headers).end(mock.body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dataDir = mkdtempSync(join(tmpdir(), 'wattmesh-day-ahead-'));
  onTestFinished(() => {
    vi.useRealTimers();
    server.close();
    server.closeAllConnections();
    rmSync(dataDir, { recursive: true });
  });
  writeFileSync(join(dataDir, 'entsoe-token'), `\uFEFF${TOKEN}\r\n`);
  const settings = {
    service,
    zone: 'nord',
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/p`,
  };
  const options = {
    dataDir,
    cacheDir: join(dataDir, 'cache'),
    nowMs: () => mock.nowMs,
    timeZone: 'Europe/Rome',
    log: { warn: vi.fn() },
    signal: new AbortController().signal,
    limits: { ...RETRY_LIMITS, attempts: 1 },
  };
  const feed = openDayAheadPrices(settings, options);
  const priceAt = async (hour: number) => {
    feed.at(DAY + hour * HOUR_MS, HOUR_MS);
    await feed.settled();
    return feed.at(DAY + hour * HOUR_MS, HOUR_MS);
  };
  return {
    server,
    mock,
    settings,
    options,
    feed,
    priceAt,
    logged: () => JSON.stringify(options.log.warn.mock.calls),
  };
}

it('fetches once, averages quarter-hours, and restarts from the cache', async () => {
  const { mock, priceAt, settings, options } = await setUp('energy-charts', days(1));
  expect([await priceAt(0), await priceAt(5)]).toEqual([-8500, 11_500]);
  expect(openDayAheadPrices(settings, options).at(DAY)).toBe(-10_000);
  expect(mock.urls).toEqual(['/p?bzn=IT-North&start=2027-03-01&end=2027-03-03']);
});

it("names the variable of a proxy that answers in the service's place", async () => {
  const { mock, priceAt, feed, settings } = await setUp('entsoe', '');
  mock.status = 502;
  vi.stubEnv('http_proxy', new URL(settings.url).host).stubEnv('no_proxy', '');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect(await priceAt(0)).toBeNull();
  expect(feed.problems()).toMatchObject([
    { message: expect.stringMatching(/HTTP status 502 through the proxy in http_proxy$/) },
  ]);
});

it('keeps its prices, warns and recovers when the next day is late', async () => {
  const { mock, priceAt, feed } = await setUp('energy-charts', days(1));
  await priceAt(0);
  mock.body = charts([]);
  expect(await priceAt(20)).toBe(71_500);
  expect(feed.problems()).toMatchObject([{ code: 'PRICE_FEED_LATE' }]);
  expect(await priceAt(24)).toBeNull();
  mock.body = days(2);
  mock.nowMs += 5 * MINUTE_MS;
  expect(await priceAt(24)).toBe(87_500);
  expect(feed.problems()).toEqual([]);
});

it.each([
  [404, {}, [0, 5, 15, 35, 65, 95]],
  [429, { 'retry-after': '3600' }, [0, 60]],
])('backs off after status %i', async (status, headers, expected) => {
  const { mock, priceAt } = await setUp('energy-charts', '');
  const minutes: number[] = [];
  for (let minute = 0; minute < 100; minute++) {
    Object.assign(mock, { status, headers, nowMs: DAY + minute * MINUTE_MS });
    await priceAt(0);
    if (mock.urls.length > minutes.length) minutes.push(minute);
  }
  expect(minutes).toEqual(expected);
});

it.each([
  ['energy-charts', 'empty', ''],
  ['energy-charts', 'expected JSON', '<html>Maintenance</html>'],
  ['energy-charts', 'not published', charts([1, null, 3, 4])],
  [
    'energy-charts',
    'not published',
    charts([1, 2, 4], { unix_seconds: [0, 900, 2700].map((s) => DAY / 1000 + s) }),
  ],
  ['energy-charts', 'unit', charts([1, 2, 3, 4], { unit: 'PLN / MWh' })],
  ['entsoe', 'coupled', a44(2)],
  [
    'entsoe',
    'No data for ***',
    `<Acknowledgement_MarketDocument><Reason><text>No data for ${TOKEN}</text></Reason></Acknowledgement_MarketDocument>`,
  ],
] as const)('reports no price from %s: %s', async (service, reason, body) => {
  const { priceAt, feed, logged } = await setUp(service, body);
  expect(await priceAt(0)).toBeNull();
  expect(feed.problems()).toMatchObject([
    { code: 'PRICE_FEED_MISSING', message: expect.stringContaining(reason) },
  ]);
  expect(logged()).not.toContain(TOKEN);
});

it('fetches known prices again, and keeps them quietly while that fails', async () => {
  const { mock, priceAt, feed } = await setUp('energy-charts', charts(halfDays(80, 90)));
  await priceAt(0);

  Object.assign(mock, { status: 503, nowMs: DAY + 2 * HOUR_MS });
  expect([await priceAt(13), feed.problems(), mock.urls.length]).toEqual([90_000, [], 2]);

  Object.assign(mock, { status: 200, body: charts(halfDays(80, 204)), nowMs: DAY + 3 * HOUR_MS });
  expect(await priceAt(13)).toBe(204_000);

  Object.assign(mock, { body: charts(halfDays(60, 60)), nowMs: DAY + 5 * HOUR_MS });
  expect([await priceAt(13), feed.problems(), mock.urls.length]).toEqual([204_000, [], 4]);
});

it('warns of a flat day until it is corrected', async () => {
  const { mock, priceAt, feed } = await setUp('entsoe', a44(1, ''));
  expect([await priceAt(13), feed.problems()]).toMatchObject([88_500, [{ code: 'PRICE_FEED_FLAT' }]]);

  Object.assign(mock, { body: a44(1), nowMs: DAY + 5 * MINUTE_MS });
  expect([await priceAt(13), feed.problems()]).toEqual([99_000, []]);
});

it('sends the ENTSO-E token without caching it', async () => {
  const { mock, priceAt, options } = await setUp('entsoe', a44(1));
  expect(await priceAt(3)).toBe(88_500);
  expect(mock.urls).toEqual([
    `/p?documentType=A44&in_Domain=10Y1001A1001A73I&out_Domain=10Y1001A1001A73I&periodStart=202703010000&periodEnd=202703030000&securityToken=${TOKEN}`,
  ]);
  const [file] = readdirSync(options.cacheDir);
  expect(readFileSync(join(options.cacheDir, file!), 'utf8')).not.toContain(TOKEN);
});

it('logs a restrictive licence', async () => {
  const { priceAt, logged } = await setUp('energy-charts', charts([1], { license_info: 'private use' }));
  await priceAt(0);
  expect(logged()).toContain('may forbid sharing them: private use');
});

it('refuses an unknown zone and a missing token file', async () => {
  const { settings, options } = await setUp('entsoe', '');
  expect(() => openDayAheadPrices({ ...settings, zone: 'PUN' }, options)).toThrow('bidding zone');
  expect(() => openDayAheadPrices({ ...settings, tokenFile: 'absent' }, options)).toThrow('ENOENT');
});

it('gives the oracle no synthetic price while the reply is pending', async () => {
  const { settings, options } = await setUp('entsoe', a44(1));
  const config = { oracle: 0, feeds: FeedsConfig.parse({ dayAhead: settings }) };
  const source = await openObservations({ ...options, config, genesis: createTestGenesis() });
  const price = () => source!.wholesaleMicroEurPerKwhAt(DAY + HOUR_MS);
  expect(price()).toBeNull();
  await expect.poll(price, { timeout: 20_000 }).toBe(88_500);
});

it.each([{ unit: 'No Unit' }, { unit: undefined }])('reads a reply with %j as EUR/MWh', async (unit) => {
  const { priceAt } = await setUp('energy-charts', charts([80, 80, 80, 80], unit));
  expect(await priceAt(0)).toBe(80_000);
});

it('warns of a deprecated endpoint, and uses its prices', async () => {
  const { priceAt, feed } = await setUp('energy-charts', charts(halfDays(80, 90), { deprecated: true }));
  expect(await priceAt(0)).toBe(80_000);
  expect(feed.problems()).toMatchObject([{ code: 'PRICE_FEED_DEPRECATED' }]);
});

describe('with the limits of a real node', () => {
  /** ENTSO-E at 88.5 EUR/MWh, then Energy-Charts at 80. */
  async function twoServices(settings: object = {}) {
    const first = await setUp('entsoe', a44(1));
    const second = await setUp('energy-charts', charts(halfDays(80, 90)));
    const { zone: _, ...fallback } = second.settings;
    const { dayAhead } = FeedsConfig.parse({ dayAhead: { ...first.settings, fallback, ...settings } });
    const feed = openDayAheadPrices(dayAhead!, { ...first.options, limits: undefined });
    const price = async () => {
      feed.at(DAY, HOUR_MS);
      await feed.settled();
      return feed.at(DAY, HOUR_MS);
    };
    return { first, second, feed, price };
  }

  it.each([
    [{ fallback: undefined }, 90, 88_500],
    [{}, 119, 88_500],
    [{}, 121, 80_000],
    [{ timeoutSeconds: 200 }, 190, 88_500],
    [{ timeoutSeconds: 20 }, 21, 80_000],
  ])('and %j, a reply after %i s leads to %i', async (settings, seconds, expected) => {
    const { first, price } = await twoServices(settings);
    let answer = () => {};
    first.mock.delay = new Promise((resolve) => {
      answer = resolve;
    });
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const pending = price();
    await once(first.server, 'request');
    vi.advanceTimersByTime(seconds * 1000);
    vi.useRealTimers();
    answer();
    expect(await pending).toBe(expected);
    expect(first.mock.urls).toHaveLength(1);
  });

  it('does not query the fallback while the first service works', async () => {
    const { second, price } = await twoServices();
    expect([await price(), second.mock.urls]).toEqual([88_500, []]);
  });

  it.each([
    [{ status: 503 }, [{ code: 'PRICE_FEED_FALLBACK', message: expect.stringContaining('HTTP status 503') }]],
    [{ body: a44(2) }, [{ code: 'PRICE_FEED_FALLBACK' }]],
  ])('falls back after %j, says so, and returns later', async (fault, notices) => {
    const { first, feed, price } = await twoServices();
    Object.assign(first.mock, fault);
    expect([await price(), feed.problems()]).toMatchObject([80_000, notices]);
    Object.assign(first.mock, { status: 200, body: a44(1), nowMs: DAY + 5 * MINUTE_MS });
    expect([await price(), feed.problems()]).toEqual([88_500, []]);
  });

  it.each([
    ['replaces', halfDays(80, 90), 80_000, ['PRICE_FEED_FALLBACK']],
    ['confirms', halfDays(88.5, 88.5), 88_500, []],
    ['lacks', [], 88_500, ['PRICE_FEED_FLAT']],
  ])('asks the fallback, which %s a flat day', async (_, prices, expected, codes) => {
    const { first, second, feed, price } = await twoServices();
    first.mock.body = a44(1, '');
    second.mock.body = charts(prices);
    expect([await price(), feed.problems().map(({ code }) => code)]).toEqual([expected, codes]);
  });

  it('names the cause of a failed connection', async () => {
    const { first, second, feed, price } = await twoServices();
    first.server.close();
    second.mock.status = 404;
    await price();
    expect(feed.problems()[0].message).toContain('fetch failed: connect ECONNREFUSED');
  });

  it('reports both failures', async () => {
    const { first, second, feed, price } = await twoServices();
    first.mock.status = 401;
    second.mock.status = 404;
    expect(await price()).toBeNull();
    expect(feed.problems()).toMatchObject([
      { code: 'PRICE_FEED_MISSING', message: expect.stringMatching(/401; fallback: HTTP status 404/) },
    ]);
  });
});

describe('a home that is no oracle', () => {
  const base = createTestGenesis();
  const genesis = { ...base, params: { ...base.params, calendarStartMs: DAY, stepNominalMs: HOUR_MS } };
  const household = NodeConfig.shape.household.parse({ seed: '1' });
  const configure = (feeds: object) => ({
    genesis,
    config: { oracle: null, household, feeds: FeedsConfig.parse(feeds) },
  });

  it("fetches tomorrow's prices at 13:00 Central European time", async () => {
    const { mock, settings, options } = await setUp('energy-charts', days(1));
    const source = await openObservations({ ...options, ...configure({ dayAhead: settings }) });
    const priceAt = (hour: number, nowHour: number) =>
      source!.publishedPrices!(DAY + hour * HOUR_MS, DAY + nowHour * HOUR_MS);

    await expect.poll(() => priceAt(20, 11)).toBe(71_500);
    mock.body = days(2);
    await expect.poll(() => priceAt(30, 12)).toBe(111_500);

    expect(priceAt(30, 11)).toBeNull();
    expect(mock.urls).toHaveLength(2);
    expect(source!.priceProblems!()).toEqual([]);
  });

  it('warns when its service fails', async () => {
    const { mock, settings, options } = await setUp('energy-charts', '');
    mock.status = 403;
    const source = await openObservations({ ...options, ...configure({ dayAhead: settings }) });

    expect(source!.publishedPrices!(DAY, DAY)).toBeNull();
    await expect.poll(() => source!.priceProblems!()).toMatchObject([{ code: 'PRICE_FEED_LATE' }]);
  });

  it('starts with a warning when its price file is missing', async () => {
    const { options } = await setUp('energy-charts', '');
    const source = await openObservations({
      ...options,
      ...configure({ prices: join(options.dataDir, 'none.csv') }),
    });

    expect(source!.priceProblems!()).toMatchObject([{ code: 'PRICE_FILE_UNREADABLE' }]);
  });
});
