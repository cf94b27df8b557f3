/** Makes the prices that a test has set the source of a testnet's oracle. */
import { resolve } from 'node:path';
import { calendarStepAt } from '../../chain/market/windows.ts';
import { findStatedPrice, followStated } from '../../inputs/community/stated.ts';
import { type ObservationsOptions, openObservations } from '../roles/oracle/source.ts';

/** As `openObservations`. Only a development node in a testnet's folder reads the manifest. */
export async function openStatedObservations(
  options: ObservationsOptions & { dataDir: string; config: { lab: string | null } },
): ReturnType<typeof openObservations> {
  const { config, genesis, dataDir } = options;
  const source = await openObservations(options);
  if (source === null || !config.dev || config.lab === null) return source;

  const readStated = followStated(resolve(dataDir, config.lab));
  return {
    ...source,
    wholesaleMicroEurPerKwhAt: (utcMs) =>
      findStatedPrice(readStated(), calendarStepAt(genesis, utcMs)) ??
      source.wholesaleMicroEurPerKwhAt(utcMs),
  };
}
