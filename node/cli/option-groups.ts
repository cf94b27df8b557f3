/** Headings for long option lists. */
import type { Argv } from 'yargs';
import { PRICE_FLAGS } from '../inputs/feeds/wholesale/options.ts';

export const NODE_FLAGS = ['data-dir', 'rpc', 'node', 'dir', 'timeout'];
export const PRICE_FORMAT_FLAGS = Object.values(PRICE_FLAGS);
export const PRICE_FILE_FLAGS = ['prices', ...PRICE_FORMAT_FLAGS];
export const METER_FORMAT_FLAGS = [
  'column',
  'import-column',
  'export-column',
  'load-column',
  'pv-column',
  'received-column',
  'supplied-column',
  'residual-column',
  'surplus-column',
  'check-totals',
  'unit',
  'cumulative',
  'import-sign',
  'time-format',
  'stamp',
  'date-order',
  'decimal-mark',
  'sheet',
];
export const METER_FILE_FLAGS = ['member', 'direction', 'time-zone', ...METER_FORMAT_FLAGS];

/** Flags that no group lists stay under "Options". */
export function withGroups<T>(y: Argv<T>, groups: Record<string, string[]>): Argv<T> {
  for (const [heading, flags] of Object.entries(groups)) y.group(flags, `${heading}:`);
  return y;
}

/** Lists the groups below "Options", for flags that few runs need. */
export function withDetailGroups<T>(y: Argv<T>, groups: Record<string, string[]>): Argv<T> {
  return withGroups(y, { Positionals: [], Options: [], ...groups });
}
