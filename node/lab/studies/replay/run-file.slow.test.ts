import { describe, expect, it } from 'vitest';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { parseHours } from './run-file.ts';
import { handWrittenRun, type RunRows, runOf } from './testing/run.ts';

/** The error message for a file with one change. */
function problemOf(change: (run: RunRows) => unknown): string {
  const rows = handWrittenRun();
  change(rows);
  return problemOfText(JSON.stringify(rows));
}

function problemOfText(text: string): string {
  const result = parseHours(text);
  if (!(result instanceof WattmeshError)) return 'readable';
  expect(result.code).toBe('RUN_FILE_INVALID');
  expect(result.remedy).not.toBe('');
  return result.message;
}

/** Sets a field that the row's type does not allow. */
const set = (row: object, field: string, value: unknown) => Object.assign(row, { [field]: value });

describe('parseHours', () => {
  it('reads orders, trades and settlements in integers', () => {
    const { hours } = runOf(handWrittenRun());
    expect(hours).toHaveLength(2);
    expect(hours[0]).toMatchObject({ hour: 0, marketPriceMicroEurPerKwh: 100_001 });
    expect(hours[0]!.orders[1]).toEqual({
      member: 1,
      side: 'buy',
      energyWh: 300,
      limitMicroEurPerKwh: 105_001,
      after: { p2pHours: 1, gridBuyHours: 1, bonusBps: 10_200, penaltyBps: 10_000 },
    });
    expect(hours[0]!.publishedTrades).toEqual([
      { seller: 2, buyer: 0 },
      { seller: 2, buyer: 1 },
    ]);
    expect(hours[0]!.expectedTrades).toEqual(handWrittenRun().hours[0]!.expectedTrades);
    expect(hours[0]!.gridSettlements).toEqual([
      { member: 1, kind: 'GRID_BUY', energyMilliWh: 200_300, priceMicroEurPerKwh: 105_001 },
    ]);
    expect(hours[1]!.gridSettlements[0]!.kind).toBe('GRID_SELL');
  });

  it('accepts a byte order mark, unknown fields and negative prices', () => {
    expect(problemOfText(`\uFEFF${JSON.stringify(handWrittenRun())}`)).toBe('readable');
    expect(problemOf((run) => set(run.hours[0]!.orders[0]!, 'comment', 'new'))).toBe('readable');
    expect(problemOf((run) => set(run.hours[0]!, 'marketPriceMicroEurPerKwh', -5))).toBe('readable');
    expect(problemOf((run) => set(run.hours[0]!.orders[0]!, 'limitMicroEurPerKwh', -5))).toBe('readable');
  });

  it.each([
    ['', /^file: not JSON \(/],
    ['{"hours":[', /^file: not JSON \(/],
    ['[]', /^file: expected an object, found \[\]$/],
    ['null', /^file: expected an object, found null$/],
    ['{}', /^hours: expected a list, found nothing$/],
    ['{"hours":{}}', /^hours: expected a list, found \{\}$/],
    ['{"hours":[]}', /^hours: expected at least one hour$/],
    ['{"hours":[7]}', /^hours\[0\]: expected an object, found 7$/],
    ['{"hours":[{}]}', /^hours\[0\]\.hour: expected an integer from 0 to 4294967295, found nothing$/],
    ['{"hours":[{"hour":-1}]}', /^hours\[0\]\.hour: expected an integer from 0 .* found -1$/],
  ])('reports the location in %s', (text, message) => {
    expect(problemOfText(text)).toMatch(message);
  });

  it.each(['orders', 'publishedTrades', 'expectedTrades', 'gridSettlements'])('needs the list %s', (list) => {
    expect(problemOf((run) => set(run.hours[1]!, list, undefined))).toBe(
      `hour 1, ${list}: expected a list, found nothing`,
    );
    expect(problemOf((run) => set(run.hours[1]!, list, [5]))).toBe(
      `hour 1, ${list}[0]: expected an object, found 5`,
    );
  });

  it.each([
    ['member', -1],
    ['member', 0.5],
    ['member', '1'],
    ['energyWh', -1],
    ['energyWh', 1.5],
    ['energyWh', 2 ** 32],
    ['limitMicroEurPerKwh', 2 ** 31],
    ['limitMicroEurPerKwh', null],
    ['p2pHoursAfter', -1],
    ['gridBuyHoursAfter', true],
  ])('needs an integer in %s, not %s', (field, value) => {
    expect(problemOf((run) => set(run.hours[1]!.orders[2]!, field, value))).toContain(
      `hour 1, orders[2].${field}: expected an integer from `,
    );
  });

  it('needs an integer market price', () => {
    expect(problemOf((run) => set(run.hours[0]!, 'marketPriceMicroEurPerKwh', 1.5))).toMatch(
      /^hour 0, marketPriceMicroEurPerKwh: expected an integer .* found 1.5$/,
    );
  });

  it('accepts three sides, and no energy without one', () => {
    expect(problemOf((run) => set(run.hours[0]!.orders[0]!, 'side', 'hold'))).toBe(
      'hour 0, orders[0].side: expected one of buy, sell, none, found "hold"',
    );
    expect(problemOf((run) => set(run.hours[0]!.orders[3]!, 'energyWh', 1))).toBe(
      'hour 0, orders[3].energyWh: side "none" with 1 Wh',
    );
    expect(problemOf((run) => set(run.hours[0]!.orders[3]!, 'side', 'buy'))).toBe('readable');
  });

  it('reads factors of up to four decimals', () => {
    const withFactor = (bonus: unknown) => (run: RunRows) =>
      set(run.hours[0]!.orders[0]!, 'bonusAfter', bonus);
    expect(problemOf(withFactor(1.0201))).toBe('readable');
    expect(problemOf(withFactor(6.5535))).toBe('readable');
    expect(problemOf(withFactor(1.02011))).toBe(
      'hour 0, orders[0].bonusAfter: expected at most four decimals, found 1.02011',
    );
    expect(problemOf(withFactor(6.5536))).toContain('expected a number from 0 to 6.5535, found 6.5536');
    expect(problemOf(withFactor(-0.1))).toContain('found -0.1');
    expect(problemOf(withFactor('1.02'))).toContain('found "1.02"');
    expect(problemOf((run) => set(run.hours[0]!.orders[0]!, 'penaltyAfter', null))).toContain(
      'hour 0, orders[0].penaltyAfter: expected a number',
    );
  });

  it('needs every member once, and only members in trades and settlements', () => {
    expect(problemOf((run) => set(run.hours[0]!.orders[3]!, 'member', 1))).toBe(
      'hour 0, orders[3].member: member 1 appears twice',
    );
    expect(problemOf((run) => set(run.hours[1]!.gridSettlements[1]!, 'member', 0))).toBe(
      'hour 1, gridSettlements[1].member: member 0 appears twice',
    );
    expect(problemOf((run) => set(run.hours[1]!.gridSettlements[1]!, 'member', 9))).toBe(
      'hour 1, gridSettlements[1].member: member 9 is not in orders',
    );
    expect(problemOf((run) => set(run.hours[0]!.expectedTrades[1]!, 'seller', 9))).toBe(
      'hour 0, expectedTrades[1].seller: member 9 is not in orders',
    );
    expect(problemOf((run) => set(run.hours[0]!.publishedTrades[1]!, 'buyer', 9))).toBe(
      'hour 0, publishedTrades[1].buyer: member 9 is not in orders',
    );
    expect(problemOf((run) => set(run.hours[0]!.expectedTrades[1]!, 'buyer', 2))).toBe(
      'hour 0, expectedTrades[1].buyer: member 2 trades with itself',
    );
  });

  it('checks what was published and expected', () => {
    expect(problemOf((run) => set(run.hours[0]!.expectedTrades[0]!, 'energyWh', 0))).toContain(
      'hour 0, expectedTrades[0].energyWh: expected an integer from 1 ',
    );
    expect(problemOf((run) => set(run.hours[0]!.expectedTrades[0]!, 'priceMicroEurPerKwh', 1.5))).toContain(
      'hour 0, expectedTrades[0].priceMicroEurPerKwh',
    );
    expect(problemOf((run) => set(run.hours[0]!.publishedTrades[0]!, 'kWh', -1))).toContain(
      'hour 0, publishedTrades[0].kWh: expected a number from 0 ',
    );
    expect(problemOf((run) => set(run.hours[0]!.publishedTrades[0]!, 'priceEurPerMWh', null))).toContain(
      'hour 0, publishedTrades[0].priceEurPerMWh',
    );
    expect(problemOf((run) => set(run.hours[0]!.gridSettlements[0]!, 'type', 'P2P'))).toBe(
      'hour 0, gridSettlements[0].type: expected one of GRID_buy, GRID_sell, found "P2P"',
    );
    expect(problemOf((run) => set(run.hours[0]!.gridSettlements[0]!, 'kWh', '1'))).toContain(
      'hour 0, gridSettlements[0].kWh',
    );
    expect(problemOf((run) => set(run.hours[0]!.gridSettlements[0]!, 'priceEurPerMWh', 1e300))).toContain(
      'hour 0, gridSettlements[0].priceEurPerMWh',
    );
  });

  it('needs consecutive hours, also across midnight', () => {
    const hours = (first: number, second: number) => (run: RunRows) => {
      run.hours[0]!.hour = first;
      run.hours[1]!.hour = second;
    };
    expect(problemOf(hours(23, 0))).toBe('readable');
    expect(problemOf(hours(23, 24))).toBe('readable');
    expect(problemOf(hours(22, 0))).toBe('hours[1].hour: hour 0 does not follow hour 22');
    expect(problemOf(hours(5, 7))).toBe('hours[1].hour: hour 7 does not follow hour 5');
    expect(problemOf(hours(5, 5))).toBe('hours[1].hour: hour 5 does not follow hour 5');
    expect(problemOf(hours(5, 4))).toBe('hours[1].hour: hour 4 does not follow hour 5');
  });

  it('truncates values in error messages', () => {
    const message = problemOf((run) => set(run.hours[0]!.orders[0]!, 'side', 'x'.repeat(500)));
    expect(message.length).toBeLessThan(120);
  });
});
