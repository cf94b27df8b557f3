import { describe, expect, it } from 'vitest';
import { isValidTariff, stepPrices } from '../../chain/market/tariff.ts';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import { offsetMsOf } from '../../chain/protocol/locale.ts';
import { Tariff } from '../../chain/protocol/types.ts';
import { createRng } from '../../platform/util/rng.ts';
import { unalignedBands } from './alignment.ts';
import { buildCalendar } from './calendar.ts';
import { toChainTariff } from './convert.ts';
import { dateOfDay } from './holidays.ts';
import { localRow, localRowSchema, localTermsOf } from './local-row.ts';
import { firstStepOfDate, stepsOfMonth } from './periods.ts';
import { currencyProblemOf, type TariffSpec, tariffSchema } from './schema.ts';

const startMs = Date.UTC(2027, 0);
const genesis = createTestGenesis({ params: { calendarStartMs: startMs, stepNominalMs: 900_000 } });
const convert = (spec: TariffSpec, timeZone = 'Europe/Rome') =>
  toChainTariff(tariffSchema.parse(spec), { timeZone, currency: 'EUR', startMs });

/** Purchase and feed-in price per kWh. */
function pricesAt(tariff: Tariff, time: string, eurPerMwh = 100): number[] {
  expect(isValidTariff(tariff)).toBe(true);
  const at = { step: (Date.parse(time) - startMs) / 900_000, wholesaleMicroEurPerKwh: eurPerMwh * 1000 };
  const prices = stepPrices(genesis, { tariff, aggregatorFeeBps: 500 }, at);
  return [prices.buyMicroEurPerKwh / 1e6, prices.sellMicroEurPerKwh / 1e6];
}

const italian = convert({
  bands: [
    { days: 'mon-fri', from: '08:00', until: '19:00', buyPerKwh: 1 },
    { days: 'Mon-Sat', from: '7:00', until: '23:00', buyPerKwh: 2 },
  ],
  buyPerKwh: 3,
  holidays: ['IT'],
});

describe('prices', () => {
  it.each([
    ['2027-03-26T06:45+01:00', 3],
    ['2027-03-26T07:00+01:00', 2],
    ['2027-03-26T08:00+01:00', 1],
    ['2027-03-26T19:00+01:00', 2],
    ['2027-03-27T12:00+01:00', 2],
    ['2027-03-28T12:00+02:00', 3],
    ['2027-03-29T12:00+02:00', 3],
    ['2027-03-30T08:00+02:00', 1],
    ['2036-06-02T12:00+02:00', 3],
  ])('%s lies in the Italian band F%i', (time, band) => expect(pricesAt(italian, time)[0]).toBe(band));

  it('follows a night rate across midnight and a clock change in Dublin', () => {
    const tariff = convert(
      { buyPerKwh: 0.4, bands: [{ from: '23:00', until: '08:00', buyPerKwh: 0.2 }] },
      'Europe/Dublin',
    );
    const times = ['30T21:45', '30T22:00', '31T07:45', '31T08:00', '31T22:45', '31T23:00'];
    expect(times.map((time) => pricesAt(tariff, `2027-10-${time}Z`)[0])).toEqual([
      0.4, 0.2, 0.2, 0.4, 0.4, 0.2,
    ]);
  });

  it('begins a holiday at local midnight', () => {
    const spec = { buyPerKwh: 2, bands: [{ days: 'sun', buyPerKwh: 1 }], holidays: ['01-26'] };
    const tariff = convert(spec, 'Australia/Adelaide');
    const times = ['25T23:45', '26T00:00', '26T23:45', '27T00:00'];
    expect(times.map((time) => pricesAt(tariff, `2027-01-${time}+10:30`)[0])).toEqual([2, 1, 1, 2]);
  });

  it.each([
    [100, [0.216, 0.09]],
    [-100, [-0.048, -0.11]],
    [-500, [-0.576, -0.51]],
  ])('indexes to %i EUR/MWh', (wholesale, expected) => {
    const index = { buyFactor: 1.1, feedInFactor: 1, feedInFeePerKwh: 0.01 };
    const tariff = convert({ buyPerKwh: 0.02, networkPerKwh: 0.05, vatPercent: 20, wholesale: index });
    expect(pricesAt(tariff, '2027-01-01', wholesale)).toEqual(expected);
  });

  it('rounds the purchase price up and the feed-in price down', () => {
    const tariff = convert({ wholesale: { buyFactor: 0.3333, feedInFactor: 0.3333 } });
    expect(pricesAt(tariff, '2027-01-01', 1)).toEqual([0.000334, 0.000333]);
    expect(pricesAt(tariff, '2027-01-01', -1)).toEqual([-0.000333, -0.000334]);
  });

  it('converts wholesale prices to another currency', () => {
    const spec = { feedInPerKwh: 0.5, wholesale: { exchangeRate: 11.2 } };
    expect(pricesAt(convert(spec), '2027-01-01')).toEqual([1.12, 0.5]);
    expect(pricesAt(convert(spec), '2027-01-01', 4000)).toEqual([10, 0.5]);
    expect(currencyProblemOf(spec, 'SEK')).toBeNull();
    expect(currencyProblemOf({ wholesale: {} }, 'SEK')?.message).toContain('SEK per EUR');
  });
});

