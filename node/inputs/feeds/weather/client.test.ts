import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { HOUR_MS, MINUTE_MS } from '../../../platform/util/time.ts';
import { createFolderCache, createMemoryCache, type ResponseCache } from './cache.ts';
import { createWeatherClient } from './client.ts';
import { RETRY_LIMITS, requestWithRetry, retryAfterMs, startBackOff } from './retry.ts';
import { createTestService, hourlyAnswer, NO_BACKOFF, type TestAnswer } from './testing/service.ts';

const START_MS = Date.UTC(2024, 5, 1);
const NOW_MS = START_MS + 9 * 3_600_000 + 123;
const PLACE = { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 };
const GOOD = hourlyAnswer(START_MS, { temperature_2m: [20, 21, 22] });
const AWAY = new TypeError('fetch failed');

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-weather-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function start(
  answers: readonly TestAnswer[],
  cache: ResponseCache = createMemoryCache(),
  signal?: AbortSignal,
) {
  const service = createTestService(answers, NOW_MS);
  const base = { place: PLACE, ports: service.ports, cache, limits: NO_BACKOFF };
  const client = createWeatherClient(signal === undefined ? base : { ...base, signal });
  return { ...service, client };
}

it('ends a back-off on time although the clock is set back meanwhile', () => {
  const clock = { wallMs: NOW_MS, monoMs: 0 };
  const mono = vi.spyOn(performance, 'now').mockImplementation(() => clock.monoMs);
  onTestFinished(() => mono.mockRestore());
  const isOver = startBackOff({ nowMs: () => clock.wallMs }, 300_000);

  Object.assign(clock, { wallMs: NOW_MS - 1, monoMs: 299_999 });
  expect(isOver()).toBe(false);
  clock.monoMs++;
  expect(isOver()).toBe(true);
});

describe('createWeatherClient', () => {
  it('sends no request before the first call', () => {
    expect(start([GOOD]).asked).toEqual([]);
  });

  it("returns the service's response, and caches it for an hour", async () => {
    const { client, asked, advance } = start([GOOD]);
    const first = await client.forecast();
    expect(first).toMatchObject({ source: 'service', askedAtMs: NOW_MS, problem: null });
    expect(first.weather[1]!.temperatureCentiC).toBe(2100);
    advance(HOUR_MS);
    expect((await client.forecast()).askedAtMs).toBe(NOW_MS);
    expect(asked).toHaveLength(1);
    advance(1);
    expect((await client.forecast()).askedAtMs).toBe(NOW_MS + HOUR_MS + 1);
    expect(asked).toHaveLength(2);
  });

  it('shares one request among concurrent callers', async () => {
    const { client, asked } = start([GOOD]);
    const reports = await Promise.all([client.forecast(), client.forecast(), client.forecast()]);
    expect(asked).toHaveLength(1);
    expect(reports.every(({ source }) => source === 'service')).toBe(true);
  });

  it('retries network and server errors, and waits as long as Retry-After says', async () => {
    const { client, asked, pauses } = start([AWAY, { status: 503 }, { status: 429, retryAfter: '7' }, GOOD]);
    expect((await client.forecast()).source).toBe('service');
    expect(asked).toHaveLength(4);
    expect(pauses).toEqual([7000]);
  });

  it('falls back to typical weather, flagged, when the service is unreachable', async () => {
    const { client, asked } = start([AWAY]);
    const report = await client.forecast();
    expect(report).toMatchObject({ source: 'climatology', askedAtMs: null });
    expect(report.problem!.code).toBe('WEATHER_UNREACHABLE');
    expect(asked).toHaveLength(RETRY_LIMITS.attempts);
    expect(report.weather).toEqual([]);
  });

  it('serves a stale response, flagged, for two days; then typical weather', async () => {
    const cache = createMemoryCache();
    await start([GOOD], cache).client.forecast();
    const later = start([AWAY], cache);
    later.advance(48 * HOUR_MS - 10 * MINUTE_MS);
    expect(await later.client.forecast()).toMatchObject({ source: 'stale', askedAtMs: NOW_MS });
    const tooLate = start([AWAY], cache);
    tooLate.advance(48 * HOUR_MS + 1);
    expect((await tooLate.client.forecast()).source).toBe('climatology');
  });

  it('backs off from a failing service for five minutes, or as long as it asks', async () => {
    const { client, asked, advance } = start([
      { status: 400, text: '{"error":true,"reason":"no such place"}' },
    ]);
    const report = await client.forecast();
    expect(report.problem).toMatchObject({
      code: 'WEATHER_REFUSED',
      message: expect.stringContaining('no such place'),
    });
    expect(asked).toHaveLength(1);
    advance(5 * MINUTE_MS - 1);
    await client.forecast();
    expect(asked).toHaveLength(1);
    advance(1);
    await client.forecast();
    expect(asked).toHaveLength(2);

    const busy = start([{ status: 429, retryAfter: '3600' }, GOOD]);
    expect((await busy.client.forecast()).source).toBe('climatology');
    expect([busy.asked.length, busy.pauses.length]).toEqual([1, 0]);
    busy.advance(HOUR_MS - 1);
    await busy.client.forecast();
    expect(busy.asked).toHaveLength(1);
    busy.advance(1);
    expect((await busy.client.forecast()).source).toBe('service');
  });

  it.each(['<html>', '{}', GOOD.slice(0, -20), 'x'.repeat(RETRY_LIMITS.maxBytes + 1)])(
    'does not cache a malformed response: %.12s',
    async (answer) => {
      const cache = createMemoryCache();
      const report = await start([answer], cache).client.forecast();
      expect(report.source).toBe('climatology');
      expect(report.problem!.code).toMatch(/^WEATHER_(ANSWER|UNREACHABLE)$/);
      const next = start([GOOD], cache);
      expect((await next.client.forecast()).askedAtMs).not.toBeNull();
      expect(next.asked).toHaveLength(1);
    },
  );

  it('treats a response from the future as stale after the clock was set back', async () => {
    const cache = createMemoryCache();
    const ahead = start([GOOD], cache);
    ahead.advance(10 * HOUR_MS);
    await ahead.client.forecast();
    const back = start([GOOD], cache);
    await back.client.forecast();
    expect(back.asked).toHaveLength(1);
  });

  it('queries the archive for past days, caches them for a month, and falls back to typical weather', async () => {
    const { client, asked, advance } = start([hourlyAnswer(Date.UTC(2023, 0, 1), { temperature_2m: [1] })]);
    expect((await client.archive('2023-01-01', '2023-01-02')).source).toBe('service');
    advance(29 * 24 * HOUR_MS);
    await client.archive('2023-01-01', '2023-01-02');
    expect(asked).toHaveLength(1);
    const offline = await start([AWAY]).client.archive('2023-01-01', '2023-01-02');
    expect(offline.source).toBe('climatology');
    expect(offline.weather).toEqual([]);
    await expect(client.archive('2023-01-02', '2023-01-01')).rejects.toMatchObject({
      code: 'WEATHER_PERIOD',
    });
    await expect(client.archive('2022-01-01', '2023-01-02')).rejects.toMatchObject({
      code: 'WEATHER_PERIOD',
    });
    await expect(client.archive('2023-02-30', '2023-03-01')).rejects.toMatchObject({ code: 'DATE_INVALID' });
  });

  it('stops requesting once aborted', async () => {
    const stop = new AbortController();
    const { client, asked } = start([AWAY], createMemoryCache(), stop.signal);
    stop.abort();
    expect((await client.forecast()).source).toBe('climatology');
    expect(asked).toEqual([]);
  });
});

