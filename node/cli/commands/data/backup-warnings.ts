/** Reminds the bookkeeper to back up what a billing command has written. */
import { resolve } from 'node:path';
import { backupWarnings } from '../../../daemon/setup/backup-record.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { printWarning } from '../../output.ts';

/** `used`: the folder of closed months and any `--register`. Prints nothing without a data folder. */
export function warnOfStaleBackup(dataDir: string | null, used: readonly (string | undefined)[]): void {
  if (dataDir === null) return;
  const paths = used.filter((path) => path !== undefined);
  for (const warning of backupWarnings(dataFolder(resolve(dataDir)), paths)) printWarning(warning);
}
