import { describe, expect, it } from 'vitest';
import { createTestGenesis, TEST_PARAMS } from '../../../chain/market/testing/helpers.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { createClimate } from '../../../inputs/feeds/climate.ts';
import { createSyntheticYear } from '../../../inputs/feeds/synthetic-year.ts';
import { createMemoryCache } from '../../../inputs/feeds/weather/cache.ts';
import { createWeatherClient } from '../../../inputs/feeds/weather/client.ts';
import {
  createTestService,
  hourlyAnswer,
  NO_BACKOFF,
  type TestAnswer,
} from '../../../inputs/feeds/weather/testing/service.ts';
import { DAY_MS, HOUR_MS } from '../../../platform/util/time.ts';
import { createOracle, type ObservationSource } from './oracle.ts';
import { createWeatherObservations } from './weather.ts';

const genesis = createTestGenesis({ members: 2, miners: 2, oracles: 3 });
const { calendarStartMs, stepNominalMs } = TEST_PARAMS;
const FEEDS = { prices: null, pricesFromMs: null, seed: '7', weather: 'climate' };

/** A core whose clock is just before a step's delivery: that step and the next are open. */
const justBefore = (step: number) => ({ clockMs: () => deliveryStartMs(genesis, step) - 1 });

const values = (bodies: readonly TransactionBody[]) =>
  bodies.map((body) => {
    const { temperatureCentiC, wholesaleMicroEurPerKwh } = payloadOf(body, 'observation');
    return [body.step, temperatureCentiC, wholesaleMicroEurPerKwh];
  });

describe('createOracle', () => {
  it('reports the open steps once each, from the seeded climate and year, when nothing else is configured', () => {
    const observe = createOracle({ feeds: FEEDS }, genesis, 2);
    const climate = createClimate(7n);
    const year = createSyntheticYear(7n);
    const expected = (step: number) => {
      const atMs = calendarStartMs + step * stepNominalMs;
      return [step, climate.temperatureAt(atMs), year.at(atMs)];
    };
    const first = observe(justBefore(5));
    expect(values(first)).toEqual([expected(5), expected(6)]);
    expect(first.map((body) => [body.account, body.sequence])).toEqual([
      [2, 0],
      [2, 0],
    ]);
    expect(observe(justBefore(5))).toEqual([]);
    expect(values(observe(justBefore(6)))).toEqual([expected(7)]);
    expect(observe(justBefore(4))).toEqual([]);
  });

  it('reports again once the node has left a branch that it mined with a clock far ahead', () => {
    const observe = createOracle({ feeds: FEEDS }, genesis, 2);
    const steps = (step) => observe(justBefore(step)).map((body) => body.step);
    expect([steps(260), steps(36), steps(260)]).toEqual([
      [260, 261],
      [36, 37],
      [260, 261],
    ]);
  });

  it('accepts any source, retries unknown values, and reports nothing the chain would refuse', () => {
    const prices: (number | null)[] = [null, 10_000_000];
    const source = (price: () => number | null, centiC: number | null = 10_000): ObservationSource => ({
      temperatureCentiCAt: () => centiC,
      wholesaleMicroEurPerKwhAt: price,
    });
    const observe = createOracle(
      { feeds: FEEDS },
      genesis,
      0,
      source(() => prices[0]!),
    );
    expect(observe(justBefore(3))).toEqual([]);
    prices.shift();
    expect(values(observe(justBefore(3)))).toEqual([
      [3, 10_000, 10_000_000],
      [4, 10_000, 10_000_000],
    ]);
    for (const [price, centiC] of [
      [10_000_001, 0],
      [-10_000_001, 0],
      [0.5, 0],
      [Number.NaN, 0],
      [0, 10_001],
      [0, -10_001],
      [0, null],
    ] as const) {
      expect(
        createOracle(
          { feeds: FEEDS },
          genesis,
          0,
          source(() => price, centiC),
        )(justBefore(3)),
      ).toEqual([]);
    }
  });
});

