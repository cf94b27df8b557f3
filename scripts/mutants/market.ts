/** Bugs in clearing, settlement, the regulator, observations and the ledger. */
import type { Mutant } from './interface.ts';

type Entry = Omit<Mutant, 'class'>;

const CLEARING: readonly Entry[] = [
  {
    name: 'tie-by-account',
    file: 'node/chain/market/order-book.ts',
    find: 'return hash >>> 0;',
    replace: 'return order.account;',
    why: 'equal orders are served in the order of accounts',
  },
  {
    name: 'zone-fee-not-halved',
    file: 'node/chain/market/fees.ts',
    find: 'policy.networkFeeBps) / (2 * BPS_ONE)',
    replace: 'policy.networkFeeBps) / BPS_ONE',
    why: 'each leg bears the whole network fee',
  },
  {
    name: 'reservation-kept',
    file: 'node/chain/market/clear.ts',
    find: 'for (const order of all) reserve(context, order.account, -worstCaseNanoEur(order));',
    replace: '',
    why: 'credit that was reserved for an order is never released',
  },
  {
    name: 'bonus-rounded-up',
    file: 'node/chain/market/clear.ts',
    find: 'cost - ceilDiv(cost * one, buyerBps)',
    replace: 'cost - (cost * one) / buyerBps',
    why: "a buyer's bonus is rounded against the fund",
  },
  {
    name: 'bonus-from-operator',
    file: 'node/chain/market/clear.ts',
    find: 'ledger.transfer(FUND, seller, sellerBonus);',
    replace: 'ledger.transfer(NETWORK_OPERATOR, seller, sellerBonus);',
    why: 'a bonus is paid from the wrong account',
  },
  {
    name: 'fee-without-miner',
    file: 'node/chain/market/clear.ts',
    find: 'ledger.transfer(NETWORK_OPERATOR, context.author, (fee * minerShareBps) / BigInt(BPS_ONE));',
    replace: '',
    why: "the miner's share of the fee is not paid",
  },
  {
    name: 'median-is-upper',
    file: 'node/chain/market/observations.ts',
    find: '[Math.floor((values.length - 1) / 2)]!',
    replace: '[Math.ceil((values.length - 1) / 2) + 1]!',
    why: 'the highest of three reports is taken',
  },
  {
    name: 'two-reports-suffice',
    file: 'node/chain/market/observations.ts',
    find: 'MIN_REPORTS = 3',
    replace: 'MIN_REPORTS = 2',
    why: 'one liar of two decides the price',
  },
  {
    name: 'order-window-longer',
    file: 'node/chain/market/windows.ts',
    find: 'return { fromMs: start - genesis.params.orderWindowMs, untilMs: start };',
    replace:
      'return { fromMs: start - genesis.params.orderWindowMs, untilMs: start + genesis.params.spacingMs };',
    why: 'orders are taken after the gate has closed',
  },
];