describe('createFolderCache', () => {
  it('persists across restarts, and ignores corrupt or foreign files', async () => {
    const path = join(folder, 'weather');
    await start([GOOD], createFolderCache(path)).client.forecast();
    const restarted = start([AWAY], createFolderCache(path));
    expect((await restarted.client.forecast()).source).toBe('service');
    expect(restarted.asked).toEqual([]);
    const [file] = readdirSync(path);
    for (const damage of ['', '{"key":"x","savedAtMs":1,"text":"y"}', '{"savedAtMs":']) {
      writeFileSync(join(path, file!), damage);
      const again = start([GOOD], createFolderCache(path));
      await again.client.forecast();
      expect(again.asked).toHaveLength(1);
    }
  });

  it('works with an unwritable folder', async () => {
    const blocked = join(folder, 'file');
    writeFileSync(blocked, '');
    const warnings = [];
    const log = { warn: (_, message) => warnings.push(message) };
    const { client } = start([GOOD], createFolderCache(join(blocked, 'weather'), log));
    expect((await client.forecast()).source).toBe('service');
    expect(warnings).toEqual([expect.stringContaining('cannot cache')]);
  });
});

describe('pauses', () => {
  it('double up to the maximum', async () => {
    vi.useFakeTimers({ now: 0 });
    const random = vi.spyOn(Math, 'random').mockReturnValue(0.5);
    onTestFinished(() => {
      vi.useRealTimers();
      random.mockRestore();
    });
    const times: number[] = [];
    const fetch = () => {
      times.push(Date.now());
      return Promise.reject(AWAY);
    };
    const limits = { ...RETRY_LIMITS, firstPauseMs: 1000, longestPauseMs: 5000 };
    const done = requestWithRetry(
      'http://127.0.0.1/',
      { ...start([]).ports, fetch },
      limits,
      new AbortController().signal,
    );
    await vi.runAllTimersAsync();
    await done;
    expect(times).toEqual([0, 1500, 4500, 9500]);
  });

  it('follow Retry-After in seconds or as a date, and ignore invalid values', () => {
    expect(retryAfterMs('120', NOW_MS)).toBe(120_000);
    expect(retryAfterMs(new Date(START_MS + 10 * HOUR_MS).toUTCString(), START_MS)).toBe(10 * HOUR_MS);
    expect(retryAfterMs('Sat, 01 Jan 2000 00:00:00 GMT', NOW_MS)).toBe(0);
    expect(retryAfterMs(null, NOW_MS)).toBeNull();
    expect(retryAfterMs('soon', NOW_MS)).toBeNull();
  });
});
