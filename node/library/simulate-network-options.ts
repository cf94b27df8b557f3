import type { NetworkSweep } from '../lab/studies/network/types.ts';
import type { StudyProgress } from '../lab/studies/savings/types.ts';
import type { Signal } from './simulate-options.ts';

/** The options of `wattmesh simulate network` in camel case, with arrays for its lists. */
export interface SimulateNetworkOptions extends NetworkSweep {
  /** Directory for the CSV files, the charts and the report. Default: nothing is written. */
  out?: string | undefined;
  /** Also writes `blocks.csv` into `out`, with one row for each block. */
  perBlock?: boolean | undefined;
  signal?: Signal | undefined;
  /** Its steps are the blocks of all runs. */
  onProgress?: ((progress: StudyProgress) => void) | undefined;
}
