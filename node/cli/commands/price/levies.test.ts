/** A price includes or names its levy. */
import { beforeEach, expect, it } from 'vitest';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

const makePoint = (step, priceMicroEurPerKwh) => ({
  step,
  calendarMs: step * 900_000,
  priceMicroEurPerKwh,
  confidenceBps: 8920,
});
const rates = (importLevyMicroEurPerKwh) => ({ importLevyMicroEurPerKwh });

const RULE =
  'The import levy is paid on metered import that is not shared, even if it was bought from a neighbour, and on all of an estimate or a late reading.';

const points = [makePoint(3, 196_900), makePoint(4, 214_300), makePoint(5, 200_000)];
const ANSWERS = {
  price_getCurrent: { member: null, now: points[0], settled: makePoint(1, 90_000) },
  price_getForecast: { member: null, points, cheapest: [points[0], points[2]] },
  regulator_listIncentives: {
    items: [
      { step: 3, expected: rates(70_000) },
      { step: 4, expected: rates(0) },
    ],
  },
  community_getOverview: { day: [{ step: 0 }, { step: 1, rates: rates(20_000) }] },
};

it('names the levy of the current and the last settled step', async () => {
  const { lines } = await ask('price now', ANSWERS);

  expect(lines[0]).toBe(
    'price 0.1969 CHF/kWh for the community, plus a levy of 0.0700 on import that is not shared',
  );
  expect(lines.at(-2)).toBe(
    'last settled step 1: 0.0900 CHF/kWh, plus a levy of 0.0200 on import that is not shared',
  );
  expect(lines.at(-1)).toBe(RULE);
  expect(JSON.parse((await ask('price now --json', ANSWERS)).out)).toMatchObject({
    now: points[0],
    importLevyMicroEurPerKwh: 70_000,
  });
});

it('ranks steps, and finds the highest price, with their levies', async () => {
  const { lines } = await ask('price cheapest', ANSWERS);

  expect(lines[0]).toMatch(/the highest price is 0\.2669 CHF\/kWh$/);
  expect(lines.slice(2, 4)).toEqual([
    '5 1970-01-01 02:15:00+01:00 0.2000 0.0000 89.2 %',
    '4 1970-01-01 02:00:00+01:00 0.2143 0.0000 89.2 %',
  ]);
  expect(lines.at(-1)).toBe(RULE);
  expect(JSON.parse((await ask('price cheapest --json', ANSWERS)).out)).toMatchObject({
    cheapest: [points[0], points[2]],
    importLevies: [{ step: 3, levyMicroEurPerKwh: 70_000 }],
  });
});

it('lists the levy beside each settled price', async () => {
  const inputs = {
    wholesaleMicroEurPerKwh: 80_000,
    temperatureCentiC: 0,
    demandWh: 0,
    predictedMicroEurPerKwh: null,
  };
  const items = [1, 0].map((step) => ({ ...makePoint(step, 90_000), ...inputs }));

  const { lines } = await ask('price history', { ...ANSWERS, price_getHistory: { items, nextToStep: null } });
  expect(lines.pop()).toBe(RULE);
  expect(lines.map((line) => /PLUS LEVY|0\.0900 \S+/.exec(line)[0])).toEqual([
    'PLUS LEVY',
    '0.0900 0.0200',
    '0.0900 0.0000',
  ]);
});

it.each(['now', 'cheapest'])('explains no levy in "price %s" where there is none', async (command) => {
  const none = { regulator_listIncentives: { items: [] }, community_getOverview: { day: [] } };
  expect((await ask(`price ${command}`, { ...ANSWERS, ...none })).out).not.toMatch(/levy/i);
});
