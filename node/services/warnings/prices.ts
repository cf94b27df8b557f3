/** Warnings about the wholesale price that the chain uses. */
import type { NodeConfig } from '../../config/node-config.ts';
import { lastObserved, MIN_REPORTS } from '../../market/observations.ts';
import { followsWholesale } from '../../market/tariff.ts';
import type { MarketScalars } from '../../protocol/state.ts';
import type { Genesis } from '../../protocol/types.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import { forbidsSimulation } from '../setup/real-home.ts';

type PriceConfig = Pick<NodeConfig, 'feeds' | 'oracle'> & Partial<Pick<NodeConfig, 'dev'>>;

/** The setting that supplies this node's prices, if any. */
function priceSetting({ feeds }: PriceConfig): string | null {
  if (feeds.dayAhead !== undefined) return 'feeds.dayAhead';
  return feeds.prices === null ? null : 'feeds.prices';
}

const perMwh = (microEurPerKwh: number): string => `${microEurPerKwh / 1000} EUR/MWh`;

/** `market` is null when the chain state is unavailable; only the genesis is checked then. */
export function priceWarnings(
  config: PriceConfig,
  genesis: Genesis,
  market: MarketScalars | null,
  policy = genesis.policy,
): Warning[] {
  // A founded community on a fixed tariff needs no price source.
  if (genesis.membersOnly && !followsWholesale(policy.tariff) && policy.networkFeeBps === 0) return [];
  const { params, oracles } = genesis;
  if (oracles.length < MIN_REPORTS) {
    const setting = priceSetting(config);
    const unused = setting === null ? '' : `, so ${setting} has no effect on settlement`;
    return [
      {
        code: 'PRICE_DEFAULT',
        message:
          `every step uses the default wholesale price of ${perMwh(params.defaultWholesaleMicroEurPerKwh)}: ` +
          `a price needs reports from ${MIN_REPORTS} oracles and this chain has ${oracles.length}${unused}`,
        remedy:
          'use a chain with at least three oracles, for example: wattmesh testnet up --prices FILE --date DAY; a tariff with bands does not depend on this price',
      },
    ];
  }
  if (market === null || market.wholesaleStepPlus1 >= market.nextToClear) return [];
  const step = market.nextToClear - 1;
  const since = market.wholesaleStepPlus1;
  const isStale = since > 0 && step + 1 - since <= params.observationMaxAgeSteps;
  const price = perMwh(lastObserved(params, market, step).wholesaleMicroEurPerKwh);
  const used = isStale ? `the wholesale price of step ${since - 1}` : 'the default wholesale price';
  return [
    {
      code: isStale ? 'PRICE_STALE' : 'PRICE_DEFAULT',
      message: `step ${step} uses ${used}, ${price}: fewer than ${MIN_REPORTS} oracles have reported since step ${since}`,
      remedy:
        'run wattmesh status on each oracle node: it must be running, with feeds.dayAhead or a price file that covers these steps',
    },
  ];
}

export function priceNotices(config: PriceConfig, genesis: Genesis): Warning[] {
  if (config.oracle === null || priceSetting(config) !== null) return [];
  if (forbidsSimulation(config, genesis) || genesis.oracles.length < MIN_REPORTS) return [];
  return [
    {
      code: 'PRICES_SIMULATED',
      message: 'this oracle reports simulated wholesale prices',
      remedy:
        'for real prices, set feeds.prices or feeds.dayAhead in node.json, or create the testnet with --prices',
    },
  ];
}
