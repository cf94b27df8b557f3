/** The keys of the Prosumers project's configuration file, with meaning, unit, default and effect in Wattmesh. */
import { MIN_MINERS } from '../../chain/protocol/authorities.ts';
import { NEIGHBOURHOODS } from '../../chain/protocol/presets/neighbourhoods.ts';
import { MAX_MEMBERS, MAX_MINERS, MAX_ZONES } from '../../chain/protocol/types.ts';

/** Maximum tiers of one kind in a policy. */
export const MAX_TIERS = 8;
/** Leading hex zeros of a block hash at the minimum difficulty. */
export const FLOOR_HEX_ZEROS = 3;
/** One more would take a simulated day over three billion hashes. */
export const MAX_HEX_ZEROS = 5;
export const MICRO_DEG = 1_000_000;

/** One key of the file, used by the parser and the reference pages. */
export interface SeedConfigKey {
  /** Section and name, joined by a dot. */
  readonly key: string;
  readonly meaning: string;
  readonly unit: string;
  /** In the file's format and units. */
  readonly default: unknown;
  readonly effect: string;
}

const DEFAULT_POOL = Object.fromEntries(
  NEIGHBOURHOODS.map(({ name, latitude, longitude }) => [
    name,
    [...latitude, ...longitude].map((microDeg) => microDeg / MICRO_DEG),
  ]),
);

type Row = readonly [key: string, meaning: string, unit: string, value: unknown, effect: string];

const ROWS: readonly Row[] = [
  ['hours', 'Simulated time', 'h, a whole number of steps', 24, 'hours x 60 / step_minutes steps are traded'],
  ['step_minutes', 'Step length (Wattmesh only)', 'min: 5, 15 or 60', 60, 'Length of a trading step'],
  ['date', 'First day', 'YYYY-MM-DD', '2025-08-15', 'Sun, weather and prices; advances over midnight'],
  [
    'start_hour',
    'Start of step 0 (Wattmesh only)',
    'local hour, 0 to 23',
    0,
    'Lets a short run take place in daylight',
  ],
  ['community.num_prosumers', 'Prosumers', `1 to ${MAX_MEMBERS}`, 100, 'Members of the community'],
  [
    'community.num_neighbourhoods',
    'Neighbourhoods with members',
    `1 to ${MAX_ZONES}, at most the pool`,
    5,
    'Drawn from the pool; trades across them pay the network fee',
  ],
  [
    'community.pv_number_range',
    'Panels per roof',
    '[min, end), end excluded',
    [0, 20],
    'Drawn uniformly for each roof',
  ],
  ['community.pv_capacity', 'Size of a panel', 'kW, whole W', 0.25, 'Peak power = panels x size'],
  [
    'community.battery_capacity_range',
    'Sizes of batteries',
    'list of kWh, whole Wh',
    [0, 10, 15],
    'Drawn uniformly for each home; 0: no battery',
  ],
  [
    'community.pv_losses',
    'Losses of a PV system',
    '% from 0 to 100, at most two decimals',
    14,
    'Validated but unused; the Prosumers project needs it only to fetch PV data',
  ],
  [
    'community.neighbourhoods_pool',
    'Neighbourhoods to draw from',
    'name: [south, north, west, east] in degrees, at most six decimals',
    DEFAULT_POOL,
    'Homes lie in the box of their neighbourhood',
  ],
  [
    'grid.network_fee',
    'Fee of a trade across neighbourhoods',
    'share from 0 to 0.5, a multiple of 0.00005',
    0.02,
    'Share of the reference price that buyer and seller each pay on such a trade: 0.02 is 400 bps in total',
  ],
  [
    'grid.aggregator_fee',
    'Margin of the grid',
    'share from 0 to 1, at most four decimals',
    0.05,
    'It sells at market x (1 + fee) and buys at market x (1 - fee)',
  ],
  [
    'regulator.p2p_bonus_policy',
    'Bonus for trades between members',
    `steps: factor from 1 to 6.5535, at most ${MAX_TIERS}`,
    { 1: 1.02, 5: 1.05, 10: 1.1 },
    'The factor applies after that many steps with a trade between members',
  ],
  [
    'regulator.grid_penalty_policy',
    'Penalty for purchases from the grid',
    `steps: factor from 1 to 6.5535, at most ${MAX_TIERS}`,
    { 5: 1.05, 10: 1.1 },
    'The factor applies to the grid price after that many steps with a grid purchase',
  ],
  [
    'price_forecaster.lookback_hours',
    'Price history length',
    'h, 1 to 8760',
    24,
    'Validated but unused; forecasters choose their own windows',
  ],
  ['price_forecaster.price_type', 'Market price', 'PUN or NORD', 'PUN', 'Column of the price file'],
  [
    'blockchain.difficulty',
    'Leading zeros of a block hash',
    'hex digits, 0 to 64',
    FLOOR_HEX_ZEROS,
    `Miners keep only such hashes; a value outside ${FLOOR_HEX_ZEROS} to ${MAX_HEX_ZEROS} runs at the nearest of these, with a warning`,
  ],
  [
    'blockchain.number_of_miners',
    'Miners',
    `${MIN_MINERS} to ${MAX_MINERS}, at most the prosumers`,
    10,
    'The first members mine',
  ],
];

/** Every key allowed in a Prosumers configuration file. */
export const SEED_CONFIG_KEYS: readonly SeedConfigKey[] = ROWS.map(([key, meaning, unit, value, effect]) => ({
  key,
  meaning,
  unit,
  default: value,
  effect,
}));
