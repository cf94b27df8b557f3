import { expect, it } from 'vitest';
import { reportDocument } from './html.ts';
import { firstPageView } from './view.ts';
import { DE } from './words-de.ts';
import { EN } from './words-en.ts';
import { IT } from './words-it.ts';

const member = (name, standAloneCost, saving, more = {}) => ({
  name,
  standAloneCost,
  saving,
  equipment: { pvKwp: 0, batteryKwh: 0, cars: 0, waterHeaters: 0 },
  prices: { buyPerKwh: [0.3, 0.3], feedInPerKwh: [0.08, 0.08] },
  ...more,
});
const page = (members, more = {}) => ({
  name: 'Street',
  currency: 'EUR',
  from: '2025-01-01',
  to: '2025-12-31',
  days: 365,
  members,
  ...more,
});
const paidBy = (owner) => ({
  owners: [owner],
  ownersYearlyGain: [1, 2],
  pessimisticPaybackYears: null,
  gains: new Map(),
});
const cellsOf = (table) => table.rows.map(({ cells }) => cells);

it('scales a short period to a year, labels it, and adds up in whole cents', () => {
  const members = [member('A', 100, [10.001, 10.001]), member('B', 60, [2.001, 2.001])];
  const view = firstPageView(page(members, { days: 73 }), 'en');
  expect(cellsOf(view.tables[0]).map((cells) => cells.slice(2))).toEqual([
    ['500.00', '50.01', '10.0\u00a0%'],
    ['300.00', '10.01', '3.3\u00a0%'],
    ['800.00', '60.02', '7.5\u00a0%'],
  ]);
  expect(view.cautions).toEqual([
    expect.stringContaining('73 of 365 days, in which the saving is 12.00 EUR'),
  ]);
  expect(firstPageView(page(members), 'en').cautions).toEqual([]);
});

it('lists certain and possible losers, and shows differing tariffs', () => {
  const prices = { buyPerKwh: [0.14, 0.42], feedInPerKwh: [0.4, 0.4] };
  const members = [member('A', -50, [-3, -1], { prices }), member('B', 100, [5, -2]), member('C', 0, [7, 7])];
  const view = firstPageView(page(members), 'en');
  expect(view.cautions).toEqual([
    'Would pay more than without the community, per year: A (1.00 to 3.00 EUR).',
    'Might pay more than without the community, per year up to: B (2.00 EUR).',
  ]);
  expect(view.summary).not.toContain(EN.nobodyLoses);
  expect(cellsOf(view.tables[0])[0][2]).toBe('buying 0.14 to 0.42, selling 0.40');
});

it('explains a saving above 100 %', () => {
  const notesOf = (saving) => firstPageView(page([member('A', 9, [saving, saving])]), 'en').tables[0].notes;
  expect(notesOf(10)).toContain(EN.beyondCostNote);
  expect(notesOf(9)).not.toContain(EN.beyondCostNote);
});

it('gives no percentage of a cost near zero', () => {
  expect(JSON.stringify(firstPageView(page([member('A', 1, [26, 26])]), 'en'))).not.toContain('%');
});

it('distinguishes a loss from energy that is still in the battery', () => {
  const members = [
    member('A', 9, [-1, -1], { storedValue: 1.5 }),
    member('B', 9, [-1, -1], { storedValue: 0.5 }),
  ];
  expect(firstPageView(page(members), 'en').cautions).toEqual([
    expect.stringMatching(/^Would pay more .*: B \(1.00 EUR\)/),
    expect.stringMatching(/batteries end fuller, .*: A\.$/),
    expect.stringContaining('about 2.00 EUR too low'),
  ]);
});

it.each([
  [1000, [8.04, 6], '6.0 to 8.0 years'],
  [1000, [null, 6], '6.0 years at best, possibly never'],
  [1000, [null, null], 'never'],
  [1000, [30, 30], '30.0 years (longer than its life of 20 years)'],
  [0, [0, 0], 'no investment'],
])('formats the payback of %i after %j years', (investment, paybackYears, text) => {
  const variants = [
    {
      name: 'Roof',
      investment,
      paybackYears,
      lifetimeYears: 20,
      yearlyGain: [1, 2],
      losers: [],
      ...paidBy('A'),
    },
  ];
  expect(cellsOf(firstPageView(page([], { variants }), 'en').tables[0])[0][4]).toBe(text);
});

it('escapes user-supplied text', () => {
  const name = '<img src=x> {amount} & $&';
  const variants = [
    {
      name,
      investment: 1,
      paybackYears: [1, 1],
      lifetimeYears: 2,
      yearlyGain: [1, 1],
      losers: [name],
      ...paidBy(name),
    },
  ];
  const firstPage = page([member(name, 1, [-1, -1])], { name, variants });
  const html = reportDocument({ firstPage, language: 'de', title: name, appendixHtml: '' });
  expect(html).not.toContain('<img');
  // Title, heading, headline and its payer, variant with payer and loser, column of gains, loser, member and appendix.
  expect(html.split('&lt;img src=x&gt; {amount} &amp; $&amp;')).toHaveLength(12);
});

it.each([DE, IT])('has the same placeholders in $locale as in English', (words) => {
  const placeholders = (text) => (text.match(/\{\w+\}/g) ?? []).sort();
  for (const key of Object.keys(EN)) expect(placeholders(words[key]), key).toEqual(placeholders(EN[key]));
});
