/** A register is the witness of its values, whatever its factor, its last digit and its heading. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { startJune } from './testing/flat.ts';
import { meters, outages, writeMeter } from './testing/transformer.ts';

const RUNS = { numRuns: 60, endOnFailure: true };
const METER = {
  home: 'flat',
  noise: 1,
  factor: 1,
  digitWh: 1,
  register: 'import',
  isNamed: true,
  stamp: 'End',
};

it('closes a sound month with its true energy', () => {
  fc.assert(
    fc.property(meters, (meter) => {
      const { file, field, trueWh } = writeMeter(meter);
      const { stop, totals, warnings } = startJune(file).read();

      expect([stop, totals.members[0][field]]).toEqual(['', trueWh]);
      expect(warnings.filter((text) => text.includes('register'))).toEqual([]);
    }),
    RUNS,
  );
});

it('stops at an outage of more than two last digits', () => {
  fc.assert(
    fc.property(meters, outages, (meter, outage) => {
      const { file, lostWh } = writeMeter(meter, outage);
      fc.pre(lostWh > 2 * meter.factor * meter.digitWh);

      expect(startJune(file).read().stop).toMatch(/no (valid )?(import|export) of meter flat from/);
    }),
    RUNS,
  );
});

it.each([
  ['of the export, without a direction', { home: 'roof', register: 'export', isNamed: false }],
  ['of the import, without a direction', { home: 'roof', isNamed: false, factor: 5, digitWh: 1000 }],
  ['with one long block', { home: 'roof and car', noise: 671_828, factor: 5, digitWh: 1000, stamp: 'Start' }],
])('bills the total of an outage by a register %s', (_, own) => {
  const meter = { ...METER, ...own };
  const { file, field, trueWh } = writeMeter(meter, { from: 107, hours: 240, isStale: true });
  const june = startJune(file);

  expect(june.read().stop).toContain('the register counted');
  const billedWh = june.read('similar-days').totals.members[0][field];
  expect(Math.abs(billedWh - trueWh)).toBeLessThanOrEqual(2 * meter.factor * meter.digitWh);
});

it.each([false, true])(
  'estimates zeros that a register of an unknown factor contradicts; stale: %s',
  (isStale) => {
    const meter = { ...METER, factor: 100, digitWh: 1000 };
    const { file, trueWh } = writeMeter(meter, { from: 100, hours: 504, isStale });
    const june = startJune(file);

    expect(june.read()).toMatchObject({
      stop: expect.stringContaining('no import of meter flat from 2026-06-05 04:00 to 2026-06-26 04:00'),
      warnings: expect.arrayContaining([expect.stringContaining('although its register moved')]),
    });
    expect(june.read('similar-days').wh / trueWh).toBeCloseTo(1, 0.7);
  },
);

it('doubts the zeros of both directions if the register may count either', () => {
  const meter = { ...METER, home: 'roof', noise: 97_146, factor: 40, digitWh: 1000, isNamed: false };
  const { stop } = startJune(writeMeter(meter, { from: 256, hours: 400, isStale: true }).file).read();
  expect(stop).toMatch(/no import of meter flat.*no export of meter flat/s);
});