const SETTLEMENT: readonly Entry[] = [
  {
    name: 'money-from-nowhere',
    file: 'node/chain/market/ledger.ts',
    find: 'entry(from).debitNanoEur += amountNanoEur;',
    replace: 'entry(from).debitNanoEur += amountNanoEur - (amountNanoEur % 2n);',
    why: 'an odd amount is credited whole and debited short',
  },
  {
    name: 'aggregator-without-fee',
    file: 'node/chain/market/tariff.ts',
    find: 'sellMicroEurPerKwh: referenceMicroEurPerKwh - margin,',
    replace: 'sellMicroEurPerKwh: referenceMicroEurPerKwh,',
    why: 'the aggregator buys without its fee',
  },
  {
    name: 'margin-rounded-down',
    file: 'node/chain/market/tariff.ts',
    find: 'Math.ceil((Math.abs(referenceMicroEurPerKwh) * feeBps) / BPS_ONE)',
    replace: 'Math.floor((Math.abs(referenceMicroEurPerKwh) * feeBps) / BPS_ONE)',
    why: 'a fraction of the margin is given to the member',
  },
  {
    name: 'member-0-not-settled',
    file: 'node/chain/market/settle.ts',
    find: 'for (let member = 0; member < state.memberCount(); member++) {',
    replace: 'for (let member = 1; member < state.memberCount(); member++) {',
    why: 'a member is left out of the settlement',
  },
  {
    name: 'substitution-not-corrected',
    file: 'node/chain/market/meter.ts',
    find: 'isFinal ? 0 : account.substitutedWh - correctedWh',
    replace: 'account.substitutedWh',
    why: 'what a substituted reading settled is credited again and again',
  },
  {
    name: 'reading-counted-twice',
    file: 'node/chain/market/meter.ts',
    find: 'importRegisterWh: reading.importRegisterWh,\n    exportRegisterWh',
    replace: 'importRegisterWh: account.importRegisterWh,\n    exportRegisterWh',
    why: 'the import register stays behind, so that its energy is settled again',
  },
  {
    name: 'penalty-not-paid',
    file: 'node/chain/market/settle.ts',
    find: 'ledger.transfer(metered.member, FUND, penalty);',
    replace: '',
    why: 'the surcharge stands in the receipt only',
  },
  {
    name: 'penalty-rounded-down',
    file: 'node/chain/protocol/units.ts',
    find: 'return Math.ceil((priceMicroEurPerKwh * factorBps) / BPS_ONE);',
    replace: 'return Math.floor((priceMicroEurPerKwh * factorBps) / BPS_ONE);',
    why: 'what somebody pays is rounded down',
  },
  {
    name: 'counter-off-by-one',
    file: 'node/chain/market/policies/tiers.ts',
    find: 'count >= tier.threshold &&',
    replace: 'count > tier.threshold &&',
    why: 'a tier is reached one step late',
  },
  {
    name: 'balanced-counts-as-grid',
    file: 'node/chain/market/policies/maximise-p2p.ts',
    find: 'penalisedWh > 0 ?',
    replace: 'penalisedWh + audited.gridSoldWh > 0 ?',
    why: 'who sells to the aggregator is counted as a buyer',
  },
  {
    name: 'usage-forgets-a-week',
    file: 'node/chain/market/meter.ts',
    find: 'firstDay && firstInHour ? 0 : before',
    replace: 'firstInHour ? 0 : before',
    why: 'the largest import of an hour is the last one',
  },
  {
    name: 'settled-before-readings',
    file: 'node/chain/market/pipeline.ts',
    find: 'readingWindow(genesis, nextToSettle).untilMs : Infinity',
    replace: 'readingWindow(genesis, nextToSettle).fromMs : Infinity',
    why: 'a step is settled before its readings can come',
  },
  {
    name: 'three-phases',
    file: 'node/chain/market/pipeline.ts',
    find: 'MAX_PHASES_PER_BLOCK = 4',
    replace: 'MAX_PHASES_PER_BLOCK = 3',
    why: 'a block performs fewer due phases than the rule says',
  },
];

const PREDICTION: readonly Entry[] = [
  {
    name: 'prediction-of-the-past',
    file: 'node/chain/market/prediction/window.ts',
    find: 'Math.max(1, Math.ceil((step - newest) / stepsPerDay))',
    replace: 'Math.max(1, Math.floor((step - newest) / stepsPerDay))',
    why: 'the usual value looks at a step that nothing is known of yet',
  },
  {
    name: 'prediction-forgets-bonus',
    file: 'node/chain/market/clear.ts',
    find: 'fee + toFund - buyerBonus;',
    replace: 'fee + toFund;',
    why: 'what buyers paid is too high by their bonuses',
  },
  {
    name: 'prediction-errors-off-by-one',
    file: 'node/chain/market/prediction/predict.ts',
    find: 'state.forecastPrice(step - i, i)',
    replace: 'state.forecastPrice(step - i, Math.max(0, i - 1))',
    why: 'the error of a horizon is that of the horizon before',
  },
  {
    name: 'prediction-for-the-expelled',
    file: 'node/chain/market/prediction/predict.ts',
    find: 'if (household.status !== STATUS.active) continue;',
    replace: '',
    why: 'expelled members go on being predicted',
  },
  {
    name: 'prediction-counts-options',
    protocol: '7',
    file: 'node/chain/market/prediction/book.ts',
    find: 'Math.floor(optionalWh / OPTION_DIVISOR)',
    replace: 'optionalWh',
    why: "a battery's cheap bid counts as demand that the aggregator will serve",
  },
  {
    name: 'prediction-learns-without-purchases',
    protocol: '7',
    file: 'node/chain/market/prediction/predict.ts',
    find: 'askedMicroEurPerKwh > 0 && !isStandIn',
    replace: 'askedMicroEurPerKwh > 0',
    why: 'the wholesale price of a step without purchases is learned as a price that members paid',
  },
  {
    name: 'prediction-sun-at-greenwich',
    protocol: '7',
    file: 'node/chain/market/prediction/homes.ts',
    find: '- HALF_TURN + longitude',
    replace: '- HALF_TURN',
    why: 'the first day expects the sun at the wrong hours',
  },
  {
    name: 'trial-auction-at-another-price',
    protocol: '7',
    file: 'node/chain/market/step-auction.ts',
    find: 'last.given.wholesaleMicroEurPerKwh === wholesaleMicroEurPerKwh &&',
    replace: '',
    why: "a step clears under the prediction's forecast price instead of its own",
  },
];

export const MARKET: readonly Mutant[] = [...CLEARING, ...SETTLEMENT, ...PREDICTION].map((entry) => ({
  ...entry,
  class: 'market',
}));
