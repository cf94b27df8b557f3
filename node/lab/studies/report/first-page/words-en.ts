/** The page for neighbours, in English. */
export const EN = {
  locale: 'en-GB',
  title: '{name}: what sharing electricity would bring',
  basis: 'Members: {members}. Calculated for {from} to {to}.',
  range: '{low} to {high}',
  saves: 'Together, the members would save {amount} a year.',
  loses: 'Together, the members would pay {amount} more a year.',
  savesNothing: 'Sharing would save nothing.',
  share: 'That is {percent} of the {cost} that they would pay without the community.',
  shareToday:
    'If everyone carries on as today, they save {amount}: {percent} of the {cost} that they would pay alone.',
  shareBest:
    'If all devices run at the best times, they save {amount}: {percent} of the {cost} that they would then pay alone.',
  incomeShare: 'Without the community they would earn {cost} a year.',
  incentive: 'The saving includes the GSE incentive for shared electricity: {amount} a year.',
  grant: 'The saving includes {amount} from a one-off grant, which is not repeated every year.',
  ownDevices:
    'Running batteries, cars and water heaters at the right times brings another {amount} a year. That needs no community.',
  possibleOwnDevices:
    'Running batteries, cars and water heaters at the best times could bring up to {amount} a year besides. That needs no community.',
  seasonal:
    'The data covers only {days} of 365 days, in which the saving is {amount}. The yearly figures assume that the whole year is like these days. Sunshine and consumption change with the seasons, so a real year can be very different.',
  storedLess:
    'The batteries end emptier than without the community, so the yearly saving is about {amount} too high.',
  storedMore:
    'The batteries end fuller than without the community, so the yearly saving is about {amount} too low.',
  synthetic: 'Some or all of the consumption and solar output is modelled, not measured.',
  nobodyLoses: 'Nobody would pay more than without the community.',
  losers: 'Would pay more than without the community, per year: {names}.',
  storedLosers:
    'These members show a loss only because their batteries end fuller, with energy that they have not used yet: {names}.',
  possibleLosers: 'Might pay more than without the community, per year up to: {names}.',

  peaksTitle: 'The highest load on the grid',
  peakCase: 'All members together',
  importPeak: 'Highest draw, kW',
  exportPeak: 'Highest feed-in, kW',
  peakPlanned: 'With planning',
  peakUnplanned: 'Without planning',
  peakWithPolicy: 'With the policy',
  peakWithoutPolicy: 'Without the policy',
  peakEstimate: 'estimate',
  peaksNote:
    'Without planning, cars and water heaters charge at once, and each battery serves only its own home. The figures are averages over one time step; brief peaks are higher.',
  importPeakName: 'the highest draw from the grid',
  exportPeakName: 'the highest feed-in',
  planningRaises: 'Planning raises {peak} from {from} to {to} kW.',
  policyRaises: 'The policy raises {peak} from {from} to {to} kW.',
  controlledRaises: 'Planning and the control program together raise {peak} from {from} to {to} kW.',
  allRaises: 'Planning, the control program and the policy together raise {peak} from {from} to {to} kW.',
  bothRaises: 'Planning and the policy together raise {peak} from {from} to {to} kW.',
  shortfalls:
    'The grid connection is too small to charge the car or heat the water in time. This energy is missing in the period, and is not in the costs: {names}.',

  membersTitle: 'Who takes part, and what each saves',
  member: 'Member',
  equipment: 'Equipment',
  tariff: "Supplier's prices per kWh",
  standAlone: 'Cost alone, {currency} a year',
  saving: 'Saving from sharing, {currency} a year',
  percent: 'Saving in percent',
  ownGain: 'Gain from own devices, {currency} a year',
  total: 'Total',
  bestTotal: 'Total, at best',
  pv: 'solar panels {size} kWp',
  unsizedPv: 'solar panels',
  battery: 'battery {size} kWh',
  heatPump: 'heat pump',
  car: 'electric car',
  waterHeater: 'water heater',
  exportLimit: 'feed-in limited to {size} kW',
  noEquipment: 'none',
  prices: 'buying {buy}, selling {sell}',
  fixedCharges: 'plus fixed charges',
  commonTariff: 'Everyone has the same supplier prices, in {currency} per kWh with taxes: {prices}.',
  ownTariffs: 'Supplier prices are in {currency} per kWh, with taxes.',
  aloneNote: '"Cost alone" is what a member would pay its supplier with the same equipment and no community.',
  incomeNote: 'A negative cost is income; the percentage then shows how much the income rises.',
  beyondCostNote: 'Above 100\u00a0%, a bill turns into income.',
  rangeNote:
    'One end of a range assumes that everyone carries on as today. The other assumes that all devices run at the best possible times, which real homes do not quite reach.',
  rowsNote:
    'The members\' rows assume that everyone carries on as today. "Total, at best" assumes perfect control and sharing, which real homes do not quite reach; how it is divided depends on the prices that the members agree on.',
  possibleOwnGainNote:
    '"Gain from own devices" is the most that charging at the best times could bring without a community. Only "Total, at best" deducts it from the uncontrolled cost.',
  ownGainNote:
    '"Gain from own devices" comes from planning when they charge. "Cost alone" already includes it.',

  variantsTitle: 'Which option pays back when',
  variant: 'Option',
  investment: 'Investment, {currency}',
  yearlyGain: 'Gain of all members, {currency} a year',
  payback: 'Pays back after',
  variantLosers: 'Worse off than today',
  years: '{years} years',
  atOnce: 'no investment',
  never: 'never',
  atBest: '{years} years at best, possibly never',
  afterLifetime: 'longer than its life of {years} years',
  maybeAfterLifetime: 'possibly longer than its life of {years} years',
  possibly: 'possibly {names}',
  nobody: 'nobody',

  paysBack: '"{name}" pays back after {years} years for those who pay for it.',
  paysBackAtBest: '"{name}" pays back after {years} years at best for those who pay for it, possibly never.',
  paysBackLate: '"{name}" would need {years} years to pay back for those who pay for it, but lasts {life}.',
  paysBackNever: '"{name}" never pays back for those who pay for it.',
  ownersPay: 'The {investment} are paid by {names}, for a gain of {gain} a year.',
  pessimisticYears: 'In the pessimistic case it pays back after {years}.',
  pessimisticNever: 'In the pessimistic case it never pays back.',
  soonest: 'Of the investments below, it is the quickest to pay back if everyone carries on as today.',
  optionGains: 'With "{name}", the members together would gain {amount} a year.',
  optionLoses: 'With "{name}", the members together would pay {amount} more a year.',
  owners: 'Who pays',
  memberCount: '{count} members',
  ownersGain: 'Their gain, {currency} a year',
  pessimisticPayback: 'Pessimistic case',
  gainNote: 'Gains are against today, after upkeep. The payback counts only the gain of those who pay.',
  bestSizeNote: 'Of the sizes tried, "{name}" is the best for those who pay.',
  gainsTitle: 'What each member gains, in {currency} a year',
  todayTitle: 'The members today, without these options',
  load: 'Consumption, kWh a year',
  uncontrolled: 'Uncontrolled cost, {currency} a year',
  uncontrolledNote:
    '"Uncontrolled cost" is what a member pays its supplier with no community, and with no device timed to prices.',

  noTariff:
    'The electricity prices are placeholders. Do not decide on these figures before the real prices are entered.',
  noCharges:
    'No charges on shared electricity were entered. On the public grid it usually pays network charges and levies, which lower the gain. Ask your grid operator.',
  noLocation: 'No location was entered, so sunshine and temperatures may be those of another country.',
  seasonalOptions:
    'The data covers only {days} of 365 days. Yearly figures and paybacks assume that the whole year is like these days, so a real year can be very different.',

  assumptionsTitle: 'What these figures assume',
  today: 'today',
  yieldTopic: 'Solar yield',
  modelledYield:
    '{kwh} kWh per kWp a year, modelled for unshaded panels facing {direction} at {tilt}°, with 14\u00a0% losses',
  statedYield: '{kwh} kWh per kWp a year, modelled from the yield that was entered',
  measuredYield: '{kwh} kWh per kWp a year, from measured output',
  compass: 'north,north-east,east,south-east,south,south-west,west,north-west',
  climate:
    'Weather: modelled on the long-term sunshine and temperature near {towns}. Real sunshine can differ by 5 to 10\u00a0%, and more in mountains.',
  alps: 'In Alpine valleys this is several degrees too cold, and above 1,000 m too warm. Shade from mountains is left out.',
  fjords: 'In western Norway the modelled sunshine can be 20\u00a0% too high.',
  tooDark: 'In this region the modelled sunshine is up to 5\u00a0% too low.',
  outsideEurope: 'Outside Europe these averages are coarse and unchecked.',
  remote: 'That place is over 300 km away, so check the location.',
  weatherFile: 'Weather: from the file {file}.',
  loadTopic: 'Consumption',
  measuredLoad: 'measured',
  billedLoad: "the yearly amount that was entered, spread over the hours like an average home's",
  estimatedLoad: 'not measured, but modelled from residents, living area and heating',
  sharedTopic: 'Shared electricity',
  sharedFree:
    'neighbours pay the producer {price} {currency} per kWh, and no charges for the network or levies',
  sharedCharged:
    'neighbours pay the producer {price} {currency} per kWh, plus {charges} in network charges and levies',
  invoicedPrices: 'members pay {buy} {currency} per kWh with VAT, and producers get {sell}',
  invoicedOnTop: "this comes on top of the suppliers' bills",
  invoicedCharges: 'network charges and levies add {charges}',
  invoicedFee: 'each member pays a fee of {amount} a month',
  invoicedIncentive: 'the community keeps {percent}\u00a0% of the incentive',
  invoicedRest: 'what the community keeps is not counted as a saving',
  upkeepTopic: 'Upkeep',
  upkeep: '{amount} a year',
  noUpkeep: 'none is counted',
  otherSavings: 'outweighed by other savings, by {amount} a year',
  lifetimeTopic: 'Life of the equipment',
  lifetime: '{years} years',
  future:
    'Prices and output stay as they are, with no loans or income tax. Those who pay count as worse off if their money earns less than {percent}\u00a0% a year.',
  pessimisticCase:
    'Pessimistic case: {yield}\u00a0% less solar yield, {prices}\u00a0% lower prices for buying and selling, and no device timed to prices.',

  appendix: 'Appendix: technical details',
};

export type Words = typeof EN;