describe('createWeatherObservations', () => {
  const usual: ObservationSource = { temperatureCentiCAt: () => 111, wholesaleMicroEurPerKwhAt: () => 222 };
  const START_MS = Date.UTC(2024, 5, 1);
  const NOW_MS = START_MS + 9 * HOUR_MS;

  function start(answers: readonly TestAnswer[]) {
    const service = createTestService(answers, NOW_MS);
    const client = createWeatherClient({
      place: { latitudeMicroDeg: 45_073_900, longitudeMicroDeg: 7_676_900 },
      ports: service.ports,
      limits: NO_BACKOFF,
      cache: createMemoryCache(),
    });
    const problems: string[] = [];
    const source = createWeatherObservations({
      client,
      usual,
      nowMs: service.ports.nowMs,
      onProblem: ({ problem }) => problems.push(problem!.code),
    });
    return { ...service, source, problems };
  }
  const hours = Array.from({ length: 72 }, (_, hour) => 10 + hour / 10);
  const forecast = hourlyAnswer(START_MS, { temperature_2m: hours });

  it('fetches on first use, reporting typical values until the service responds', async () => {
    const { source, asked } = start([forecast]);
    expect(asked).toEqual([]);
    expect(source.temperatureCentiCAt(NOW_MS)).toBe(111);
    await source.settled();
    expect(asked).toHaveLength(1);
    expect(asked[0]).toContain('/v1/forecast?');
    expect(source.temperatureCentiCAt(NOW_MS)).toBe(1090);
    expect(source.temperatureCentiCAt(NOW_MS + HOUR_MS / 2)).toBe(1095);
    expect(source.wholesaleMicroEurPerKwhAt(NOW_MS)).toBe(222);
    await source.settled();
    expect(asked).toHaveLength(1);
  });

  it('warns while the service fails, with the nested cause', async () => {
    const away = new TypeError('fetch failed', { cause: new Error('self-signed certificate') });
    const { source, advance } = start([away, away, away, away, forecast]);
    const problemsAfterAsking = async () => {
      source.temperatureCentiCAt(NOW_MS);
      await source.settled();
      return source.priceProblems();
    };

    expect(await problemsAfterAsking()).toMatchObject([
      {
        code: 'WEATHER_FEED_FAILED',
        message: expect.stringContaining('fetch failed: self-signed certificate'),
      },
    ]);
    advance(HOUR_MS);
    expect(await problemsAfterAsking()).toEqual([]);
  });

  it('fetches again when the forecast is stale', async () => {
    const { source, asked, advance } = start([
      forecast,
      hourlyAnswer(START_MS, { temperature_2m: hours.map(() => 5) }),
    ]);
    source.temperatureCentiCAt(NOW_MS);
    await source.settled();
    advance(HOUR_MS + 1);
    expect(source.temperatureCentiCAt(NOW_MS + HOUR_MS)).toBe(1100);
    await source.settled();
    expect(asked).toHaveLength(2);
    expect(source.temperatureCentiCAt(NOW_MS + HOUR_MS)).toBe(500);
  });

  it('queries the archive for past dates, and nothing for future dates', async () => {
    const { source, asked } = start([hourlyAnswer(Date.UTC(2023, 0, 10), { temperature_2m: [-3, -4] })]);
    source.temperatureCentiCAt(Date.UTC(2023, 0, 10, 1));
    await source.settled();
    expect(asked[0]).toContain('start_date=2023-01-10&end_date=2023-01-17');
    expect(source.temperatureCentiCAt(Date.UTC(2023, 0, 10, 1))).toBe(-400);
    expect(source.temperatureCentiCAt(NOW_MS + 2 * DAY_MS)).toBe(111);
    await source.settled();
    expect(asked).toHaveLength(1);
    expect(source.temperatureCentiCAt(NOW_MS + 2 * DAY_MS - 1)).toBe(111);
    await source.settled();
    expect(asked).toHaveLength(2);
  });

  it('reports typical values without a network, and logs why', async () => {
    const { source, problems } = start([new TypeError('fetch failed')]);
    source.temperatureCentiCAt(NOW_MS);
    await source.settled();
    expect(problems).toEqual(['WEATHER_UNREACHABLE']);
    expect(source.temperatureCentiCAt(NOW_MS)).toBe(111);
    const observe = createOracle({ feeds: FEEDS }, genesis, 0, source);
    expect(values(observe(justBefore(3)))).toEqual([
      [3, 111, 222],
      [4, 111, 222],
    ]);
  });

  it('skips hours for which the service has no value', async () => {
    const { source } = start([hourlyAnswer(START_MS + 8 * HOUR_MS, { temperature_2m: [1, null, 3] })]);
    source.temperatureCentiCAt(NOW_MS);
    await source.settled();
    expect(source.temperatureCentiCAt(NOW_MS)).toBe(111);
    expect(source.temperatureCentiCAt(NOW_MS - HOUR_MS / 2)).toBe(100);
    expect(source.temperatureCentiCAt(NOW_MS + HOUR_MS)).toBe(300);
  });
});
