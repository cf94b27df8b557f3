/** The warnings that follow from a data folder alone, without a running node. */
import { awaitsAdmission, dataFolder } from '../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../inputs/config/layers.ts';
import type { WarningReport } from '../rpc/schema/warnings.ts';
import { stripWarning } from '../rpc/warning-cause.ts';
import { readGenesis } from '../store/chain/open-chain.ts';
import { findMissingWhileStopped } from './databases.ts';
import { priceNotices, priceWarnings } from './prices.ts';
import { homeNotices, readSimulatedPeriods } from './simulated-home.ts';

/** Throws the errors of the settings and the genesis. */
export function folderReport(
  dataDir: string,
  env: Readonly<Record<string, string | undefined>>,
): WarningReport {
  const folder = dataFolder(dataDir);
  const { config } = readNodeConfig({ path: folder.config, env, settings: [] });
  if (awaitsAdmission(folder)) return { warnings: [], notices: homeNotices(config, []) };

  const { genesis } = readGenesis(folder.genesis, { development: true });
  return {
    warnings: [...findMissingWhileStopped(folder), ...priceWarnings(config, genesis, null).map(stripWarning)],
    notices: [...homeNotices(config, readSimulatedPeriods(dataDir)), ...priceNotices(config, genesis)],
  };
}