it.each([
  [{}, 'no purchase price'],
  [{ buyPerKwh: 3000 }, '1000 per kWh'],
  [{ buyPerKwh: 0.3, vatPercent: 0.22 }, 'not as 0.22'],
  [{ buyPerKwh: 0.3, feedInPerKwh: 0.4 }, 'at most 0.3'],
  [{ buyPerKwh: 0.3, holidays: ['02-30'] }, 'a day such as'],
  [{ bands: [{ days: 'mon-fri', buyPerKwh: 1 }] }, 'no band covers sat 00:00'],
  [{ bands: [{ days: 'mo-fr', buyPerKwh: 1 }] }, 'days such as'],
  [{ bands: [{ from: '25:00', buyPerKwh: 1 }] }, 'a time such as'],
  [{ bands: [{ buyPerKwh: 1 }, { days: 'sun', buyPerKwh: 2 }] }, 'earlier bands cover'],
])('refuses %j', (spec, message) => {
  expect(tariffSchema.safeParse(spec).error?.issues).toMatchObject([
    { message: expect.stringContaining(message) },
  ]);
});

describe('the calendar', () => {
  it.each(['Europe/Dublin', 'America/St_Johns', 'Australia/Lord_Howe', 'Africa/Casablanca', 'Etc/GMT+8'])(
    'agrees with Intl in %s',
    (timeZone) => {
      const calendar = buildCalendar(timeZone, startMs, []);
      const clock = new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'short' });
      const rng = createRng(1n);
      const random = Array.from({ length: 200 }, () => startMs + rng.below(96_000) * 3_600_000);
      for (const utcMs of [...random, ...calendar.offsets.flatMap(({ fromMs }) => [fromMs - 1, fromMs])]) {
        expect(new Date(utcMs + offsetMsOf(calendar, utcMs)).toISOString().slice(11, 16)).toBe(
          clock.format(utcMs),
        );
      }
    },
  );

  it('expands holiday rules', () => {
    const rules = [
      'easter-2',
      '05-first-mon',
      '05-last-mon',
      '11-fourth-thu',
      '02-29',
      '2027-12-27',
      '2028-01-03',
    ];
    const dates = buildCalendar('UTC', startMs, rules).holidays.map(dateOfDay);
    expect(dates.filter((date) => date.startsWith('2027'))).toEqual([
      '2027-03-26',
      '2027-05-03',
      '2027-05-31',
      '2027-11-25',
      '2027-12-27',
    ]);
  });

  const datesOf = (rules: string[], year: string) =>
    buildCalendar('UTC', startMs, rules)
      .holidays.map(dateOfDay)
      .flatMap((date) => (date.startsWith(year) ? date.slice(5) : []))
      .join(' ');

  it("takes a region's public holidays from its code", () => {
    // Bavaria's holiday law, with Easter on 28 March 2027; 15 August holds only in some municipalities.
    expect(datesOf(['de-by', '12-24'], '2027')).toBe(
      '01-01 01-06 03-26 03-29 05-01 05-06 05-17 05-27 10-03 11-01 12-24 12-25 12-26',
    );
  });

  it('refuses an unknown region and lists the known ones', () => {
    expect(() => buildCalendar('UTC', startMs, ['GB-EN'])).toThrow(
      expect.objectContaining({ code: 'CONFIG_INVALID', remedy: expect.stringContaining('GB-ENG') }),
    );
  });

  it('keeps the built-in days for IT, which existing genesis blocks contain', () => {
    expect(datesOf(['IT'], '2027')).toBe(
      '01-01 01-06 03-28 03-29 04-25 05-01 06-02 08-15 11-01 12-08 12-25 12-26',
    );
  });

  it('survives SSZ and the RPC', () => {
    expect(Tariff.deserialize(Tariff.serialize(italian))).toEqual(italian);
    expect(localTermsOf(localRowSchema().parse(localRow(italian.local!)))).toEqual(italian.local);
  });

  it.each([
    { offsets: [] },
    { offsets: [{ fromMs: 0, offsetMinutes: -1441 }] },
    { offsets: [0, 60].map((offsetMinutes) => ({ fromMs: 5, offsetMinutes })) },
    { holidays: [7, 7] },
    { untilDay: 2_932_897 },
    { timeZone: Uint8Array.of(65, 10) },
  ])('is invalid on the chain with %j', (change) => {
    const local = { ...italian.local!, calendar: { ...italian.local!.calendar, ...change } };
    expect(isValidTariff({ ...italian, local })).toBe(false);
  });

  it('maps local months and dates to steps', () => {
    const month = (name: string) => stepsOfMonth(genesis, name, 'Europe/Dublin');
    expect(month('2027-03')).toMatchObject({ fromStep: 59 * 96, untilStep: 90 * 96 - 4 });
    expect(month('2027-12').untilStep).toBe(365 * 96);
    expect(month('2026-11')).toMatchObject({ fromStep: 0, untilStep: 0 });
    expect(() => month('2027-13')).toThrow('not a month');
    expect(firstStepOfDate(genesis, '2027-01-02', 'Asia/Kolkata')).toBe(96 - 22);
  });
});

it.each([
  [{ from: '02:30', until: '06:00', buyPerKwh: 0.1 }, 60, /changes at 02:30, within a step of 60 minutes/],
  [{ from: '22:15', until: '06:45', days: 'sun', buyPerKwh: 0.1 }, 30, /at 06:45, 22:15,/],
  [{ from: '02:30', until: '06:00', buyPerKwh: 0.1 }, 30, /^aligned$/],
  [{ from: '02:30', until: '06:00', buyPerKwh: 0.3 }, 60, /^aligned$/],
])('checks the band %j against steps of %i minutes', (band, minutes, expected) => {
  const { bands } = convert({ bands: [band], buyPerKwh: 0.3 });
  expect(unalignedBands(bands, minutes * 60_000)?.message ?? 'aligned').toMatch(expected);
});
