/** Inputs shared by `simulate run` and `simulate run --market-only`, validated before any output is written. */
import { CONFIGURED_PRESET, presetOf, readConfig } from '../../../community/configured.ts';
import type { PriceReplay } from '../../../community/prices.ts';
import { loadPriceReplay } from '../../../community/prices.ts';
import { parseSeedConfig } from '../../../config/seed-config.ts';
import { REFERENCE_PRICES } from '../../../market/observations.ts';
import { checkSteps } from '../../options.ts';
import { printNote } from '../../output.ts';
import { type PriceReadArguments, priceReadOptions } from '../../price-options.ts';

const DEFAULT_PRESET = 'turin-100';

export interface SimulateArguments extends PriceReadArguments {
  /** Default: turin-100, or polito-2025 with a configuration file. */
  preset: string | undefined;
  /** Path of a configuration file in the Prosumers project's format. */
  config?: string | undefined;
  protocol?: number | undefined;
  steps: number | undefined;
  seed: string;
  /** Path of a wholesale price file. Default: synthetic prices. */
  prices?: string | undefined;
  /** First day to take from the price file. Default: the configuration's date. */
  date?: string | undefined;
  out: string;
  json: boolean;
}

/** Returns the preset's name, the configuration text and the prices. Throws USAGE, PRESET_UNKNOWN, CONFIG_*, PRICE_*. */
export async function loadSimulateInput(
  args: SimulateArguments,
): Promise<{ preset: string; config: string | null; prices: PriceReplay | null }> {
  checkSteps(args.steps);
  const config = readConfig(args.config);
  const preset = args.preset ?? (config === null ? DEFAULT_PRESET : CONFIGURED_PRESET);
  const { params, steps } = presetOf({ preset, config, protocol: args.protocol });
  if (args.prices === undefined) return { preset, config, prices: null };
  const settings = config === null ? null : parseSeedConfig(config);
  const prices = await loadPriceReplay(params, {
    file: args.prices,
    date: args.date ?? settings?.date,
    steps: args.steps ?? steps,
    price: settings?.price,
    ...priceReadOptions(args),
  });
  if (REFERENCE_PRICES[params.referencePrice] === 'forecast') {
    printNote(
      `preset ${preset} settles at the chain's forecast of these prices; use --preset ${DEFAULT_PRESET} to settle at the file's prices`,
    );
  }
  return { preset, config, prices };
}
