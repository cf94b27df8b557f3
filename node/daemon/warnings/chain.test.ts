import { describe, expect, it } from 'vitest';
import {
  createTestGenesis,
  createTestMarket,
  meterSigner,
  observation,
  reading,
} from '../../chain/market/testing/helpers.ts';
import { FeedsConfig } from '../../inputs/config/feeds-config.ts';
import { type ReadingFacts, readingWarnings } from '../roles/metering/reading-warnings.ts';
import { createTransitionLog } from './monitor.ts';
import { priceWarnings } from './prices.ts';

const warning = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

describe('reading warnings', () => {
  function member() {
    const genesis = createTestGenesis({ members: 2, miners: 1 });
    const market = createTestMarket(genesis);
    let step = 0;
    /** Settles the next step with this import register, or without a reading. */
    return (importRegisterWh: number | null, facts: Partial<ReadingFacts> = {}) => {
      const own = importRegisterWh === null ? [] : [reading(step, 0, importRegisterWh)];
      const submitted = importRegisterWh === null ? null : { step, importRegisterWh, exportRegisterWh: 0 };
      market.block(market.startMs(step + 1), [reading(step, 1, 0), ...own]);
      market.block(market.startMs(++step + 1));
      const meterKey = meterSigner(0).publicKey;
      return readingWarnings({
        genesis,
        state: market.state(),
        account: 0,
        meterKey,
        submitted,
        meter: null,
        ...facts,
      });
    };
  }

  it.each([
    [12_001, 'READING_IMPLAUSIBLE'],
    [5999, 'READING_BACKWARDS'],
  ])('reports the rule that rejects %i Wh after 6000 Wh, and clears', (registerWh, rule) => {
    const settle = member();
    expect(settle(6000)).toEqual([]);
    expect(settle(registerWh)).toMatchObject([
      warning('READING_REFUSED', rule),
      warning('READING_SUBSTITUTED', 'step 1 '),
    ]);
    expect(settle(7000)).toEqual([]);
  });

  it('reports the cause of a missing reading', () => {
    const settle = member();
    const meter = { id: 'main', latestMs: null, problem: undefined };
    const causeOf = (facts: Partial<ReadingFacts>) => settle(null, facts)[0]?.message;
    expect(causeOf({ meter })).toContain('main has sent no usable reading yet');
    expect(causeOf({ meter: { ...meter, latestMs: 0 } })).toMatch(/steps 0 to 1 .* since 1970/);
    expect(causeOf({ meter: { ...meter, problem: { message: 'malformed', remedy: '' } } })).toContain(
      'malformed',
    );
    expect(causeOf({ meterKey: meterSigner(1).publicKey })).toContain('not the registered one');
    expect(causeOf({})).toContain('reading window');
  });
});

describe('price warnings', () => {
  const config = { oracle: 0, feeds: FeedsConfig.parse({ prices: 'prices.csv' }) };

  it.each([1, 2])('warns before the first step that %i oracles cannot set a price', (oracles) => {
    const [found] = priceWarnings(config, createTestGenesis({ oracles }), null);
    expect(found?.message).toMatch(/115 EUR\/MWh.*3 oracles.*feeds\.prices has no effect/);
  });

  it('follows a gap in the reports from stale to default, and clears', () => {
    const genesis = createTestGenesis({ params: { observationMaxAgeSteps: 1 } });
    const market = createTestMarket(genesis);
    const current = () => priceWarnings(config, genesis, market.state());
    expect(current()).toEqual([]);
    const seen = [3, 2, 0, 3].map((length, step) => {
      market.accept(
        market.startMs(step) - 1,
        Array.from({ length }, (_, oracle) => observation(step, oracle, 80_500)),
      );
      market.accept(market.startMs(step), []);
      return current();
    });
    expect(seen).toMatchObject([
      [],
      [warning('PRICE_STALE', 'step 0, 80.5 EUR/MWh')],
      [warning('PRICE_DEFAULT', '115 EUR/MWh')],
      [],
    ]);
  });
});

it('logs a persistent warning once, and again when it clears', () => {
  const lines: unknown[] = [];
  const write = (_fields: unknown, message?: unknown) => void lines.push(message);
  const log = createTransitionLog({ info: write, warn: write });
  for (const messages of [['step 1'], ['step 2'], [], [], ['step 5']]) {
    log({ warnings: messages.map((message) => ({ code: 'PRICE_STALE', message, remedy: '' })), notices: [] });
  }
  expect(lines).toEqual(['step 1', 'warning cleared', 'step 5']);
});
