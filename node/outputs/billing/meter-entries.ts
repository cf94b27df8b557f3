/** The entries of `meterChoices` that stops and questions print. */
import type { SavedMeter } from '../../inputs/community/file/saved-meters.ts';
import { nameWithFolder, patternFor } from '../../inputs/meter-exports/choices.ts';
import type { MeterChoice } from '../../inputs/meter-exports/meter-choices.ts';
import { type FileSeries, type Period, sliceSeries } from '../../inputs/meter-exports/series.ts';

export interface Fault {
  readonly problem: string;
  readonly remedy: string;
}

/** An entry saved for such a name would reach another member's meter. */
export const NAMELESS_REMEDY =
  'its file states no meter, and another has the same name but for a date or a number; move each member\'s downloads into a folder of its own, set that folder\'s name as its "meter", and repeat the command';

export const selectFiles = (files: readonly FileSeries[], period: Period): FileSeries[] =>
  files.filter(({ series }) => sliceSeries(series, period));

/** The key `layout` of an entry for these files. */
export function nameLayouts(files: readonly FileSeries[]): MeterChoice['layout'] {
  const layouts = [...new Set(files.map(({ origin }) => origin!.layout))];
  return layouts.length === 1 ? layouts[0] : layouts;
}

/** Without `file`, the entry is for all meters that `saved` stands for. */
export function formatEntry(
  { id, isShared }: SavedMeter,
  file: FileSeries | undefined,
  keys: object,
): string {
  const files = isShared && file ? patternFor(nameWithFolder(file.origin!.path)) : undefined;
  return JSON.stringify({ meter: id, files, ...keys });
}
