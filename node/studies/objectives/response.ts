/**
 * Members that respond to the factors of a policy, for experiments with objectives. Not a forecast of any community.
 *
 * A member values its next act by auditing it with the objective itself: what the bonus or penalty factor would be at
 * the end if it went on like this, times the reference price and its `patience`; with none it answers today's factors
 * only. It moves flexible load, charges and discharges, takes care with its forecast and sets limit prices where that is
 * worth more to it than its own dislike of doing so. Floats: nothing here is part of a chain.
 */

import { INITIAL_STANDING } from '../../market/policies/decisions.ts';
import type { AuditedMember, Standing } from '../../market/policies/interface.ts';
import { auditStep } from '../../market/policies/objectives.ts';
import type { Policy } from '../../protocol/types.ts';
import { BPS_ONE } from '../../protocol/units.ts';
import { getOrInsert } from '../../util/maps.ts';

/** What one battery charges or discharges in a step at most. */
const BATTERY_LIMIT_WH = 2500;
const EFFICIENCY = 0.9;

/** The parts of a policy that members answer to. */
export type ResponsePolicy = Pick<
  Policy,
  'objective' | 'aggregatorFeeBps' | 'bonusTiers' | 'penaltyTiers'
> & {
  /** How much of a factor to come counts for members today, 0..1. */
  patience: number;
};

/** Load that may run in any step of a range; by its last step it must. */
export interface Chunk {
  fromStep: number;
  untilStep: number;
  energyWh: number;
  /** What running it earlier must be worth, drawn per chunk. */
  dislikeMicroEurPerKwh: number;
  done: boolean;
}
export interface Household {
  pvWh: number[];
  /** Without the chunks. */
  loadWh: number[];
  /** Forecast error of net generation per step, Wh. */
  errorWh: number[];
  capacityWh: number;
  chunks: Chunk[];
  wearMicroEurPerKwh: number;
  effortMicroEurPerKwh: number;
  /** Per step, where in its range the limit price lies, 0..1. */
  dice: number[];
}
export interface World {
  steps: number;
  referenceMicroEurPerKwh: number;
  homes: Household[];
  wholesale: number[];
  /** Expected export less import of the community, before any response. */
  expectedNetWh: number[];
  /** The smaller of expected supply and demand by the larger: the chance of the longer side to trade inside. */
  matchedShare: number[];
}

// ── What an act is worth under an objective ─────────────────────────────────────────────────────────────────────────

const IDLE = { importWh: 0, exportWh: 0, boughtWh: 0, soldWh: 0, gridBoughtWh: 0, gridSoldWh: 0 };
const ACTS = {
  useLocal: { ...IDLE, importWh: 1000, boughtWh: 1000 },
  useGrid: { ...IDLE, importWh: 1000, gridBoughtWh: 1000 },
  sellLocal: { ...IDLE, exportWh: 1000, soldWh: 1000 },
  sellGrid: { ...IDLE, exportWh: 1000, gridSoldWh: 1000 },
  useMore: { ...IDLE, importWh: 1300, boughtWh: 1000, gridBoughtWh: 300 },
  useLess: { ...IDLE, importWh: 700, boughtWh: 1000, gridSoldWh: 300 },
  sellMore: { ...IDLE, exportWh: 1300, soldWh: 1000, gridSoldWh: 300 },
  sellLess: { ...IDLE, exportWh: 700, soldWh: 1000, gridBoughtWh: 300 },
} as const;
const NEIGHBOURS = {
  surplus: { ...IDLE, exportWh: 1000, gridSoldWh: 1000 },
  shortage: { ...IDLE, importWh: 600, gridBoughtWh: 600 },
};
type Act = keyof typeof ACTS;

const knownValues = new WeakMap<ResponsePolicy, Map<string, number>>();

export interface Prospect {
  policy: ResponsePolicy;
  standing: Standing;
  /** Steps left until the end. */
  left: number;
  surplus: boolean;
  wholesale: number;
  reference: number;
}

