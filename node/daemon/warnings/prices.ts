/** Warnings about the wholesale price that the chain uses. */

import { findPreviousDayValues, lastObserved, MIN_REPORTS } from '../../chain/market/observations.ts';
import { followsWholesale } from '../../chain/market/tariff.ts';
import { stepsPerDay } from '../../chain/market/windows.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { genesisVersion, rulesOfStep, rulesOfVersion, stateVersion } from '../../chain/protocol/versions.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { cutPricesNotice } from '../../inputs/tariffs/cut-prices.ts';
import { forbidsSimulation } from '../roles/real-home.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { CausedWarning } from '../rpc/warning-cause.ts';

type PriceConfig = Pick<NodeConfig, 'feeds' | 'oracle'> & Partial<Pick<NodeConfig, 'dev' | 'lab'>>;

/** The setting that supplies this node's prices, if any. */
function priceSetting({ feeds }: PriceConfig): string | null {
  if (feeds.dayAhead !== undefined) return 'feeds.dayAhead';
  return feeds.prices === null ? null : 'feeds.prices';
}

const perMwh = (microEurPerKwh: number): string => `${microEurPerKwh / 1000} EUR/MWh`;

/** A development chain has one node, which cannot be several oracles. That is no fault unless prices were supplied. */
const expectsDefaultPrice = (config: PriceConfig, { miners, oracles }: Genesis): boolean =>
  config.dev === true && miners.length === 1 && oracles.length < 2 && priceSetting(config) === null;

/** `state` is null when the chain state is unavailable; only the genesis is checked then. */
export function priceWarnings(
  config: PriceConfig,
  genesis: Genesis,
  state: StateStore | null,
): CausedWarning[] {
  if (expectsDefaultPrice(config, genesis)) return [];

  const policy = state?.policy() ?? genesis.policy;
  // A founded community on a fixed tariff needs no price source.
  if (genesis.membersOnly && !followsWholesale(policy.tariff) && policy.networkFeeBps === 0) return [];

  const { params, oracles } = genesis;
  const version = state === null ? genesisVersion(genesis) : stateVersion(state);
  const needed = rulesOfVersion(version).toleratesMissingOracle ? 2 : MIN_REPORTS;
  if (oracles.length < needed) {
    const setting = priceSetting(config);
    const unused = setting === null ? '' : `, so ${setting} has no effect on settlement`;
    const example = config.lab ? ', for example: wattmesh testnet up --prices FILE --date DAY' : '';
    return [
      {
        code: 'PRICE_DEFAULT',
        cause: 'too-few-oracles',
        message:
          `every step uses the default wholesale price of ${perMwh(params.defaultWholesaleMicroEurPerKwh)}: ` +
          `a price needs reports from ${needed} oracles and this chain has ${oracles.length}${unused}`,
        remedy: `use a chain with at least three oracles${example}; a tariff with bands does not depend on this price`,
      },
    ];
  }

  return state === null ? [] : [...staleWarnings(genesis, state), ...cutWarnings(genesis, state)];
}

/** A light node holds only the last accepted price. */
const holdsHistory = (state: StateStore): boolean => 'priceRows' in state;

/** The last day of settled steps, in order. */
function recentPrices(genesis: Genesis, state: StateStore) {
  const { nextToSettle, wholesaleStepPlus1, wholesaleMicroEurPerKwh } = state.market();
  const rows = holdsHistory(state)
    ? state.priceRows()
    : [{ stepPlus1: wholesaleStepPlus1, observedMicroEurPerKwh: wholesaleMicroEurPerKwh }];

  return rows
    .filter(({ stepPlus1 }) => stepPlus1 > Math.max(0, nextToSettle - stepsPerDay(genesis)))
    .map((row) => ({ step: row.stepPlus1 - 1, wholesaleMicroEurPerKwh: row.observedMicroEurPerKwh }))
    .sort((a, b) => a.step - b.step);
}

function cutWarnings(genesis: Genesis, state: StateStore): Warning[] {
  const { tariff } = state.policy();
  if (!followsWholesale(tariff)) return [];

  const steps = recentPrices(genesis, state).map((priced) => ({ ...priced, tariff }));
  const message = cutPricesNotice(genesis, steps);
  if (message === null) return [];

  const remedy =
    tariff.local?.pricing === undefined
      ? 'upgrade to protocol 7 (wattmesh upgrade schedule), then set the same tariff again (wattmesh regulator set-tariff)'
      : "check the oracles' prices; if they are right, agree with the members who bears the difference";
  return [{ code: 'PRICE_CUT', message, remedy }];
}

/** The fallback price used for a step without enough reports. */
function describeFallback(
  genesis: Genesis,
  state: StateStore,
  step: number,
): { isStale: boolean; text: string } {
  const since = state.market().wholesaleStepPlus1;
  if (since > 0 && rulesOfStep(state, step).toleratesMissingOracle) {
    if (!holdsHistory(state)) return { isStale: true, text: 'an earlier wholesale price' };
    const price = findPreviousDayValues({ genesis, state }, step)?.wholesaleMicroEurPerKwh;
    if (price !== undefined)
      return { isStale: true, text: `the wholesale price of the previous day, ${perMwh(price)}` };
  }

  const isStale = since > 0 && step + 1 - since <= genesis.params.observationMaxAgeSteps;
  const price = perMwh(lastObserved(genesis.params, state.market(), step).wholesaleMicroEurPerKwh);
  const source = isStale ? `the wholesale price of step ${since - 1}` : 'the default wholesale price';
  return { isStale, text: `${source}, ${price}` };
}

function staleWarnings(genesis: Genesis, state: StateStore): Warning[] {
  const { nextToClear, wholesaleStepPlus1: since } = state.market();
  if (since >= nextToClear) return [];

  const step = nextToClear - 1;
  const { isStale, text } = describeFallback(genesis, state, step);
  const cause = rulesOfStep(state, step).toleratesMissingOracle
    ? 'no two oracles have agreed'
    : `fewer than ${MIN_REPORTS} oracles have reported`;

  return [
    {
      code: isStale ? 'PRICE_STALE' : 'PRICE_DEFAULT',
      message: `step ${step} uses ${text}: ${cause} since step ${since}`,
      remedy:
        'run wattmesh status on each oracle node: it must be running, with feeds.dayAhead or a price file that covers these steps',
    },
  ];
}

export function priceNotices(config: PriceConfig, genesis: Genesis): Warning[] {
  if (expectsDefaultPrice(config, genesis)) {
    const price = perMwh(genesis.params.defaultWholesaleMicroEurPerKwh);
    const message = `this development chain has a fixed wholesale price of ${price}, as changing prices need at least 2 oracles`;
    return [{ code: 'PRICE_DEFAULT', message, remedy: 'for changing prices, use a chain with more oracles' }];
  }

  if (config.oracle === null || priceSetting(config) !== null) return [];
  if (forbidsSimulation(config, genesis) || genesis.oracles.length < MIN_REPORTS) return [];

  return [
    {
      code: 'PRICES_SIMULATED',
      message: 'this oracle reports simulated wholesale prices',
      remedy: `for real prices, set feeds.prices or feeds.dayAhead in node.json${config.lab ? ', or create the testnet with --prices' : ''}`,
    },
  ];
}
