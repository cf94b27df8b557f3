/** A current transformer belongs to one meter, but its factor is stated for a file, which may hold several. */
import { listOf } from '../tables/table.ts';
import { ChoiceError } from './choices.ts';
import type { Column, ProfileFile } from './file.ts';
import { isSameOwner } from './headings.ts';
import { formOf } from './relations.ts';
import type { ProfileSource } from './source.ts';

const isOfMeter = (column: Column, id: string): boolean =>
  column.meter === '' ? isSameOwner(column, { owner: id }) : column.meter === id;

/** The factor of a column's meter; undefined if none is stated. */
export function findRegisterFactor(file: ProfileFile, { index }: Column, { registerFactor }: ProfileSource) {
  if (typeof registerFactor !== 'object') return registerFactor;
  return Object.entries(registerFactor).find(([id]) => isOfMeter(file.columns[index]!, id))?.[1];
}

/** `entries` are the source and the choices for a file. Throws ChoiceError if one number would multiply several meters. */
export function checkRegisterFactor(
  file: ProfileFile,
  entries: readonly Omit<ProfileSource, 'file'>[],
): void {
  const { registerFactor, meter, column } = entries.findLast((own) => own.registerFactor !== undefined) ?? {};
  if (typeof registerFactor !== 'number' || (meter ?? column) !== undefined) return;

  const ids: string[] = [];
  for (const own of file.columns.filter(
    (some) => some.role !== 'other' && formOf(file, some) === 'register',
  )) {
    if ((own.meter || own.owner) && !ids.some((id) => isOfMeter(own, id))) ids.push(own.meter || own.owner);
  }
  if (ids.length < 2) return;

  throw new ChoiceError(
    file.headerLine,
    `the factor ${registerFactor} would multiply the registers of ${listOf(ids)}`,
    () =>
      `name each meter that has a transformer in the community file's "fileChoices", such as "registerFactor": ${JSON.stringify({ [ids[0]!]: registerFactor })}`,
  );
}
