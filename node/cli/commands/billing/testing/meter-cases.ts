/**
 * Invented communities for changes over time. In the lane, the roof exports 10 kW from 10:00 to 14:00, and the flat, shop
 * and loft always take 1, 2 and 0.5 kW. At 0.25 and 0.20 EUR/kWh, November costs -84.00, 30.00, 60.00 and 15.00.
 */
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import type { CommunityFile } from '../../../../inputs/community/file/schema.ts';
import { street } from './street.ts';

type Change = (file: CommunityFile) => void;

const isSunny = (time: string): boolean => time.slice(11) >= '10' && time.slice(11) < '14';
const listTimes = (from: string, days: number, minutes: number): string[] =>
  Array.from({ length: (days * 1440) / minutes }, (_, i) =>
    new Date(Date.parse(from) + i * minutes * 60_000).toISOString().slice(0, 16),
  );

export const setToday = (day: string) => vi.setSystemTime(`${day}T10:00Z`);

function withoutDownloads(change: Change) {
  const community = street(change);
  rmSync(community.at('downloads'), { recursive: true });
  mkdirSync(community.at('downloads'));

  /** Starts from a month as the release with books of format 1 closed it. */
  const restore = (name: string) =>
    cpSync(
      join(import.meta.dirname, `released-${name}.jsonl`),
      community.at('billing/journal/000001/entry.json'),
    );
  return { ...community, restore };
}

export function hourlyLane(change: Change = () => {}) {
  const lane = withoutDownloads((file) => {
    file.name = 'Test Lane';
    file.billing = { ...file.billing, buyPerKwh: 0.25, sellPerKwh: 0.2, feePerMonth: 0, vatPercent: 0 };
    file.members = ['Roof', 'Flat', 'Shop', 'Loft'].map((name) => ({ name, meter: name.toLowerCase() }));
    change(file);
  });

  /** November 2026 to January 2027. `kwhAt` omits a row by returning null. */
  const download = (name: string, kwhAt: (time: string) => number | string | null, columns = 'import_kw') => {
    const rows = listTimes('2026-11-01', 92, 60).flatMap((time) =>
      kwhAt(time) === null ? [] : `${time},${kwhAt(time)}\n`,
    );
    lane.write(`downloads/${name}.csv`, `start,${columns}\n${rows.join('')}`);
  };
  download('roof', (time) => (isSunny(time) ? 10 : 0), 'export_kwh');
  for (const [name, kwh] of Object.entries({ flat: 1, shop: 2, loft: 0.5 })) download(name, () => kwh);
  return { ...lane, download, isSunny };
}

/**
 * June 2026 as an EDA report. For four hours a day the hall's roof gives 4 kW: 1 to the hall, 2 to Flat A and 1 to
 * Flat B. With `isPending`, Flat A has zeros of quality L3 from the 21st.
 */
export function edaLane({ isPending = false } = {}) {
  const ids = [0, 1, 2, 3].map((n) => `AT009991${String(n).padStart(25, '0')}`);
  const lane = withoutDownloads((file) => {
    Object.assign(file, { name: 'Test Lane Energy', stepMinutes: 15 });
    Object.assign(file.billing!, { feePerMonth: 0, issuer: {} });
    file.members = [
      { name: 'Hall roof', meter: ids.slice(0, 2), vatPercent: 20 },
      { name: 'Flat A', meter: ids[2]! },
      { name: 'Flat B', meter: ids[3]! },
    ];
  });

  const generation =
    'Gesamte gemeinschaftliche Erzeugung [KWH];;Gesamt/Überschusserzeugung, Gemeinschaftsüberschuss [KWH];';
  const consumption =
    ';Gesamtverbrauch lt. Messung (bei Teilnahme gem. Erzeugung) [KWH];;Eigendeckung gemeinschaftliche Erzeugung [KWH];';
  const rows = listTimes('2026-06-01', 30, 15).map((time) => {
    const isL3 = isPending && time >= '2026-06-21';
    const inSun = (kwh: string) => (isSunny(time) ? kwh : '0');
    const takes = (kwh: string) => `${kwh};L1;${inSun(kwh)};L1`;
    const roof = `${inSun('1')};L1;${isL3 ? `${inSun('0,5')};L3` : '0;L1'}`;
    return [
      `${time.slice(8, 10)}.06.2026 ${time.slice(11)}`,
      roof,
      takes('0,25'),
      isL3 ? '0;L3;0;L3' : takes('0,5'),
      takes('0,25'),
    ].join(';');
  });
  const head = [
    `MeteringpointID${ids.map((id) => `;${id};MM`.repeat(2)).join('')}`,
    `Energy direction${';GENERATION;'.repeat(2)}${';CONSUMPTION;'.repeat(6)}`,
    `Metercode;${generation}${consumption.repeat(3)}`,
  ];
  lane.write('downloads/eda.csv', [...head, ...rows, ''].join('\n'));
  return lane;
}