/** What an act is worth beyond its price, microEUR/kWh: by the factors that following it to the end of the day brings. */
export function actValue(given: Prospect, act: Act): number {
  const { policy, standing, left, surplus, wholesale, reference } = given;
  const dear = wholesale > reference;
  const known = knownValues.get(policy) ?? new Map<string, number>();
  knownValues.set(policy, known);
  const key = `${act} ${standing.rewardCount} ${standing.penaltyCount} ${left} ${surplus} ${dear}`;
  const shareBps = getOrInsert(known, key, () => {
    const neighbour = surplus ? NEIGHBOURS.surplus : NEIGHBOURS.shortage;
    const members = [ACTS[act], neighbour, neighbour, neighbour].map(
      (energies, member): AuditedMember => ({ member, metering: 'exact', ...energies }),
    );
    const prices = {
      wholesaleMicroEurPerKwh: dear ? reference + 1 : reference,
      defaultWholesaleMicroEurPerKwh: reference,
    };
    const audit = (ahead: number) =>
      auditStep(policy, { step: 0, nextStepToClear: 1, members, ...prices }, () => ({
        ...standing,
        rewardCount: standing.rewardCount + ahead,
        penaltyCount: standing.penaltyCount + ahead,
      }))[0]!.standing;
    const [next, last] = [audit(0), audit(left)];
    const gain = next.rewardCount > standing.rewardCount ? last.bonusBps - standing.bonusBps : 0;
    const loss = next.penaltyCount > standing.penaltyCount ? last.penaltyBps - standing.penaltyBps : 0;
    return gain - loss;
  });
  return (policy.patience * shareBps * wholesale) / BPS_ONE;
}

// ── A member's plan for one step ────────────────────────────────────────────────────────────────────────────────────

export interface Situation {
  world: World;
  policy: ResponsePolicy;
  home: Household;
  standing: Standing;
  storedWh: number;
  step: number;
}

export const prospectAt = ({ policy, standing, step, world }: Situation, hour: number): Prospect => ({
  policy,
  standing,
  left: world.steps - step,
  surplus: world.expectedNetWh[hour]! > 0,
  wholesale: world.wholesale[hour]!,
  reference: world.referenceMicroEurPerKwh,
});

const marginOf = ({ aggregatorFeeBps }: ResponsePolicy): number => aggregatorFeeBps / BPS_ONE;

/** What one more kWh of use costs a member in some hour, as it sees it. */
function costOfUse(given: Situation, hour: number): number {
  const prospect = prospectAt(given, hour);
  const { standing, home } = given;
  const { wholesale, surplus } = prospect;
  const bonus = standing.bonusBps / BPS_ONE;
  const margin = marginOf(given.policy);
  const matched = given.world.matchedShare[hour]!;
  if (home.pvWh[hour]! - home.loadWh[hour]! > (home.chunks[0]?.energyWh ?? 0)) {
    const local = wholesale * bonus + actValue(prospect, 'sellLocal');
    const grid = (1 - margin) * wholesale + actValue(prospect, 'sellGrid');
    return surplus ? matched * local + (1 - matched) * grid : local;
  }
  const local = wholesale / bonus - actValue(prospect, 'useLocal');
  const grid = ((1 + margin) * wholesale * standing.penaltyBps) / BPS_ONE - actValue(prospect, 'useGrid');
  return surplus ? local : matched * local + (1 - matched) * grid;
}

function flexibleWh(given: Situation): number {
  const { home, step } = given;
  let runsWh = 0;
  for (const chunk of home.chunks) {
    if (chunk.done || step < chunk.fromStep) continue;
    const costAt = (hour: number) =>
      costOfUse(given, hour) + (hour === chunk.untilStep ? 0 : chunk.dislikeMicroEurPerKwh);
    const now = costAt(step);
    let best = true;
    for (let hour = step + 1; hour <= chunk.untilStep; hour++) if (costAt(hour) < now) best = false;
    if (!best) continue;
    chunk.done = true;
    runsWh += chunk.energyWh;
  }
  return runsWh;
}

