/** One day of the toy community under one objective: clearing, metering, money and audit by the real rules. */
import { BPS_ONE, scalePriceUp, valueNanoEur } from '../../../protocol/units.ts';
import {
  createWorld,
  MEMBERS,
  REFERENCE_MICRO_EUR_PER_KWH as REFERENCE,
  STEPS,
} from '../../../studies/objectives/model-community.ts';
import {
  battery,
  freshStandings,
  type Plan,
  plan,
  type ResponsePolicy,
  type World,
} from '../../../studies/objectives/response.ts';
import { assert } from '../../../util/errors.ts';
import { ASK, BID, type Book } from '../../clearing/interface.ts';
import { clearKda } from '../../clearing/kda.ts';
import { pairFills } from '../../clearing/pairing.ts';
import { type Bonus, promisedBonus, scaledBonuses } from '../bonuses.ts';
import type { AuditedMember, AuditedStep, Standing } from '../interface.ts';
import { auditStep } from '../objectives.ts';

export interface DayKpis {
  /** Bought from members / all bought. */
  localShare: number;
  /** PV used inside (stored energy only once used) / PV produced. */
  selfConsumption: number;
  /** The community's payments to the aggregator, fund included, minus the value of energy left in batteries; EUR. */
  communityBillEur: number;
  suspensions: number;
  /** The fund at its lowest, right after bonuses. */
  leastFundNanoEur: bigint;
}

interface Day {
  world: World;
  policy: ResponsePolicy;
  standings: Standing[];
  storedWh: number[];
  fundNanoEur: bigint;
  leastFundNanoEur: bigint;
  aggregatorNanoEur: bigint;
  suspensions: number;
  totalWh: { local: number; grid: number; pv: number; export: number; loss: number };
}

function bookOf(plans: readonly Plan[], traders: readonly number[]): Book {
  return {
    count: traders.length,
    zone: new Uint8Array(traders.length),
    side: Uint8Array.from(traders, (i) => (plans[i]!.forecastNetWh < 0 ? BID : ASK)),
    energyWh: Uint32Array.from(traders, (i) => Math.abs(plans[i]!.forecastNetWh)),
    limitMicroEurPerKwh: Int32Array.from(traders, (i) => plans[i]!.limitMicroEurPerKwh),
    rank: Uint32Array.from(traders, (_, row) => row),
  };
}

/** Clears the step and pays bonuses. Returns each member's local purchases and sales. */
function clear(day: Day, plans: readonly Plan[], step: number): { bought: number[]; sold: number[] } {
  const { standings } = day;
  const traders = plans.flatMap(({ forecastNetWh }, i) =>
    forecastNetWh !== 0 && standings[i]!.suspendedUntilStep <= step ? [i] : [],
  );
  const book = bookOf(plans, traders);
  const clearing = clearKda(book, { feeMicroEurPerKwh: [0] });
  const price = clearing.zonePriceMicroEurPerKwh[0] ?? 0;
  const bought = new Array<number>(MEMBERS).fill(0);
  const sold = new Array<number>(MEMBERS).fill(0);
  const due: Bonus[] = [];
  for (const { sellerIndex, buyerIndex, energyWh } of pairFills(book, clearing)) {
    const [seller, buyer] = [traders[sellerIndex]!, traders[buyerIndex]!];
    sold[seller]! += energyWh;
    bought[buyer]! += energyWh;
    day.totalWh.local += energyWh;
    const promised = promisedBonus({
      energyWh,
      sellerPriceMicroEurPerKwh: price,
      buyerPriceMicroEurPerKwh: price,
      sellerBonusBps: standings[seller]!.bonusBps,
      buyerBonusBps: standings[buyer]!.bonusBps,
    });
    due.push({ member: seller, amountNanoEur: promised.sellerNanoEur });
    due.push({ member: buyer, amountNanoEur: promised.buyerNanoEur });
  }
  for (const { amountNanoEur } of scaledBonuses(due, day.fundNanoEur)) day.fundNanoEur -= amountNanoEur;
  if (day.fundNanoEur < day.leastFundNanoEur) day.leastFundNanoEur = day.fundNanoEur;
  return { bought, sold };
}

