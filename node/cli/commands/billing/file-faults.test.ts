/** Files that do not hold a meter's energy stop the close. Three days are enough to show that. */
import { expect, it } from 'vitest';
import { choose, JUNE, kwh, listReadings, startJune, use, writeRows } from './testing/flat.ts';

const DAYS = [0, 72];
const sun = (hour) => Math.round(3000 * Math.max(0, Math.sin((((hour % 24) - 6) / 12) * Math.PI)));
const read = (file, options = {}) => startJune(file, { left: '2026-06-02' }, choose(options)).read();
const readWith = (file, entry) => startJune(file, { left: '2026-06-02' }, { meterChoices: [entry] }).read();

it('stops at an import that follows the sun, until its column is chosen for its layout', () => {
  const file = writeRows('Import (kWh)', (hour) => kwh(sun(hour)), DAYS);
  const layout = 'Start | Import (kWh)';

  expect(read(file).stop).toMatch(/"direction":"export".*"direction":"import"/);
  expect(read(file, { direction: 'import' }).stop).toContain('like solar generation');
  expect(read(file, { layout, importColumn: 'Import (kWh)' })).toMatchObject({ stop: '', warnings: [] });
  expect(read(file, { layout, exportColumn: 'Import (kWh)' })).toMatchObject({ stop: '', wh: 0 });
});

it('stops at a remainder as the only import, even if it is chosen', () => {
  const toCells = (hour) => `${kwh(use(hour))},0.100`;
  const alone = writeRows('Restverbrauch (kWh)', (hour) => kwh(use(hour)), DAYS);
  const both = ['Restverbrauch (kWh)', 'Eigendeckung (kWh)'];

  expect(read(alone).stop).toContain("a download of the meter's whole consumption");
  expect(read(alone, { importColumn: both[0] }).stop).toContain('left after sharing');
  expect(read(writeRows(both.join(), toCells, DAYS), { importColumn: both }).stop).toBe('');
});

it.each([
  ['Restverbrauch (kWh),Eigendeckung (kWh)', '0.1,0.2'],
  ['Restverbrauch HT (kWh),Restverbrauch NT (kWh)', '0.1,0.2'],
  ['Consumo totale (kWh),Autoconsumo condiviso (kWh),Prelievo residuo (kWh)', '0.5,0.2,0.3'],
])('stops at %s, but only in its own month', (headings, cells) => {
  expect(read(writeRows(headings, () => cells, DAYS)).stop).toContain('left after sharing');

  const june = startJune(
    writeRows('Import (kWh)', (hour) => kwh(use(hour)), DAYS),
    { left: '2026-06-02' },
  );
  june.write(
    'd/flat-2026-07.csv',
    writeRows(headings, () => cells, [JUNE, JUNE + 72]),
  );
  expect(june.read().stop).toBe('');
});

it('stops at a remainder as the only export, until its column is chosen', () => {
  const file = writeRows('Resteinspeisung (kWh)', (hour) => kwh(sun(hour)), DAYS);

  const entry = JSON.parse(/\{.*\}/.exec(read(file).stop)[0]);
  expect(entry.exportColumn).toBe('Resteinspeisung (kWh)');
  expect(readWith(file, entry)).toMatchObject({ stop: '', warnings: [] });
});

it("multiplies only the register of the transformer's meter in a file of several", () => {
  const readings = listReadings();
  const toCells = (hour) => [readings[hour], readings[hour + 5]].map(kwh);
  const file = writeRows('Flat 1 import reading (kWh),Flat 2 import reading (kWh)', toCells, DAYS);
  const members = [1, 2].map((i) => ({ name: `Flat ${i}`, meter: `Flat ${i}`, left: '2026-06-02' }));
  const close = (registerFactor) => startJune(file, {}, { members, ...choose({ registerFactor }) }).read();

  expect(() => close(20)).toThrow(/would multiply the registers of "Flat 1", "Flat 2"/);
  expect(close({ 'Flat 1': 20 }).totals.members.map(({ importWh }) => importWh)).toEqual([
    20 * (readings[48] - readings[0]),
    readings[53] - readings[5],
  ]);
  expect(() => close({ 'Flat 7': 20 })).toThrow('names "Flat 7", which is no meter');
});

it('judges a register without a direction by the billed days alone', async () => {
  const readings = listReadings();
  const write = (hours, tenthFrom, feed = sun) =>
    writeRows(
      'Meter reading (kWh),Import (kWh),Export (kWh)',
      (hour) => [readings[hour], use(hour) / (hour < tenthFrom ? 1 : 10), feed(hour)].map(kwh),
      hours,
    );
  const start = [JUNE - 48, JUNE];
  const member = { joined: '2026-06-29', left: '2026-07-02' };
  const lane = startJune(
    writeRows('Import (kWh)', (hour) => kwh(use(hour)), start),
    member,
  );
  await lane.book();
  const readJuly = (file) => {
    lane.write('d/flat-2026-07.csv', file);
    return lane.read(undefined, '2026-07').stop;
  };

  expect(readJuly(write([JUNE, JUNE + 120], JUNE + 72))).toBe('');
  expect(readJuly(write([JUNE, JUNE + 120], JUNE + 24))).toContain('registerDirection');

  // Without export, the register can only count the import, whatever it may count on other days.
  lane.write('d/flat-2026-07-04.csv', write([JUNE + 72, JUNE + 144], Number.POSITIVE_INFINITY));
  expect(readJuly(write([JUNE, JUNE + 72], JUNE, () => 0))).toContain('its register counted');
});

it.each([
  [0.74, true],
  [0.76, false],
  [1.24, false],
  [1.26, true],
])('at power of %d times its register, stops: %s', (share, stops) => {
  const readings = listReadings();
  const toCells = (hour) => [readings[hour], share * use(hour)].map(kwh);
  const { stop } = read(writeRows('Import meter reading (kWh),Import (kW)', toCells, DAYS));

  expect(stop).toEqual(stops ? expect.stringContaining('but the power beside it') : '');
});

it('stops at values in another unit than their heading says, until the printed entry gets theirs', () => {
  const readings = listReadings((hour) => 2 * use(hour));
  const toCells = (hour) => [readings[hour], 2 * use(hour)].map(kwh);
  const file = writeRows('Import meter reading (kWh),Import (Wh)', toCells, DAYS);

  const entry = JSON.parse(/\{.*?\}/.exec(read(file).stop)[0]);
  expect(readWith(file, { ...entry, unit: 'kWh' })).toMatchObject({
    stop: '',
    wh: readings[48] - readings[0],
  });
});
