/** A few days of invented downloads, read as `billing close` reads them. Hours count from the start of June 2026. */
import { readFileSync, rmSync } from 'node:fs';
import { expect } from 'vitest';
import { ReadingLog } from '../../../../inputs/meter-exports/reading-log.ts';
import { appendEntry } from '../../../../outputs/billing/books/journal.ts';
import { monthFromFiles } from '../../../../outputs/billing/from-files/month.ts';
import type { Estimate } from '../../../../outputs/billing/from-files/readings.ts';
import { prepareIssue } from '../../../../outputs/billing/invoices/issue.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import { kwh, range, startJune, writeRows } from './flat.ts';

type Hours = [from: number, until: number];
type Flow = (hour: number) => number | undefined;

/** The members join on 28 June and leave after 4 July. */
export const LATE_JUNE: Hours = [648, 720];
export const EARLY_JULY: Hours = [720, 816];

/** 9 kWh a day, around noon. */
export const sun = (hour: number): number =>
  [100, 400, 900, 1300, 1800, 1800, 1300, 900, 400, 100][(hour % 24) - 7] ?? 0;

export const sumWh = (flow: Flow, hours: Hours): number => sumBy(range(...hours), (hour) => flow(hour) ?? 0);

/** A flow leaves its cell empty where it is undefined. */
export function writeTable(columns: Record<string, Flow>, hours: Hours): string {
  const toCell = (wh: number | undefined) => (wh === undefined ? '' : kwh(wh));
  const toCells = (hour: number) => Object.values(columns).map((flow) => toCell(flow(hour)));
  return writeRows(Object.keys(columns).join(), toCells, hours);
}

/** The entries that a stop offers, in order. */
export const listEntries = (stop: string): object[] =>
  (stop.match(/\{"(?:meter|files)".*?\}/g) ?? []).map((text) => JSON.parse(text));

/** `files` are the downloads, by their paths in the folder without ".csv". */
export function startLane(
  files: Record<string, string>,
  members: object[] = [{ name: 'Flat', meter: 'flat' }],
) {
  const lane = startJune('');
  rmSync(lane.at('d'), { recursive: true });
  const file = JSON.parse(readFileSync(lane.at('community.json5'), 'utf8'));

  function add(more: Record<string, string>): void {
    for (const [name, text] of Object.entries(more)) lane.write(`d/${name}.csv`, text);
  }

  /** Sets keys of the community file. */
  function set(keys: object): void {
    Object.assign(file, keys);
    const dated = file.members.map((own: object) => ({ joined: '2026-06-28', left: '2026-07-04', ...own }));
    lane.write('community.json5', JSON.stringify({ ...file, members: dated }));
  }

  function read(month: string, estimate?: Estimate) {
    const log = new ReadingLog();
    const { totals, stop, errors, missing, warnings } = monthFromFiles(lane.open(), month, { estimate, log });
    return {
      stop: [stop?.remedy ?? [], errors, missing].flat().join('\n'),
      energy: totals.members.map(({ importWh, exportWh }) => [importWh, exportWh]),
      warnings: warnings.join('\n'),
      guesses: log.listGuesses(),
      totals,
    };
  }

  async function close(month: string) {
    const result = read(month);
    expect(result.stop).toBe('');
    await appendEntry(lane.open().books, prepareIssue(lane.open(), result.totals).issue);
    return result;
  }

  add(files);
  set({ members });
  return { add, set, read, close, remove: (name: string) => rmSync(lane.at(`d/${name}.csv`)) };
}
