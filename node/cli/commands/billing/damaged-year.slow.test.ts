/** An operator closes a year of damaged downloads, and does what each stop says. The bills must total the true energy. */
import { rmSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { appendEntry } from '../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../outputs/billing/from-files/month.ts';
import { findLatestInvoices, prepareIssue } from '../../../outputs/billing/invoices/issue.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { openBooks } from './books.ts';
import { buildYear, MONTH_STARTS } from './testing/damaged-year.ts';
import { testLane } from './testing/test-lane.ts';

const MONTHS = Array.from({ length: 12 }, (_, i) => `2025-${String(i + 1).padStart(2, '0')}`);
const COMMUNITY = {
  name: 'One',
  timeZone: 'UTC',
  stepMinutes: 60,
  readings: 'd',
  // Every Wh changes an amount, so every revision is recorded.
  tariff: { buyPerKwh: 10, feedInPerKwh: 0.05 },
  billing: { model: 'community', issuer: { address: '1 Main Street' } },
  members: [{ name: 'Flat', meter: 'flat' }],
};

/** With `isMonthly`, a download arrives only when its month is closed, or when a stop asks for it. `repaired` are later downloads. */
async function closeYear(first: string[], isMonthly: boolean, repaired = first) {
  let downloads = first;
  const { at, write } = testLane();
  const community = write('community.json5', JSON.stringify(COMMUNITY));
  const open = () => openBooks({ community, json: false });
  const stops: string[] = [];

  let arrived = 0;
  const receive = (count: number) => {
    for (; arrived < count; arrived++)
      write(`d/flat-${addMonths(MONTHS[0], arrived)}.csv`, downloads[arrived]);
  };

  async function close(month: string, estimate?: 'similar-days', tries = 0) {
    const request = open();
    const { totals, errors, missing } = monthFromFiles(request, month, { estimate });
    const text = [...errors, ...missing].join('\n');
    if (text === '') {
      const { issue } = prepareIssue(request, totals);
      return issue.invoices.length > 0 && appendEntry(request.books, issue);
    }

    stops.push(text);
    if (tries > 4) throw new Error(`no remedy ends this stop: ${text}`);

    if (
      downloads !== repaired &&
      /but its register counted .*; download \S+ again; if the difference/.test(text) &&
      tries > 0
    ) {
      const count = arrived;
      [downloads, arrived] = [repaired, 0];
      receive(count);
      return close(month, estimate, tries + 1);
    }

    // Only a later download can show the total of a gap, or that a reading is false.
    const [, revised] = /--month (\S+) --revise --estimate similar-days/.exec(text) ?? [];
    const isWaiting = arrived <= MONTHS.indexOf(month) + 1;
    if (revised !== undefined) await close(revised, 'similar-days', tries + 1);
    else if (isWaiting) receive(arrived + 1);
    return close(month, revised !== undefined || isWaiting ? estimate : 'similar-days', tries + 1);
  }

  for (const [i, month] of MONTHS.entries()) {
    receive(isMonthly ? i + 1 : downloads.length);
    await close(month);
  }

  const { books } = open();
  const billedWh = MONTHS.reduce(
    (wh, month) => wh + [...findLatestInvoices(books, month).values()][0].importWh,
    0,
  );
  rmSync(at('d'), { recursive: true });
  return { billedWh, stops };
}

const layouts = fc.record({
  hasValues: fc.boolean(),
  isSparse: fc.boolean(),
  hasOpening: fc.boolean(),
  hasRoof: fc.boolean(),
});

/** At most one for each month end, which most of them cross or touch. */
const listDamages = (...kinds: string[]) =>
  fc
    .uniqueArray(
      fc.record({
        kind: fc.constantFrom(...kinds),
        month: fc.integer({ min: 1, max: 11 }),
        lead: fc.oneof(fc.integer({ min: -1, max: 2 }), fc.integer({ min: 3, max: 200 })),
        hours: fc.oneof(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 5, max: 330 })),
      }),
      { selector: ({ month }) => month, minLength: 5 },
    )
    .map((all) =>
      all
        .map(({ kind, month, lead, hours }) => ({ kind, from: MONTH_STARTS[month] - lead, hours }))
        .sort((a, b) => a.from - b.from),
    );

const sumYear = (use: number[]) => use.slice(0, MONTH_STARTS[12]).reduce((sum, wh) => sum + wh, 0);

it('bills the true energy of a damaged year, except in the hour of a reset and within the tolerance', async () => {
  const damages = listDamages(
    'outage',
    'zeros',
    'counting',
    'blank',
    'holiday',
    'spike',
    'value-spike',
    'correction',
    'reset',
  );

  await fc.assert(
    fc.property(damages, layouts, fc.boolean(), async (all, layout, isMonthly) => {
      const { use, downloads } = buildYear(all, layout);
      const repaired = buildYear(
        all.filter(({ kind }) => kind !== 'correction'),
        layout,
      ).downloads;
      const { billedWh, stops } = await closeYear(downloads, isMonthly, repaired);

      expect(stops.filter((stop) => /adds up to (\S+ kWh) .* counted \1/.test(stop))).toEqual([]);
      const resets = all.filter(({ kind }) => kind === 'reset').length;

      // False zeros are billed as written within 2 kWh, and an hour of at most 620 Wh at either end.
      const toleratedWh = all
        .filter(({ kind }) => layout.hasValues && (kind === 'zeros' || kind === 'counting'))
        .map(({ from, hours }) => use.slice(from, from + hours).reduce((sum, wh) => sum + wh))
        .reduce((sum, wh) => (wh <= 2000 + 2 * 620 ? sum + wh : sum), 0);
      expect(Math.abs(billedWh - sumYear(use)), stops.join('\n')).toBeLessThanOrEqual(
        620 * resets + toleratedWh,
      );
    }),
    { numRuns: 12, endOnFailure: true },
  );
});

it('stops no month of a sound year with holidays, once all its downloads are there', async () => {
  await fc.assert(
    fc.property(listDamages('holiday'), layouts, async (all, layout) => {
      const { use, downloads } = buildYear(all, layout);
      expect(await closeYear(downloads, false)).toEqual({ billedWh: sumYear(use), stops: [] });
    }),
    { numRuns: 3, endOnFailure: true },
  );
});
