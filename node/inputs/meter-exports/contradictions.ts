/** Finds saved choices that a file contradicts. They were usually made for an earlier download. */
import { basename } from 'node:path';
import { TableError } from '../tables/table.ts';
import { type FileChoice, patternFor } from './choices.ts';
import { trendOf } from './cumulative.ts';
import type { Column, ProfileFile } from './file.ts';
import type { ProfileSource } from './source.ts';
import { unitNamedIn } from './units.ts';

interface Contradiction {
  readonly option: 'unit' | 'stamp' | 'timeZone' | 'cumulative';
  /** What the file says instead, as a clause. */
  readonly evidence: string;
}

function findContradictions(file: ProfileFile, column: Column, options: ProfileSource): Contradiction[] {
  const { unit, stamp, timeZone, cumulative } = options;
  const { stated, layout } = file;
  const found: Contradiction[] = [];

  // A layout's usual unit is no statement of the file.
  const isUnitStated = column.unit !== layout.unit || unitNamedIn(column.name) !== undefined;
  if (unit && column.unit && unit !== column.unit && isUnitStated && column.unitDoubt === undefined)
    found.push({ option: 'unit', evidence: `"${column.name}" is in ${column.unit}` });

  if (stamp && stated.stamp && stamp !== stated.stamp)
    found.push({
      option: 'stamp',
      evidence: `its heading says that the times mark each interval's ${stated.stamp}`,
    });

  // Several names can mean one local time, but none of them means UTC.
  if (timeZone && stated.timeZone && /UTC$/.test(timeZone) !== /UTC$/.test(stated.timeZone))
    found.push({ option: 'timeZone', evidence: `its times are in ${stated.timeZone}` });

  const { rises, falls } = cumulative ? trendOf(column) : { rises: [], falls: 0 };
  if (falls >= 12 && 2 * falls > rises.length)
    found.push({ option: 'cumulative', evidence: `"${column.name}" falls too often for a register` });

  return found;
}

/** A choice stands against the file only if it was saved for this very layout. Throws TableError. */
export function refuseStaleChoice(
  file: ProfileFile,
  column: Column,
  options: ProfileSource,
  confirmed: readonly FileChoice[],
): void {
  const stale = findContradictions(file, column, options).find(
    ({ option }) => !confirmed.some((choice) => choice[option] === options[option]),
  );
  if (stale === undefined) return;

  const { option, evidence } = stale;
  const entry = {
    files: patternFor(basename(file.path)),
    layout: file.layoutName,
    [option]: options[option],
  };
  throw new TableError(
    file.headerLine,
    `the saved choice ${option}: ${JSON.stringify(options[option])} contradicts the file: ${evidence}`,
    `remove that choice from the community file. If the file is wrong, add to fileChoices: ${JSON.stringify(entry)}`,
  );
}
