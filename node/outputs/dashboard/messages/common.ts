/** Text that several pages share. */
import { listNames } from '../../../platform/util/list-names.ts';
import { many } from './many.ts';

const nameNodes = (names: readonly string[]): string =>
  names.length === 1 ? names[0]! : `${names.length} nodes`;

export const app = {
  name: 'Wattmesh',
  skip: 'Skip to content',
  nav: 'Pages',
  timeZone: (zone: string) =>
    `Steps and readings are in ${zone} time. Times marked UTC are on the nodes' clock.`,
  home: 'My home',
  technical: 'Technical pages',
  blocks: 'Latest blocks',
  noBlocks: 'No blocks yet.',
  laterBlocks: 'New blocks appear here as they arrive.',
  orphaned: 'stale',
  emptyBlock: 'empty',
  transactions: (transactions: string) => `${transactions} tx`,
  blockTitle: (miner: string, time: string, transactions: string, trades: string) =>
    `Mined by ${miner} at ${time}: ${many(transactions, 'transaction')}, ${many(trades, 'trade')}`,
  loading: 'Loading …',
  failed: 'Failed to load data.',
  crashed: 'This page failed to render.',
  tryAgain: 'Try again',
  cancel: 'Cancel',
  badValue: "The node cannot use a value in this form or in the page's address.",
  badValueRemedy: 'Check it, and try again.',
  /** By error code, in place of the node's remedies, which name methods of JSON-RPC. */
  remedies: {
    BLOCK_NOT_FOUND: 'Choose a block on the Ledger page, or try again later.',
    LIGHT_DISABLED: 'Use the dashboard of a full node.',
    PREDICTION_NOT_FOUND: 'Price predictions are issued after each settled step.',
    PROSUMER_NOT_FOUND: 'Choose a member from the list on the Member page.',
    SETTLEMENT_NOT_FOUND: "Choose a step from the member's statement, or wait until this one is settled.",
    TRADE_NOT_FOUND: 'Check the ID, or choose a trade on the Market page.',
    TX_NOT_FOUND: 'Check the ID, or try again once a block includes the transaction.',
  } as Partial<Record<string, string>>,
  number: {
    notNumber: (hasDecimals: boolean) =>
      hasDecimals ? 'Enter a number, such as 12.5 or 12,5.' : 'Enter a whole number.',
    grouped: 'Write the number without a thousands separator.',
    ambiguous: (typed: string, asDecimal: number, asThousands: number) =>
      `${typed} can mean ${asDecimal} or ${asThousands}. Write the one that you mean.`,
    decimals: (most: number) => (most === 0 ? 'Enter a whole number.' : `Use at most ${most} decimals.`),
    range: (min: string, max: string) => `Enter a number from ${min} to ${max}.`,
  },
  table: 'Show as a table',
  chartFailed: 'Failed to load the chart. Reload the page, or use the table below.',
  noData: 'No data yet.',
  shownRows: (first: number, last: number, rows: number) => `Rows ${first} to ${last} of ${rows}`,
  previousRows: 'Previous rows',
  nextRows: 'Next rows',
  showAll: (rows: number) => `Show all ${rows}`,
  search: 'Height, hash, transaction or member',
  searchLabel: 'Search the ledger',
  theme: 'Theme',
  themes: { system: 'System', light: 'Light', dark: 'Dark' },
  block: 'Block',
  step: 'Step',
  final: 'final',
  previous: 'Previous step',
  next: 'Next step',
  latest: 'Latest',
  books: 'Books',
  balanced: 'Balanced',
  unbalanced: 'Not balanced',
  connection: { open: 'live', connecting: 'connecting', lost: 'disconnected', ended: 'ended' },
  token: {
    label: 'RPC token',
    states: { none: 'RPC token', given: 'Token set', refused: 'Token refused' },
    needed: "This needs the node's token.",
    refused: 'The node refused the token. It writes a new one at every start.',
    source: (dataDir?: string) =>
      `You find it in the file ${dataDir ? `${dataDir}/token` : '"token" in the data folder'}.`,
    paste: 'Paste it into the field "RPC token" at the top of this page.',
    enter: 'Enter it in the header',
    forget: 'Forget',
    forgetHint: 'Delete the token from this tab',
  },
  notRenewed: 'Updates failed; this data may be out of date.',
  outage: {
    title: (node: string | undefined, time: string) =>
      `${node ?? 'This node'} has not answered since ${time}.`,
    retries: 'This page resumes when it is back.',
    others: 'These nodes were running at that time, and each has a dashboard:',
    show: 'Show the last state',
    old: 'The page below shows the state at that time.',
  },
  light: {
    notKept: 'A light node does not keep this.',
    askFullNode: 'The dashboard of a full node shows it.',
    openOn: (node: string) => `Open this page on ${node}`,
  },
  manualClock: 'manual clock',
  clock: {
    beforeStart: 'Step 0 begins',
    oneBlock: '+1 block',
    tenBlocks: '+10 blocks',
    oneStep: '+1 step',
    blocksHint: (blocks: number) => `Advance until the chain has grown by ${many(String(blocks), 'block')}`,
    stepHint: 'Advance until one more step is settled',
    advanced: (settledStep: number, height: number) =>
      `${settledStep < 0 ? 'No step is settled yet' : `Step ${settledStep} is settled`}, and the tip is block ${height}.`,
  },
  faults: {
    title: 'Faults',
    none: (nodes: number) =>
      `No faults. ${nodes === 1 ? 'The only node is running' : `All ${nodes} nodes are running and connected`}.`,
    unknown: (node: string) => `${node} serves this page and is being stopped, so the faults are unknown.`,
    notKnown: 'The faults are not known, because the last request failed.',
    stillFinal: 'Blocks from before the fault can still become final.',
    remedies: {
      heal: () => 'Heal',
      start: (names: readonly string[]) => `Start ${nameNodes(names)}`,
      resume: (names: readonly string[]) => `Resume ${nameNodes(names)}`,
      skew: (names: readonly string[]) => (names.length === 1 ? 'Reset the clock' : 'Reset the clocks'),
    },
  },
  action: {
    working: (label: string) => `${label}: working …`,
    took: (time: string) => `(${time})`,
    failed: '(failed)',
    unanswered: 'this node stopped answering before it gave the result',
    stopsUntil: (nodes: readonly string[]) =>
      `${nodes.length > 1 ? `It stops ${listNames(nodes)}. ` : ''}The page stops until you run:`,
    dismiss: 'Close',
  },
  heard: (seconds: number) => (seconds === 0 ? 'now' : `${seconds} s ago`),
  jump: (digit: number) => `Shortcut: g ${digit}`,
  warning: 'Warning:',
  simulated: 'Simulated home: these figures include energy that no meter measured.',
  dataLabels: {
    TESTNET_ENDED: 'finished run',
    HOME_SIMULATED: 'simulated meter readings',
    PRICES_SIMULATED: 'simulated prices',
  },
  safeMode: 'This node is in safe mode:',
} as const;