/** Battery: charge (above 0) from neighbours' surplus or discharge (below 0) to them beyond the member's own need. */
function batteryForOthersWh(given: Situation, netWh: number): number {
  const { home, step, storedWh, world, standing } = given;
  if (home.capacityWh === 0) return 0;
  const prospect = prospectAt(given, step);
  // Who plans more than a fair share of what the community is expected to need would make it need the opposite.
  const shareWh = Math.min(
    BATTERY_LIMIT_WH,
    Math.round(Math.abs(world.expectedNetWh[step]!) / (world.homes.length / 3)),
  );
  const later = Array.from({ length: world.steps - step - 1 }, (_, ahead) => step + 1 + ahead);
  if (prospect.surplus) {
    if (netWh > 0) return 0;
    const needWh = later.reduce((wh, hour) => wh + Math.max(0, home.loadWh[hour]! - home.pvWh[hour]!), 0);
    const dearest = Math.max(...later.map((hour) => costOfUse(given, hour)));
    const worth = dearest * EFFICIENCY - costOfUse(given, step) > home.wearMicroEurPerKwh;
    const roomWh = Math.max(0, Math.min(home.capacityWh, needWh) - storedWh);
    return worth ? Math.min(shareWh, Math.floor(roomWh / EFFICIENCY)) : 0;
  }
  const ownNeedWh = later
    .filter((hour) => world.expectedNetWh[hour]! < 0)
    .reduce((wh, hour) => wh + Math.max(0, home.loadWh[hour]! - home.pvWh[hour]!), Math.max(0, -netWh));
  const spareWh = Math.max(0, storedWh - ownNeedWh);
  const bonus = standing.bonusBps / BPS_ONE;
  const sale = prospect.wholesale * bonus + actValue(prospect, 'sellLocal');
  const worth = sale - 0.7 * world.referenceMicroEurPerKwh > home.wearMicroEurPerKwh;
  return worth ? -Math.min(shareWh, spareWh) : 0;
}

export interface Plan {
  loadWh: number;
  extraWh: number;
  forecastNetWh: number;
  limitMicroEurPerKwh: number;
}

/** One step of the battery: its own net first, unless it charges from or discharges for others. */
export function battery(home: Household, given: { storedWh: number; rawNetWh: number; extraWh: number }) {
  const { storedWh, rawNetWh, extraWh } = given;
  const offeredWh = extraWh === 0 ? Math.max(0, rawNetWh) : Math.max(0, extraWh);
  const wantedWh = extraWh > 0 ? 0 : Math.max(0, -rawNetWh) - extraWh;
  const roomWh = Math.floor((home.capacityWh - storedWh) / EFFICIENCY);
  const takenWh = Math.min(offeredWh, BATTERY_LIMIT_WH, roomWh);
  const givenWh = Math.min(wantedWh, BATTERY_LIMIT_WH, storedWh);
  const lossWh = takenWh - Math.floor(takenWh * EFFICIENCY);
  return {
    storedWh: storedWh + takenWh - lossWh - givenWh,
    lossWh,
    netWh: rawNetWh - takenWh + givenWh,
  };
}

export function plan(given: Situation): Plan {
  const { home, step, standing, storedWh } = given;
  const prospect = prospectAt(given, step);
  const margin = marginOf(given.policy);
  const loadWh = home.loadWh[step]! + flexibleWh(given);
  const trueNetWh = home.pvWh[step]! - loadWh;
  const extraWh = batteryForOthersWh(given, trueNetWh);
  const [kept, over, under] = (
    trueNetWh > 0 ? ['sellLocal', 'sellMore', 'sellLess'] : ['useLocal', 'useMore', 'useLess']
  ) as [Act, Act, Act];
  const careGain =
    margin * prospect.wholesale +
    actValue(prospect, kept) -
    (actValue(prospect, over) + actValue(prospect, under)) / 2;
  const error = home.errorWh[step]! / (careGain > home.effortMicroEurPerKwh ? 3 : 1);
  const forecast = battery(home, { storedWh, rawNetWh: trueNetWh + Math.round(error), extraWh });

  const buy = ((1 + margin) * prospect.wholesale * standing.penaltyBps) / BPS_ONE;
  const sell = (1 - margin) * prospect.wholesale;
  const bonus = standing.bonusBps / BPS_ONE;
  const dice = home.dice[step]!;
  const [floor, ceiling] =
    forecast.netWh < 0
      ? [sell, (buy + actValue(prospect, 'useLocal') - actValue(prospect, 'useGrid')) * bonus]
      : [(sell - actValue(prospect, 'sellLocal') + actValue(prospect, 'sellGrid')) / bonus, buy];
  // A buyer's limit lies anywhere up to what the energy is worth to it, a seller's anywhere from that on.
  return {
    loadWh,
    extraWh,
    forecastNetWh: forecast.netWh,
    limitMicroEurPerKwh: Math.round(floor + dice * (ceiling - floor)),
  };
}

export const freshStandings = (members: number): Standing[] =>
  Array.from({ length: members }, () => INITIAL_STANDING);
