/** Checks the rows of a run's `decisions.csv` against its other files, and against what each home did next. */

import { sumBy } from '../../node/platform/util/sums.ts';

type Row = Record<string, string>;

/** What is known of one home in one step. */
interface Facts {
  /** Its row of `prosumer_stats.csv`. */
  stats: Row;
  plan: Row;
  /** 1 for a seller, -1 for a buyer. */
  sign: number;
  limit: number;
  signedWh: number;
  /** Its rows after the one that is checked. */
  later: Row[];
}

/** A claim, and whether it holds. The numbers are those that the pattern captures. */
type Claim = [name: string, pattern: RegExp, holds: (numbers: number[], row: Row, facts: Facts) => boolean];

const isSuspended = ({ stats }: Facts): boolean => stats.status === 'suspended';
const isSignature = ({ event }: Row): boolean => event === 'accept' || event === 'contract';
const priceOf = (row: Row): number => Number(row.price_micro_eur_per_kwh);

/** Whether a range is the outer third or tenth of the grid's prices, at the end that is worst for the home. */
function isTariffEnd(least: number, most: number, { stats, sign }: Facts): boolean {
  // The pool's price lies midway between the feed-in price and the purchase price less charges.
  const sell = Number(stats.grid_sell_micro_eur_per_kwh);
  const buy = 2 * Number(stats.pool_price_micro_eur_per_kwh) - sell;

  const hasWidth = [3, 10].some((parts) => Math.abs(most - least - (buy - sell) / parts) <= 1);
  return hasWidth && (sign > 0 ? least === sell : Math.abs(most - buy) <= 1);
}

/** A suspended home's signatures may never have reached a block. */
function sumAgreedWh(facts: Facts): number {
  const { bought_from_members_wh: bought, sold_to_members_wh: sold } = facts.stats;
  return isSuspended(facts) ? Number(bought) + Number(sold) : facts.signedWh;
}

const PLAN_CLAIMS: Claim[] = [
  ['battery', /battery/, (_, __, { stats }) => Number(stats.battery_capacity_wh) > 0],
  [
    'battery offer',
    /^the battery can (?:spare|use) (\d+) Wh/,
    ([wh], row, { stats }) => wh === Number(row.energy_wh) && wh <= Number(stats.battery_capacity_wh),
  ],
  [
    'home offer',
    /^the home can \w+ (\d+) Wh .*, (\d+) Wh of it/,
    ([wh, part], row) => wh === Number(row.energy_wh) && part! < wh,
  ],
  [
    'deficit',
    /^deficit of (\d+) Wh/,
    ([wh], row) => row.event !== 'plan-sell' && Number(row.energy_wh) <= wh!,
  ],
  [
    'surplus',
    /^surplus of (\d+) Wh/,
    ([wh], row) => row.event !== 'plan-buy' && Number(row.energy_wh) <= wh!,
  ],
  [
    'balance',
    /^(?:an imbalance of|the battery balances all but) (\d+) Wh/,
    ([wh], row) => wh! < 10 && row.event === 'plan-none',
  ],
  [
    'random limit',
    /^(?:deficit|surplus)(?:.*; limit drawn at random between (-?\d+) and (-?\d+)(?:, then tightened from (-?\d+))?)?/,
    ([least, most, first], row, { limit, sign }) => {
      const drawn = Number.isNaN(first) ? limit : first!;
      return row.event === 'plan-none' || (least! <= drawn && drawn <= most! && sign * (limit - drawn) >= 0);
    },
  ],
  ['suspension', /suspended/, (_, __, facts) => isSuspended(facts)],
  [
    'range',
    /at random between (-?\d+) and (-?\d+)/,
    ([least, most], _, facts) => isTariffEnd(least!, most!, facts),
  ],
  [
    'withheld order',
    /Wh (?:are left and )?withheld/,
    (_, __, { stats }) => stats.trading_price_micro_eur_per_kwh === '',
  ],
  ['netting', /left to netting$/, (_, row) => row.event === 'plan-none'],
];

