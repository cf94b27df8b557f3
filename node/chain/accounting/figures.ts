/**
 * The table of figures: the one name, unit and definition of everything that a run or a node reports about a community.
 * A key is the figure's field in `figures` of `summary.json` and of `community_getKpis`, and its row in `kpis.csv`.
 */
import { type FigureDefinition, higher, lower, neutral } from './figure-definition.ts';
import { KPI_FIGURES } from './kpi-figures.ts';

/** They compare with homes simulated without a community, so only a finished run has them. */
const RUN_FIGURES = {
  savingsWithStoresNanoEur: higher(
    'nanoEUR',
    'saving',
    'What members saved against the same homes without a community. It counts the energy left in batteries, cars and water heaters, at the mean pool price.',
  ),
  membersWorseOffWithStores: lower(
    'count',
    'members worse off',
    'Members whose saving is negative, however their stored energy is valued.',
  ),
};

/** Any node can compute them from its receipts. */
const LEDGER_FIGURES = {
  meteredSavingNanoEur: higher(
    'nanoEUR',
    'metered saving',
    'The metered stand-alone cost minus the settled cost. It is all that a node can know, and it ignores that homes would run their batteries differently without a community.',
  ),
  meteredStandAloneNanoEur: neutral(
    'nanoEUR',
    'metered stand-alone cost',
    "The same metered flows at the grid's prices.",
  ),
  settledCostNanoEur: lower(
    'nanoEUR',
    'settled cost',
    "What members paid for trades and settlement, without mining income, deposits, and a policy file's rewards and penalties.",
  ),
  meteredWorseOff: lower('count', 'worse off as metered', 'Members whose metered saving is negative.'),
  meteredLocalShare: higher(
    'share',
    'local share',
    "Shared energy divided by the members' net imports. Expelled homes count as they do in the grid import.",
  ),
  leviesNanoEur: neutral(
    'nanoEUR',
    'levies',
    'Announced payments to the fund for energy that was not shared.',
  ),
  penaltiesNanoEur: neutral(
    'nanoEUR',
    'penalties',
    "Surcharges on purchases from the grid, and a policy file's penalties, in the step that they answer.",
  ),
  rewardsNanoEur: neutral(
    'nanoEUR',
    'rewards',
    "The announced reward and the tariff's incentive on shared energy, and a policy file's rewards, in the step that they answer.",
  ),
  bonusesNanoEur: neutral('nanoEUR', 'bonuses', 'Payments from the fund for trading with members.'),
  refundsNanoEur: neutral('nanoEUR', 'refunds', "The fund's income that it returned to the members."),
  feesOnTradesNanoEur: neutral('nanoEUR', 'network fees', 'What buyers paid on trades, by distance.'),
  sharingChargesNanoEur: neutral(
    'nanoEUR',
    'sharing charges',
    "The tariff's network charge, taxes and VAT on shared energy.",
  ),
};

/** Runs and `simulate compare` report them. */
const STUDY_FIGURES = {
  gridImportWh: lower(
    'Wh',
    'grid import',
    "The community's net import, over the steps in which it imports. Market-only studies and runs with a full baseline add the import of expelled homes, which nodes and other runs do not know.",
  ),
  tradesGoodForBothShare: higher('share', 'trades good for both', 'Trades good for seller and buyer.'),
  tradesGoodForSellerShare: higher(
    'share',
    'trades good for the seller',
    "Trades between members that earned at least the grid's price, with bonuses.",
  ),
  tradesGoodForBuyerShare: higher(
    'share',
    'trades good for the buyer',
    "Trades between members that cost at most the grid's price, with fees, charges and bonuses.",
  ),
  energyGoodForBothShare: higher('share', 'energy good for both', 'Trades good for both, by their energy.'),
};

export const FIGURES = { ...RUN_FIGURES, ...LEDGER_FIGURES, ...STUDY_FIGURES, ...KPI_FIGURES };

export type FigureKey = keyof typeof FIGURES;

/** Money is a decimal string, anything else a number. Null: unknown or undefined. */
export type FigureValues<Key extends FigureKey = FigureKey> = {
  [K in Key]: (K extends `${string}NanoEur` ? string : number) | null;
};

/** The figures that both a node and a run report, in the order in which they are shown. */
export const NODE_FIGURE_KEYS = [
  'meteredSavingNanoEur',
  'meteredStandAloneNanoEur',
  'settledCostNanoEur',
  'meteredWorseOff',
  'sharedWh',
  'meteredLocalShare',
  'boughtContractWh',
  'boughtAuctionWh',
  'nettedWh',
  'boughtGridWh',
  'soldGridWh',
  'feesOnTradesNanoEur',
  'sharingChargesNanoEur',
  'leviesNanoEur',
  'penaltiesNanoEur',
  'rewardsNanoEur',
  'bonusesNanoEur',
  'refundsNanoEur',
] as const satisfies readonly FigureKey[];

export type NodeFigures = FigureValues<(typeof NODE_FIGURE_KEYS)[number]>;

/** `figures` of a run's `summary.json`. */
export type RunFigures = NodeFigures & FigureValues<keyof typeof RUN_FIGURES | 'gridImportWh'>;

export const findFigure = (key: string): FigureDefinition | undefined =>
  Object.hasOwn(FIGURES, key) ? FIGURES[key as FigureKey] : undefined;
