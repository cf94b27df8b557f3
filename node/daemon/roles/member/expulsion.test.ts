import { expect, it } from 'vitest';
import {
  createTestGenesis,
  createTestMarket,
  decree,
  reading,
} from '../../../chain/market/testing/helpers.ts';
import { readingWarnings } from '../metering/reading-warnings.ts';
import { trackExpulsion } from './expulsion.ts';

it.each([
  [5, ['READING_REFUSED', 'READING_SUBSTITUTED']],
  [6, ['MEMBER_EXPELLED']],
])('an expelled member sends exactly the readings that protocol %i settles', (version, codes) => {
  const genesis = createTestGenesis({ version, members: 2, miners: 1 });
  const market = createTestMarket(genesis);
  const tracker = trackExpulsion(() => market.state(), 1);
  const evidence = new Uint8Array(32).fill(1);
  market.block(market.startMs(0), [decree('expel', { step: 1, sequence: 0 }, { member: 1, evidence })]);
  const sent: number[] = [];
  const metered: number[] = [];
  for (let step = 0; step < 10; step++) {
    const opening = market.block(market.startMs(step + 1));
    if (tracker.acceptsReading(step)) sent.push(step);
    const next = market.block(market.startMs(step + 1) + 1, [reading(step, 0, 0), reading(step, 1, step)]);
    const lines = [...opening.receipts.settlements, ...next.receipts.settlements];
    metered.push(
      ...lines.filter(({ member, flags }) => member === 1 && flags === 0).map((line) => line.step),
    );
  }
  expect(sent).toContain(0);
  expect(sent).toEqual(metered);
  const facts = { genesis, state: market.state(), account: 1, meterKey: null, submitted: null, meter: null };
  expect(readingWarnings(facts).map(({ code }) => code)).toEqual(codes);
});
