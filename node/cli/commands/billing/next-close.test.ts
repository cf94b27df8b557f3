/** A close checks the month before it. `guesses.slow.test.ts` has more cases. */
import { expect, it } from 'vitest';
import {
  BOTH,
  choose,
  isIn,
  JUNE,
  kwh,
  listReadings,
  startJune,
  TRUE_WH,
  use,
  writeBoth,
} from './testing/flat.ts';

it('names the revision that takes back what a register counted before it was put right', async () => {
  const show = (wh, hour) => kwh(wh + (isIn(hour, [700, 800]) ? 7000 : 0));
  const flow = (hour) => (isIn(hour, [690, 701]) ? 0 : use(hour));
  const juneWh = listReadings(flow)[JUNE] - listReadings(flow)[0];
  const lane = startJune(writeBoth({ show, flow }));
  expect(await lane.book('similar-days')).toBe(juneWh + 7000);

  lane.write('d/flat-2026-07.csv', writeBoth({ show, flow, hours: [JUNE, BOTH] }));
  expect(lane.read(undefined, '2026-07').stop).toMatch(/its register counted .* download .* again/);

  lane.write('d/flat-2026-06.csv', writeBoth({ flow }));
  lane.write('d/flat-2026-07.csv', writeBoth({ flow, hours: [JUNE, BOTH] }));
  expect(lane.read(undefined, '2026-07').stop).toMatch(/7\.000 kWh less.*--month 2026-06 --revise/);
  expect([await lane.book(), await lane.book(undefined, '2026-07')]).toEqual([juneWh, 297_680]);
});

it('does not stop for a transformer whose coarse register has hardly moved', async () => {
  const show = (wh) => Math.floor(wh / 100_000);
  const lane = startJune(writeBoth({ show }), {}, choose({ registerFactor: 100 }));
  expect(await lane.book()).toBe(TRUE_WH);

  lane.write('d/flat-2026-06.csv', writeBoth({ show, hours: [JUNE, BOTH] }));
  expect(lane.read(undefined, '2026-07')).toMatchObject({ stop: '', wh: 297_680 });
});

it('notices an estimate after the tenant has left, although the register has hardly moved since', async () => {
  const flow = (hour) => (hour < 480 ? use(hour) : hour % 400 === 0 ? 1000 : 0);
  const show = (wh) => Math.floor(wh / 1000);
  const write = (hours) => writeBoth({ flow, show, hours }).replace('Meter reading', 'Import meter reading');
  const lane = startJune(write([0, 480]));
  await lane.book('similar-days');

  lane.write('d/flat-2026-06.csv', write([JUNE, BOTH]));
  expect(lane.read(undefined, '2026-07').stop).toContain('less than was billed');
});

it.each([
  ['closes', [0, 0], ''],
  ['finds an outage', [480, JUNE], expect.stringContaining('more than was billed')],
])('applies the factor of a transformer to a nearly vacant month, and %s', async (_, outage, stop) => {
  const flow = (hour) => (hour < JUNE ? use(hour) : 20 + (hour % 7));
  const show = (wh) => Math.floor(wh / 20_000);
  const write = (part) => writeBoth({ flow, show, ...part }).replace('Meter reading', 'Import meter reading');
  const lane = startJune(write({ outage }), {}, choose({ registerFactor: 20 }));
  await lane.book();

  lane.write('d/flat-2026-06.csv', write({ hours: [JUNE, BOTH] }));
  expect(lane.read(undefined, '2026-07').stop).toEqual(stop);
});

it('takes a register that is read once a month for no transformer', async () => {
  const flow = (hour) => 20 + (hour % 7);
  const readings = listReadings(flow);
  const write = (hours) => writeBoth({ flow, hours, show: () => Math.floor(readings[hours[0]] / 1000) });
  const fileChoices = [{ files: '*.csv', importColumn: 'Import (kWh)' }];
  const lane = startJune(write([0, JUNE]), {}, { fileChoices });
  await lane.book();

  lane.write('d/flat-2026-06.csv', write([JUNE, BOTH]));
  expect(lane.read(undefined, '2026-07').stop).toBe('');
});
