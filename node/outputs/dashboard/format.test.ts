import { describe, expect, it } from 'vitest';
import { moneyText } from '../reports/format.ts';
import {
  calendar,
  cents,
  duration,
  energy,
  euros,
  factor,
  fieldName,
  fieldValue,
  inWords,
  kilowattHours,
  money,
  power,
  price,
  share,
  temperature,
  toSentence,
} from './format.ts';

describe('formatted numbers', () => {
  it('change the unit at one thousand', () => {
    expect([energy(999), energy(1000), energy(-1500)]).toEqual(['999 Wh', '1.00 kWh', '-1.50 kWh']);
    expect([power(999), power(1000)]).toEqual(['999 W', '1.00 kW']);
    expect([duration(999), duration(1000), duration(60_000)]).toEqual(['999 ms', '1.0 s', '1.0 min']);
  });

  it('show more digits below a cent, and a dash for a missing value', () => {
    expect([money('1234567890'), money('9999999'), money('10000000'), money('0')]).toEqual([
      '1.23 €',
      '0.0100 €',
      '0.01 €',
      '0.00 €',
    ]);
    expect([price(106_900), price(null), share(2150), share(null)]).toEqual([
      '10.69 ct/kWh',
      '–',
      '21.5 %',
      '–',
    ]);
    expect([factor(10_500), temperature(-50), temperature(null)]).toEqual(['×1.05', '-0.5 °C', '–']);
  });

  it('have no unit in columns, and no sign when rounded to zero', () => {
    expect([kilowattHours(1046), cents(106_900), euros(-20_000), euros(-5_441_000)]).toEqual([
      '1.046',
      '10.69',
      '0.0000',
      '-0.0054',
    ]);
  });

  it('come with readable labels for protocol names', () => {
    expect([inWords('yearBuilt'), inWords('TRADED_WITH_MEMBER'), inWords('P2P')]).toEqual([
      'year built',
      'traded with member',
      'p2p',
    ]);
  });

  it('take the unit of a protocol field from the end of its name', () => {
    const fields = { feeNanoEur: '2137500', limitMicroEurPerKwh: 106_900, energyWh: 1500, bonusBps: 10_500 };
    expect(Object.entries(fields).map(([name, value]) => [fieldName(name), fieldValue(name, value)])).toEqual(
      [
        ['fee', '0.0021 €'],
        ['limit', '10.69 ct/kWh'],
        ['energy', '1.50 kWh'],
        ['bonus', '105.0 %'],
      ],
    );
    expect([fieldName('fromStep'), fieldValue('fromStep', 1200), fieldValue('root', 'ab12')]).toEqual([
      'from step',
      '1,200',
      'ab12',
    ]);
  });

  it("show calendar time in the community's time zone", () => {
    expect(calendar(Date.UTC(2025, 7, 15, 7, 0))).toBe('Fri 15 Aug, 09:00');
    expect(calendar(Date.UTC(2025, 0, 15, 7, 0))).toBe('Wed 15 Jan, 08:00');
  });
});

it.each([
  [-2_403_250_000, '-2.4033'],
  [-2_403_249_999, '-2.4032'],
  [1_000_050_000, '1.0001'],
])('rounds %i nanoEUR to %s, as the command line does', (nanoEur, shown) => {
  expect([euros(nanoEur), moneyText(String(nanoEur))]).toEqual([shown, shown]);
});

it.each([
  ['the step is closed', 'The step is closed.'],
  ['n01 is down', 'n01 is down.'],
  ['lab_act was refused', 'lab_act was refused.'],
  ['It may be restarting.', 'It may be restarting.'],
  ['', ''],
])('makes a sentence of "%s"', (text, sentence) => {
  expect(toSentence(text)).toBe(sentence);
});
