import { expect, it } from 'vitest';
import { listDisturbances, watchDisturbances } from './disturbances.ts';

const at = (event, atMs) => ({ event, atMs });
const disturbed = (cause, fromMs, untilMs = null) => ({ event: 'disturbed', cause, fromMs, untilMs });

it('counts a node as down from its last sign of life until it has recovered', () => {
  const first = [at('started', 0), at('recovered', 5), at('alive', 10)];
  expect(listDisturbances(first)).toEqual([]);

  const restarted = [...first, at('started', 30), at('started', 40)];
  expect(listDisturbances(restarted)).toEqual([{ cause: 'down', fromMs: 10, endedMs: 40, untilMs: null }]);
  expect(listDisturbances([...restarted, at('recovered', 60), disturbed('links', 70)])).toEqual([
    { cause: 'down', fromMs: 10, endedMs: 40, untilMs: 60 },
    { cause: 'links', fromMs: 70, untilMs: null },
  ]);
});

it("keeps a save's stop apart from the real ones that it overlaps", () => {
  const saved = { ...at('started', 30), isAfterSave: true };
  const entries = [at('started', 0), saved, at('started', 40), { ...saved, atMs: 50 }, at('recovered', 60)];

  expect(listDisturbances(entries)).toEqual([
    { cause: 'down', isSave: true, fromMs: 0, endedMs: 50, untilMs: 60 },
    { cause: 'down', fromMs: 30, endedMs: 40, untilMs: 60 },
  ]);
});

it('merges only the delays of a meter that overlap', () => {
  const entries = [disturbed('meter', 0, 10), disturbed('meter', 2, 11), disturbed('meter', 20, 30)];
  expect(listDisturbances(entries).map(({ fromMs, untilMs }) => [fromMs, untilMs])).toEqual([
    [0, 11],
    [20, 30],
  ]);
});

it('gives a cut neither the start nor the end of a small delay around it', () => {
  const slow = { ...disturbed('links', 0), sizeMs: 25 };
  const recovered = { ...at('recovered', 80), lasting: ['links 25'] };
  expect(listDisturbances([slow, disturbed('links', 50), recovered])).toEqual([
    { cause: 'links', sizeMs: 25, fromMs: 0, untilMs: null },
    { cause: 'links', fromMs: 50, untilMs: 80 },
  ]);
});

const NO_BANS = { review() {}, isCutOff: () => false };
const OPEN = { name: 'slow', drop: false, swallow: false, delayMs: 0, jitterMs: 0, kbitPerSecond: null };

it('notes when a fault is removed, until it is set again', () => {
  const entries = [];
  const watch = watchDisturbances({ startedMs: 0, note: (entry) => entries.push(entry) }, {}, null, NO_BANS);
  watch.stop();

  watch.setLinks([{ ...OPEN, blackHole: true }]);
  watch.setLinks([]);
  expect(listDisturbances(entries)).toMatchObject([{ endedMs: entries[1].atMs, untilMs: null }]);

  watch.setLinks([{ ...OPEN, blackHole: true }]);
  expect(listDisturbances(entries)).toMatchObject([{ endedMs: undefined, untilMs: null }]);
});

it.each([
  [{ delayMs: 20 }, 500, []],
  [{ delayMs: 20, jitterMs: 5 }, 0, [{ cause: 'links', sizeMs: 25 }]],
  [
    { downloadKbitPerSecond: 128 },
    -600,
    [
      { cause: 'links', sizeMs: 2000 },
      { cause: 'clock', sizeMs: 600 },
    ],
  ],
  [{ delayMs: 5000 }, 14_000, [{ cause: 'links' }, { cause: 'clock' }]],
  [{ name: 'partition', drop: true }, 0, [{ cause: 'links', isClosed: true }]],
  [{ name: 'partition', swallow: true }, 0, [{ cause: 'links' }]],
  [{ name: 'partition-bypassed', drop: true }, 0, [{ cause: 'links', sizeMs: 0, isBypassed: true }]],
])('sizes the rule %j and a skew of %i ms', (rule, skewMs, expected) => {
  const entries = [];
  const watch = watchDisturbances({ startedMs: 0, note: (entry) => entries.push(entry) }, {}, null, NO_BANS);
  watch.setLinks([{ ...OPEN, ...rule }]);
  watch.setSkew(skewMs);
  watch.stop();

  expect(listDisturbances(entries).map(({ fromMs, untilMs, ...fault }) => fault)).toEqual(expected);
});
