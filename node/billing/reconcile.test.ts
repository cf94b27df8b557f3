import { expect, it } from 'vitest';
import { seriesOf } from '../profiles/series.ts';
import { createRng } from '../util/rng.ts';
import type { Activity } from './activity.ts';
import type { Official } from './official-meters.ts';
import { reconcile } from './reconcile.ts';

/** Null is a gap. */
const series = (values: readonly (number | null)[], steps = 1) =>
  seriesOf(
    values.flatMap((wh, i) =>
      wh === null ? [] : { startMs: i * steps * 1000, endMs: (i + 1) * steps * 1000, wh },
    ),
  );

/** Returns a function that reconciles and books. Null: no reading. Buys at 0.30, sells at 0.10. */
function member(
  importsWh: readonly (number | null)[],
  { fromStep = 0, ...known }: Partial<Activity & { fromStep: number }> = {},
) {
  const prices = { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 100_000 };
  const metered = importsWh.flatMap((importWh, step) =>
    importWh === null
      ? []
      : { step, importWh, exportWh: 0, isCatchUp: importsWh[step - 1] === null, ...prices },
  );
  const postings: Activity['postings'] = [];
  const range = { calendarStartMs: 0, stepMs: 1000, fromStep, untilStep: importsWh.length };
  const steps = { joinedStep: null, firstReadingStep: metered[0]!.step, departedStep: null, ...known };
  return (official: Official) =>
    reconcile(range, { member: 'p-0000', metered, postings, ...steps }, official).corrections.map(
      (posting) => {
        const { kind, fromStep, untilStep, reference } = posting;
        expect(postings.map((line) => line.posting!.reference)).not.toContain(reference);
        const amountNanoEur = `${kind === 'correction-debit' ? '-' : ''}${posting.amountNanoEur}`;
        postings.push({ kind, amountNanoEur, posting } as unknown as Activity['postings'][number]);
        return { fromStep, untilStep, cents: Number(amountNanoEur) / 1e7 };
      },
    );
}

it('books nothing for gaps in the export', () => {
  expect(member([100, 900, 300])({ import: series([200, null, 100]) })).toEqual([
    { fromStep: 0, untilStep: 1, cents: -3 },
    { fromStep: 2, untilStep: 3, cents: 6 },
  ]);
});

it('compares an outage as a whole, and leaves an open one to the next reading', () => {
  expect(member([100, null, 500, null])({ import: series([100, 300, 300, 900]) })).toEqual([
    { fromStep: 0, untilStep: 3, cents: -3 },
  ]);
});

it('bills the time between the start of a membership and the connection of its meter', () => {
  const billed = [null, null, 0, 100];
  const official = { import: series([400, 200, 100, 100]) };
  expect(member(billed)(official)).toEqual([{ fromStep: 0, untilStep: 4, cents: -21 }]);
  expect(member(billed, { joinedStep: 1 })(official)).toEqual([{ fromStep: 1, untilStep: 4, cents: -9 }]);
  // The gap may follow a reading before the period, or one of protocol 5.
  expect(member(billed, { fromStep: 1 })(official)).toEqual([]);
  expect(member(billed, { firstReadingStep: 0 })(official)).toEqual([]);
});

it('does not spread longer or interpolated intervals over steps', () => {
  expect(member([1000, 0, 0])({ import: series([1000, 800], 2) })).toEqual([]);
  const interpolated = [{ startMs: 1000, endMs: 3000 }];
  expect(member([100, 0])({ import: { ...series([100, 500, 500]), interpolated } })).toEqual([]);
});

it('keeps an import correction when a later file has only the export', () => {
  const book = member([100, 0]);
  const official = { import: series([200, 0]), export: series([0, 500]) };
  expect(book({ import: official.import })).toMatchObject([{ cents: -3 }]);
  expect(book({ export: official.export })).toEqual([]);
  expect(book(official)).toMatchObject([{ cents: 5 }]);
});

it('books the true difference once, whatever partial and outdated exports came before', () => {
  const rng = createRng(35n);
  const draw = () => Array.from({ length: 12 }, () => 100 * rng.below(9));
  for (let round = 0; round < 60; round++) {
    const [billed, actual] = [draw(), draw()];
    const book = member(billed);
    const partial = [draw(), actual, draw()].map((values) =>
      values.map((wh) => (rng.below(4) === 0 ? null : wh)),
    );
    let cents = 0;
    for (const values of [...partial, actual]) {
      for (const correction of book({ import: series(values) })) cents += correction.cents;
      expect(book({ import: series(values) })).toEqual([]);
    }
    expect(cents).toBe(billed.reduce((sum, wh, step) => sum + (3 * (wh - actual[step]!)) / 100, 0));
  }
});