/** Delivers a member's step, settles its deviation with the aggregator, and returns the audit input. */
function deliver(
  day: Day,
  step: number,
  given: { member: number; planned: Plan; boughtWh: number; soldWh: number },
): AuditedMember {
  const { member, planned, boughtWh, soldWh } = given;
  const { world, policy, standings, storedWh, totalWh } = day;
  const home = world.homes[member]!;
  const rawNetWh = home.pvWh[step]! - planned.loadWh;
  const done = battery(home, { storedWh: storedWh[member]!, rawNetWh, extraWh: planned.extraWh });
  storedWh[member] = done.storedWh;
  const deviationWh = done.netWh - (soldWh - boughtWh);
  const gridBoughtWh = Math.max(0, -deviationWh);
  const gridSoldWh = Math.max(0, deviationWh);
  totalWh.pv += home.pvWh[step]!;
  totalWh.loss += done.lossWh;
  totalWh.grid += gridBoughtWh;

  const wholesale = world.wholesale[step]!;
  const margin = Math.ceil((wholesale * policy.aggregatorFeeBps) / BPS_ONE);
  const buy = wholesale + margin;
  day.aggregatorNanoEur += valueNanoEur(gridBoughtWh, buy) - valueNanoEur(gridSoldWh, wholesale - margin);
  day.fundNanoEur += valueNanoEur(gridBoughtWh, scalePriceUp(buy, standings[member]!.penaltyBps) - buy);
  const importWh = Math.max(0, -done.netWh);
  const exportWh = Math.max(0, done.netWh);
  return { member, metering: 'exact', importWh, exportWh, boughtWh, soldWh, gridBoughtWh, gridSoldWh };
}

function audit(day: Day, audited: AuditedStep): void {
  for (const decision of auditStep(day.policy, audited, (member) => day.standings[member]!)) {
    day.standings[decision.member] = decision.standing;
    if (decision.suspend) day.suspensions++;
  }
}

function kpis(day: Day, startWh: number): DayKpis {
  const { totalWh } = day;
  const leftWh = day.storedWh.reduce((sum, wh) => sum + wh, 0) - startWh;
  return {
    localShare: totalWh.local / (totalWh.local + totalWh.grid),
    selfConsumption: (totalWh.pv - totalWh.export - leftWh - totalWh.loss) / totalWh.pv,
    communityBillEur: Number(day.aggregatorNanoEur - valueNanoEur(leftWh, REFERENCE)) / 1e9,
    suspensions: day.suspensions,
    leastFundNanoEur: day.leastFundNanoEur,
  };
}

export function runDay(seed: number, policy: ResponsePolicy): DayKpis {
  const world = createWorld(seed);
  const storedWh = world.homes.map((home) => Math.floor(home.capacityWh / 4));
  const startWh = storedWh.reduce((sum, wh) => sum + wh, 0);
  const totalWh = { local: 0, grid: 0, pv: 0, export: 0, loss: 0 };
  const money = { fundNanoEur: 0n, leastFundNanoEur: 0n, aggregatorNanoEur: 0n };
  const day: Day = {
    world,
    policy,
    standings: freshStandings(MEMBERS),
    storedWh,
    totalWh,
    suspensions: 0,
    ...money,
  };
  let delivered: AuditedStep | null = null;
  for (let step = 0; step < STEPS; step++) {
    const plans = world.homes.map((home, i) =>
      plan({ world, policy, home, standing: day.standings[i]!, storedWh: storedWh[i]!, step }),
    );
    const { bought, sold } = clear(day, plans, step);
    // As on the chain: a step is audited when the next one has cleared already.
    if (delivered !== null) audit(day, delivered);
    const members = plans.map((planned, member) =>
      deliver(day, step, { member, planned, boughtWh: bought[member]!, soldWh: sold[member]! }),
    );
    totalWh.export += Math.max(
      0,
      members.reduce((wh, { exportWh, importWh }) => wh + exportWh - importWh, 0),
    );
    delivered = {
      step,
      nextStepToClear: step + 2,
      members,
      wholesaleMicroEurPerKwh: world.wholesale[step]!,
      defaultWholesaleMicroEurPerKwh: REFERENCE,
    };
  }
  assert(
    world.homes.every((home) => home.chunks.every((chunk) => chunk.done)),
    'all flexible load ran',
  );
  return kpis(day, startWh);
}