const NEGOTIATION_CLAIMS: Claim[] = [
  ['intent', /expects -?\d+, limit (-?\d+)$/, ([limit], _, facts) => limit === facts.limit],
  [
    'out of reach',
    /^the limit (-?\d+) is out of reach of the expected price (-?\d+)/,
    ([limit, expected], _, facts) =>
      limit === facts.limit &&
      facts.sign * (limit - expected!) > 0 &&
      facts.later.every(({ event }) => event === 'end'),
  ],
  [
    'gain',
    /^(\d+) Wh available, fee (\d+), expected gain (-?\d+) .*proposes (-?\d+)/,
    ([wh, fee, gain, price], row, { sign, limit }) =>
      wh === Number(row.energy_wh) &&
      price === priceOf(row) &&
      gain === (sign > 0 ? price - limit : limit - price - fee!),
  ],
  [
    'target met',
    /^(-?\d+) meets the target (-?\d+)/,
    ([price, target], row, { sign, limit }) =>
      price === priceOf(row) && sign * (price - target!) >= 0 && sign * (target! - limit) >= 0,
  ],
  [
    'target missed',
    /^(-?\d+) misses the target (-?\d+)/,
    ([price, target], _, { sign }) => sign * (price! - target!) < 0,
  ],
  [
    'counter-offer',
    /^would settle for (-?\d+) now/,
    ([price], row, { sign, limit }) => price === priceOf(row) && sign * (price - limit) >= 0,
  ],
  [
    'filled',
    /^no trade is possible: filled/,
    (_, __, { plan, signedWh }) => Number(plan.energy_wh) - signedWh < 10,
  ],
  [
    'remainder',
    /^(\d+) of (\d+) Wh/,
    ([leftWh, wh], _, facts) => wh === Number(facts.plan.energy_wh) && leftWh === wh - sumAgreedWh(facts),
  ],
  [
    'auction',
    /^([1-9]\d*) of \d+ Wh go on to the auction/,
    (_, __, facts) =>
      !isSuspended(facts) && facts.stats.trading_price_micro_eur_per_kwh === String(facts.limit),
  ],
];

/** These report a message, a block or the lack of one, and say nothing that the files could contradict. */
const EVENT_REASONS =
  /^(rejected: |no trade is possible: |no suitable partner|both have signed|on the chain|not on the chain|a reorganisation|proposals crossed|refused or unreachable|no response|did not countersign|message budget|round limit|\d+ partners had|the counter-offer came|the energy is already|accepted late|trade quota)/;

function auditRow(row: Row, facts: Facts): string[] {
  const claims = [...PLAN_CLAIMS, ...NEGOTIATION_CLAIMS].flatMap(([name, pattern, holds]) => {
    const match = pattern.exec(row.reason!);
    return match === null ? [] : { name, isTrue: holds(match.slice(1).map(Number), row, facts) };
  });

  if (claims.length === 0 && !EVENT_REASONS.test(row.reason!)) return ['unknown wording'];
  return claims.flatMap(({ name, isTrue }) => (isTrue ? [] : name));
}

/** Lists the false statements of a run with the default strategy and netting, each beginning with the name of its claim. */
export function auditReasons(decisions: readonly Row[], prosumerStats: readonly Row[]): string[] {
  const rowsByHome = Map.groupBy(decisions, ({ home, step }) => `${home} in step ${step}`);

  return prosumerStats.flatMap((stats) => {
    const where = `${stats.id} in step ${stats.step}`;
    const rows = rowsByHome.get(where) ?? [];
    const plan = rows.find(({ event }) => event!.startsWith('plan-'));
    if (plan === undefined) return `no plan: ${where}`;

    const signedWh = sumBy(rows.filter(isSignature), (row) => Number(row.energy_wh));
    const known = { stats, plan, signedWh, sign: plan.event === 'plan-sell' ? 1 : -1, limit: priceOf(plan) };
    const faults = rows.flatMap((row, i) =>
      auditRow(row, { ...known, later: rows.slice(i + 1) }).map((name) => `${name}: ${where}: ${row.reason}`),
    );

    const isNamed = stats.status !== 'suspended' || rows.some(({ event }) => event === 'suspended');
    return isNamed ? faults : [...faults, `unnamed suspension: ${where}`];
  });
}
