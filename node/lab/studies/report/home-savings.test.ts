import { expect, it } from 'vitest';
import { homeSavingsHtml } from './home-savings.ts';

/** The first home lost, and the others gained. */
function createHomes(length) {
  const payments = { leviesNanoEur: '0', rewardsNanoEur: '0', refundsNanoEur: '0' };
  return Array.from({ length }, (_, i) => {
    const savingNanoEur = String(i * 1e7 - 1e6);
    return { member: `home-${i}`, savingNanoEur, sharingNanoEur: savingNanoEur, ...payments };
  });
}

const listHomes = (html) => html.match(/home-\d+/g);

it.each([
  [20, 'Savings by home, lowest first'],
  [21, 'These are the 20 lowest savings'],
])('lists the 20 that fared worst of %i homes, whether they lost or not', (length, words) => {
  const homeSavings = createHomes(length);
  const html = homeSavingsHtml({ homeSavings, worseOff: homeSavings.slice(0, 1) }, 'EUR', String);

  expect(listHomes(html)).toEqual(Array.from({ length: 20 }, (_, i) => `home-${i}`));
  expect(html).toContain(words);
});

it('lists the losses of a summary from an earlier release', () => {
  expect(listHomes(homeSavingsHtml({ worseOff: createHomes(1) }, 'EUR', String))).toEqual(['home-0']);
  expect(homeSavingsHtml({}, 'EUR', String)).toBe('');
});