/** Errors that are expected on a new chain, by error code. */
export const notYet = {
  PREDICTION_NOT_FOUND: 'Price predictions start after the first step is settled.',
} as const;

export const pages = {
  live: 'Live',
  prices: 'Prices',
  market: 'Market',
  ledger: 'Ledger',
  map: 'Map',
  network: 'Network',
  member: 'Member',
  regulator: 'Regulator',
  billing: 'Billing',
} as const;

export const range = {
  label: 'Time range of the charts',
  period: (from: string, until: string) => `${from} to ${until}`,
  from: 'Steps',
  to: 'to',
  earlier: 'Earlier steps',
  later: 'Later steps',
  showAll: 'Show the other steps too',
  wholeRun: 'Whole run',
  latest: 'Latest',
} as const;

export const phases = {
  waiting: 'not open yet',
  orders: 'accepting orders',
  delivery: 'delivering',
  readings: 'accepting readings',
  settlement: 'awaiting settlement',
  settled: 'settled',
} as const;

export const kinds = {
  P2P: 'Negotiated trade',
  AUCTION: 'Auction',
  NETTING: 'Netting',
  GRID_BUY: 'From the grid',
  GRID_SELL: 'To the grid',
} as const;

export const accounts = {
  aggregator: 'Grid',
  'network-operator': 'Network operator',
  fund: 'Community fund',
  treasury: 'Treasury',
  pool: 'Netting pool',
  members: 'Members',
} as const;

export const outcome = {
  runHint: 'against the same homes without a community',
  ownRunHint: 'against the same home without a community',
  meteredHint: 'since the start, against the same energy at grid prices',
  estimate: 'an estimate',
  notes: 'About these figures',
  paid: (amount: string) => `${amount} paid`,
  earned: (amount: string) => `${amount} earned`,
  unknown: 'this node lacks an earlier tariff; use an archive node',
  savingLater: 'Savings appear after the first settled step.',
  sharedHint: 'exported and used by members, since the start',
  loss: (amount: string) => `loss ${amount}`,
  worseOffHint: 'in the whole community',
  largestLoss: (amount: string) => `in the whole community; largest loss ${amount}`,
  lossCauses: (fund: string) =>
    `Levies and penalties are charged at once, while the rewards and refunds that they pay for come later; the fund now holds ${fund}. A member can also lose money on energy that it traded in advance and then did not use or deliver.`,
  losses: {
    title: 'Homes that are worse off',
    ownTitle: 'Why this home is worse off',
    hint: 'The amounts of a row add up to its saving. The gain from sharing is negative where a home lost money on its trades, or on the use of its battery.',
    sharing: 'Gain from sharing',
    levies: 'Levies and penalties',
    rewards: 'Rewards and bonuses',
    refunds: 'Refunds',
    saving: 'Saving',
  },
  of: (part: string, whole: string) => `${part} of ${whole}`,
  basis: (actual: string, atGridPrices: string) =>
    `The totals cover all settled steps: ${actual}, against ${atGridPrices} at grid prices.`,
  runBasis:
    "The totals cover the whole run. The saving is that of the run's summary. It compares with simulated homes, and counts the energy left in their batteries, cars and water heaters.",
  estimated: (readings: string) =>
    `The totals are estimates: they include ${many(readings, 'estimated or late reading')}. A late reading counts in the step in which it arrived.`,
  day: 'Energy over the day',
  days: 'Energy over several days',
  views: { sources: 'By source', homes: 'Load, PV and battery' },
  sourcesCaption: 'Each bar shows where the energy of one step came from. Surplus is below zero.',
  unknownHomes: (homes: number) =>
    `Use and solar output are unknown for ${homes === 1 ? 'one home' : `${homes} homes`}, of which only metered energy is shown.`,
  homesCaption:
    'Energy per settled step. Below zero: energy given to others or the grid, or a battery that charges.',
  notYet: 'No settled steps to show yet.',
  series: {
    own: 'Own solar and battery',
    p2p: 'Negotiated',
    market: 'Local market',
    imported: 'Grid import',
    exported: 'Grid export',
    shared: 'Shared',
    load: 'Load',
    pv: 'PV',
    battery: 'Battery',
  },
} as const;
