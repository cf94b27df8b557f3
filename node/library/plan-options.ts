import type { PlanProgress } from '../lab/studies/plan/types.ts';
import type { Signal } from './simulate-options.ts';

export interface PlanOptions {
  /** Path of a community file. */
  community: string;
  /** Sizes to try, written as for `--sweep`: `pv=0:40:10,battery=0:60:20`. */
  sweep?: string | undefined;
  /** Directory for the report and the JSON and CSV files. Default: nothing is written. */
  out?: string | undefined;
  /** Of the report's first page. Default: the file's `billing.language`, else `en`. */
  language?: 'en' | 'de' | 'it' | undefined;
  signal?: Signal | undefined;
  onProgress?: ((progress: PlanProgress) => void) | undefined;
}
