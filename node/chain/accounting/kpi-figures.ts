/** The part of the table of figures that every run and every compared scheme reports, in the order of `kpis.csv`. */
import { higher, lower, neutral } from './figure-definition.ts';

const percentile = (rank: string) =>
  higher('nanoEUR', `saving on bills, ${rank} percentile`, `The ${rank} percentile over the members.`);

export const KPI_FIGURES = {
  steps: neutral('count', 'steps', 'Settled steps.'),
  members: neutral('count', 'members', 'Members with a settled step.'),

  loadWh: neutral('Wh', 'load', 'Energy that the homes used, cars and water heaters included.'),
  pvWh: neutral('Wh', 'PV generation', 'Energy that the panels produced, after curtailment.'),
  importWh: neutral('Wh', 'metered import', "The sum of the members' imports."),
  exportWh: neutral('Wh', 'metered export', "The sum of the members' exports."),
  ownUseWh: higher('Wh', 'own use', 'PV energy that the community used itself, also through batteries.'),
  dischargedWh: neutral('Wh', 'battery discharge', 'Energy that the batteries delivered.'),
  boughtContractWh: neutral(
    'Wh',
    'negotiated trades',
    'Energy that two members agreed by negotiation. Under `polito-2025` it includes the auction.',
  ),
  boughtAuctionWh: neutral('Wh', 'auction', 'Energy traded in the auction of the local market.'),
  boughtGridWh: neutral('Wh', 'bought from the grid', 'The deficit left after trades and netting.'),
  soldGridWh: neutral('Wh', 'sold to the grid', 'The surplus left after trades and netting.'),
  conservationErrorWh: lower('Wh', 'conservation error', 'Local purchases without a matching sale.'),
  selfConsumptionShare: higher('share', 'self-consumption', 'Own use divided by PV generation.'),
  selfSufficiencyShare: higher('share', 'self-sufficiency', 'Own use divided by load.'),
  renewableShare: higher('share', 'renewable share', 'Own use and renewable grid supply, divided by load.'),
  p2pShare: higher('share', 'negotiated share', 'Negotiated trades divided by all energy bought.'),
  localShare: higher(
    'share',
    'local purchases',
    'Negotiated trades, auction and netted energy, delivered or not, divided by all energy bought.',
  ),
  deviationRatio: lower('ratio', 'deviation', 'The gap between metered and agreed energy, per agreed kWh.'),

  peakWh: lower('Wh', 'peak exchange', "The community's largest net import or net export of one step."),
  peakReductionShare: higher(
    'share',
    'peak reduction',
    'How far the peak exchange lies below that of load minus PV. Cars and water heaters count as planned in both.',
  ),
  peakToAverageRatio: lower('ratio', 'peak-to-average ratio', 'The peak exchange divided by the mean one.'),
  powerFlatnessRatio: lower(
    'ratio',
    'power flatness',
    'The standard deviation of the net import, divided by that of load minus PV.',
  ),

  membersCostNanoEur: lower(
    'nanoEUR',
    "members' cost",
    "What members paid, with a policy file's rewards and penalties and with their own suppliers' terms. Unlike their bills, it leaves out mining income and forfeited deposits.",
  ),
  communityCostNanoEur: lower('nanoEUR', "community's cost", "The members' cost minus the fund's gain."),
  gridOnlyCostNanoEur: neutral('nanoEUR', 'grid-only cost', "The metered flows at the suppliers' prices."),
  withoutBatteryCostNanoEur: neutral(
    'nanoEUR',
    'cost without batteries',
    "Load minus PV at the grid's prices.",
  ),
  storedWh: neutral('Wh', 'stored energy', 'Energy in the batteries of the known homes after the last step.'),
  storedValueNanoEur: neutral('nanoEUR', 'stored value', 'The stored energy at the mean feed-in price.'),
  communitySavingsNanoEur: higher(
    'nanoEUR',
    "community's gain over grid-only",
    "The grid-only cost minus the community's cost.",
  ),
  networkFeesNanoEur: neutral('nanoEUR', 'network fees and sharing charges', 'The sum of both.'),
  fundInNanoEur: neutral('nanoEUR', 'paid into the fund', "Levies, penalties and the auction's margin."),
  fundOutNanoEur: neutral('nanoEUR', 'paid out of the fund', 'Rewards, bonuses and refunds.'),

  participationShare: higher('share', 'participation', 'Members whose saving on bills is not negative.'),
  savingsEqualityShare: higher('share', 'equality', 'One minus the Gini coefficient of savings on bills.'),
  savingsJainShare: higher('share', "Jain's index", 'Of the savings on bills; 1 if all are equal.'),
  purchasePriceQoeShare: higher(
    'share',
    'fairness of purchase prices',
    "One minus the standard deviation of the members' mean purchase prices, divided by half the tariff's range.",
  ),
  salePriceQoeShare: higher('share', 'fairness of sale prices', 'The same for their mean sale prices.'),
  purchasePriceMinMaxRatio: higher(
    'ratio',
    'min-max ratio of purchase prices',
    "The lowest of the members' mean purchase prices, divided by the highest.",
  ),
  salePriceMinMaxRatio: higher('ratio', 'min-max ratio of sale prices', 'The same for their sale prices.'),
  leastSavingNanoEur: higher('nanoEUR', 'smallest saving on bills', 'That of the member who saves least.'),
  savingP05NanoEur: percentile('5th'),
  savingP25NanoEur: percentile('25th'),
  savingP50NanoEur: percentile('50th'),
  savingP75NanoEur: percentile('75th'),
  savingP95NanoEur: percentile('95th'),
  greatestSavingNanoEur: neutral('nanoEUR', 'largest saving on bills', 'That of the member who saves most.'),

  welfareEfficiencyShare: higher(
    'share',
    'welfare efficiency',
    'The gains from trade, divided by the largest that the same orders and negotiated trades allow.',
  ),
  valueTappingShare: higher(
    'share',
    'value tapping',
    "The community's gain over grid-only, divided by the largest that the same metered flows allow.",
  ),
  priceOfRegulationNanoEur: lower(
    'nanoEUR',
    'price of regulation',
    "What the policy adds to the community's cost. A run replays its orders and readings unchanged; `simulate compare` uses a second run, in which members respond.",
  ),
  negotiationMessagesPerKwh: lower('1/kWh', 'negotiation messages', 'Per kWh of negotiated trades.'),
  negotiationBytesPerKwh: lower('B/kWh', 'negotiation traffic', 'Per kWh of negotiated trades.'),
  negotiationRoundsPerKwh: lower('1/kWh', 'negotiation rounds', 'Per kWh of negotiated trades.'),
  negotiationSecondsPerKwh: lower('s/kWh', 'negotiation time', 'Per kWh of negotiated trades.'),
  bonusCoverageShare: higher('share', 'bonus coverage', 'Bonuses paid, divided by bonuses earned.'),
  manipulationGainRatio: lower(
    'ratio',
    'manipulation gain',
    "The largest gain from a false order, divided by that member's honest surplus.",
  ),

  priceMaeMicroEurPerKwh: lower(
    'microEUR/kWh',
    'mean price error',
    "The mean absolute error of the chain's prediction for the next step.",
  ),
  priceRmseMicroEurPerKwh: lower('microEUR/kWh', 'RMS price error', 'Its root mean square error.'),
  priceRmaeRatio: lower(
    'ratio',
    'relative price error',
    "The mean price error, divided by that of repeating the previous day's price.",
  ),
  pricePinballMicroEurPerKwh: lower('microEUR/kWh', 'pinball loss', 'The error of predicted quantiles.'),
  tamperDetectionShare: higher(
    'share',
    'tamper detection',
    'Changes that verification detects, of 32 single characters each in a trade proof and a balance proof.',
  ),
  proofBytes: lower('B', 'proof size', 'The larger of those proofs, without the evidence of finality.'),
  proofCheckMs: lower('ms', 'proof check time', 'The median of nine offline checks, while the nodes run.'),

  standAloneCostNanoEur: neutral(
    'nanoEUR',
    'stand-alone cost',
    "The costs without a community, if each home's planner ran its devices against its supplier's tariff. A testnet that lacks a home's data uses the metered flows.",
  ),
  membersSavingsNanoEur: higher(
    'nanoEUR',
    'saving on bills',
    "The stand-alone cost minus the members' cost, plus the public incentive. It leaves out the energy in stores.",
  ),
  membersWorseOff: lower('count', 'members worse off on bills', 'Members whose saving on bills is negative.'),
  standAloneStoredWh: neutral('Wh', 'stand-alone stored energy', 'The stored energy without a community.'),
  sharedWh: higher(
    'Wh',
    'shared energy',
    "Per step, the smaller of the members' metered net exports and net imports.",
  ),
  sharedAgreedWh: neutral(
    'Wh',
    'delivered energy',
    'Shared energy that was agreed by negotiation or auction; an upper bound under protocol 5.',
  ),
  soldAheadExportedWh: neutral('Wh', 'exported sales', 'Agreed sales that the seller then exported.'),
  nettedWh: neutral('Wh', 'netted energy', 'Energy matched between members after metering.'),
  resoldWh: lower('Wh', 'resold energy', 'Energy that the grid bought and sold in one metered step.'),
  tradingSteps: neutral('count', 'trading steps', 'Steps with a negotiated trade or an auction fill.'),
  ownDevicesGainNanoEur: higher(
    'nanoEUR',
    'gain from own devices',
    'What planning saves a home without a community. It is not part of any saving.',
  ),
  schemeIncentiveNanoEur: higher('nanoEUR', 'public incentive', "Italy's payment, from outside the chain."),
};
