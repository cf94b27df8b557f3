/** A current transformer belongs to one meter, but its factor is stated for a file, which may hold several. */
import { listOf, TableError } from '../tables/table.ts';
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

/** `entries` are the source and the choices for a file. Throws TableError if a factor would multiply several meters, or none. */
export function checkRegisterFactor(
  file: ProfileFile,
  entries: readonly Omit<ProfileSource, 'file'>[],
): void {
  const { registerFactor, meter, column } = entries.findLast((own) => own.registerFactor !== undefined) ?? {};
  const named = typeof registerFactor === 'object' ? Object.keys(registerFactor) : [];
  const unknown = named.find((id) => !file.columns.some((own) => isOfMeter(own, id)));
  if (unknown !== undefined) {
    const remedy = 'write the id as the file does, or limit the entry with "files"; one meter needs no id';
    throw new TableError(0, `"registerFactor" names "${unknown}", which is no meter of this file`, remedy);
  }
  if (typeof registerFactor !== 'number' || (meter ?? column) !== undefined) return;

  const ids: string[] = [];
  const registers = file.columns.filter((own) => own.role !== 'other' && formOf(file, own) === 'register');
  for (const own of registers)
    if ((own.meter || own.owner) && !ids.some((id) => isOfMeter(own, id))) ids.push(own.meter || own.owner);
  if (ids.length < 2) return;

  throw new ChoiceError(
    file.headerLine,
    `the factor ${registerFactor} would multiply the registers of ${listOf(ids)}`,
    () =>
      `remove it, and give each meter that has a transformer an entry in the community file's "meterChoices", such as ${JSON.stringify({ meter: ids[0], registerFactor })}`,
  );
}
