/** Finds saved choices that a file contradicts. They were usually made for an earlier download. */
import { basename } from 'node:path';
import { TableError } from '../tables/table.ts';
import { type ChoiceKey, patternFor } from './choices.ts';
import { trendOf } from './cumulative.ts';
import type { Column, FilePart } from './file.ts';
import { unitNamedIn } from './units.ts';

/** The options that a file contradicts, each with what the file says instead, as a clause. */
function findContradictions({ file, options }: FilePart, column: Column): Map<ChoiceKey, string> {
  const { unit, stamp, timeZone, cumulative } = options;
  const { stated, layout } = file;
  const found = new Map<ChoiceKey, string>();

  // A layout's usual unit is no statement of the file.
  const isUnitStated = column.unit !== layout.unit || unitNamedIn(column.name) !== undefined;
  if (unit && column.unit && unit !== column.unit && isUnitStated && column.unitDoubt === undefined)
    found.set('unit', `"${column.name}" is in ${column.unit}`);

  if (stamp && stated.stamp && stamp !== stated.stamp)
    found.set('stamp', `its heading says that the times mark each interval's ${stated.stamp}`);

  // Several names can mean one local time, but none of them means UTC.
  if (timeZone && stated.timeZone && /UTC$/.test(timeZone) !== /UTC$/.test(stated.timeZone))
    found.set('timeZone', `its times are in ${stated.timeZone}`);

  const { rises, falls } = cumulative ? trendOf(column) : { rises: [], falls: 0 };
  if (falls >= 12 && 2 * falls > rises.length)
    found.set('cumulative', `"${column.name}" falls too often for a register`);

  return found;
}

/** A choice stands against the file only if it was saved for this very layout. Throws TableError. */
export function refuseStaleChoice(part: FilePart, column: Column): void {
  const { file, options, confirmed } = part;
  for (const [option, evidence] of findContradictions(part, column)) {
    const value = options[option];
    if (confirmed.some((choice) => choice[option] === value)) continue;

    const entry = { files: patternFor(basename(file.path)), layout: file.layoutName, [option]: value };
    throw new TableError(
      file.headerLine,
      `the saved choice ${option}: ${JSON.stringify(value)} contradicts the file: ${evidence}`,
      `remove that choice from the community file. If the file is wrong, add to fileChoices: ${JSON.stringify(entry)}`,
    );
  }
}
