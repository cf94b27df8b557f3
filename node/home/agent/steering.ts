/** Lets a controller plug-in change the planner's proposals, within the limits of the home. */
import { calendarMs, connectionLimitWh, stepsPerDay } from '../../chain/market/windows.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../platform/util/time.ts';
import { powerLimitWh } from '../household/battery.ts';
import type { StepPlan } from './battery-control.ts';
import type {
  ControllerLink,
  ControllerMethod,
  ControllerOrder,
  ControllerStep,
  ControllerView,
} from './controller/interface.ts';
import { readChargeWh, readOrder } from './controller/results.ts';
import type { HomeEnergy } from './home-forecast.ts';
import type { HomePlanner, HomePlannerOptions } from './home-planner.ts';
import type { MarketView } from './interface.ts';
import { checkPriceUnit } from './price-unit.ts';
import { computeChargeWh } from './reasons.ts';

/** Steps whose orders can hold credit at once, from the decision to the settlement. */
const RESERVING_STEPS = 4;

interface SteeredHome {
  readonly options: HomePlannerOptions;
  readonly planner: HomePlanner;
  readonly link: ControllerLink;
}

interface Steering extends SteeredHome {
  readonly market: MarketView;
  readonly view: ControllerView;
  readonly notes: string[];
}

export interface SteeredStep {
  /** The plan after the controller has set the battery. */
  readonly plan: StepPlan;
  steerOrder(proposed: ControllerOrder | null): ControllerOrder | null;
  /** What the controller changed or got wrong so far, for the decision's reason. */
  readonly notes: readonly string[];
}

function buildView(
  { options, planner }: SteeredHome,
  step: number,
  market: MarketView,
  plan: StepPlan,
): ControllerView {
  const { genesis, battery, forecast, community, connectionW, connectionLimitW = connectionW } = options;
  const clock = localClock(genesis.policy);
  const stepMs = genesis.params.stepNominalMs;

  const describeStep = (at: number, { loadWh, pvWh }: HomeEnergy): ControllerStep => {
    const startMs = calendarMs(genesis, at);
    const { buyMicroEurPerKwh, sellMicroEurPerKwh } = community.at(at, market).prices;
    const hour = ((startMs + clock(startMs).offsetMs) % DAY_MS) / HOUR_MS;
    return {
      step: at,
      hour,
      loadWh,
      pvWh,
      buyMicroEurPerKwh,
      sellMicroEurPerKwh,
      ...planner.prices(at, market),
    };
  };

  const { capacityWh, powerW } = battery;
  const later = Array.from({ length: stepsPerDay(genesis) - 1 }, (_, i) => step + 1 + i);
  return {
    ...describeStep(step, plan),
    member: accountName(options.account),
    stepMinutes: stepMs / MINUTE_MS,
    connectionWh: connectionLimitWh(genesis, Math.min(connectionW, connectionLimitW)),
    battery:
      capacityWh === 0
        ? null
        : { capacityWh, storedWh: plan.storedBeforeWh, maxChargeWh: powerLimitWh(powerW, stepMs) },
    ahead: later.map((at) => describeStep(at, forecast.forecast(at))),
  };
}

/** Undefined if the proposal applies: the controller lacks the function, fails, or returns something wrong. */
function consult<T>(
  { link, view, notes }: Steering,
  method: ControllerMethod,
  proposed: unknown,
  read: (result: unknown) => T,
): { value: T; hasReadProposal: boolean } | undefined {
  const { tally } = link;
  if (!link.methods.includes(method)) return undefined;

  tally.calls++;
  try {
    const { result, hasReadProposal } = link.ask(method, view, proposed);
    const value = read(result);

    const unitWarning = link.units.describe();
    if (unitWarning !== tally.unitWarning) tally.unitWarning = unitWarning;
    return { value, hasReadProposal };
  } catch (error) {
    const message = `${method}: ${(error as Error).message.slice(0, 200)}`;
    tally.fallbacks++;
    tally.firstFault ??= { member: view.member, step: view.step, message };
    notes.push(`controller ${tally.name} failed in ${message}`);
    return undefined;
  }
}

function recordChange({ link: { tally }, notes }: Steering, change: string, isLimited: boolean): void {
  tally.changed++;
  if (isLimited) tally.limited++;
  notes.push(`controller ${tally.name} ${change}${isLimited ? ', cut to a limit' : ''}`);
}

function steerBattery(steering: Steering, plan: StepPlan): StepPlan {
  const { options, planner, view, link } = steering;
  if (view.battery === null || !planner.isChargeKnown()) return plan;

  const proposed = { chargeWh: computeChargeWh(plan) };
  const shown = { proposedWh: proposed.chargeWh, usualWh: view.battery.maxChargeWh };
  const answer = consult(steering, 'battery', proposed, (result) => {
    const chargeWh = readChargeWh(result);
    link.units.noteEnergy('chargeWh', (result as typeof proposed).chargeWh, shown);
    return chargeWh;
  });

  // A controller's own 0 means idle. The planner's 0, handed back, lets the battery follow the load.
  if (answer === undefined || (answer.hasReadProposal && answer.value === proposed.chargeWh)) return plan;

  const { genesis, exportLimitW = options.connectionW } = options;
  const exportWh = Math.min(view.connectionWh, powerLimitWh(exportLimitW, genesis.params.stepNominalMs));
  const fixed = planner.fixCharge(view.step, plan, {
    chargeWh: answer.value,
    importWh: view.connectionWh,
    exportWh,
  });

  recordChange(
    steering,
    `set the battery to ${computeChargeWh(fixed)} Wh`,
    computeChargeWh(fixed) !== answer.value,
  );
  return fixed;
}

/** The most that a member pays per Wh: a bid's limit, or an ask's negative one. */
function findRiskNanoEur({ side, limitMicroEurPerKwh }: ControllerOrder): number {
  return Math.max(0, side === 'bid' ? limitMicroEurPerKwh : -limitMicroEurPerKwh);
}

/** An order may reserve its step's part of the credit, or as much as the proposal does. */
function findAffordableWh(
  { market }: Steering,
  order: ControllerOrder,
  proposed: ControllerOrder | null,
): number {
  const risk = findRiskNanoEur(order);
  if (risk === 0 || market.findCreditNanoEur === undefined) return Number.POSITIVE_INFINITY;

  const proposedNanoEur = proposed === null ? 0 : proposed.energyWh * findRiskNanoEur(proposed);
  return Math.floor(Math.max(Number(market.findCreditNanoEur()) / RESERVING_STEPS, proposedNanoEur) / risk);
}

/** Takes the order before it is rounded, which turns a price in euros into 0. */
function checkUnits(
  { link: { units }, view }: Steering,
  order: ControllerOrder,
  proposed: ControllerOrder | null,
): void {
  const shown = { proposedWh: proposed?.energyWh ?? 0, usualWh: Math.max(view.loadWh, view.pvWh) };
  units.noteEnergy('energyWh', order.energyWh, shown);

  const warning = checkPriceUnit('limitMicroEurPerKwh', order.limitMicroEurPerKwh, [
    view.buyMicroEurPerKwh,
    view.sellMicroEurPerKwh,
    view.importMicroEurPerKwh,
    view.exportMicroEurPerKwh,
    proposed?.limitMicroEurPerKwh ?? 0,
  ]);
  if (warning !== undefined) units.notePriceWarning(`for ${view.member} in step ${view.step}, ${warning}`);
}

function steerOrder(steering: Steering, proposed: ControllerOrder | null): ControllerOrder | null {
  const read = (result: unknown) => {
    const order = readOrder(result);
    if (order !== null) checkUnits(steering, result as ControllerOrder, proposed);
    return order;
  };

  const order = consult(steering, 'order', proposed, read)?.value;
  const keys = ['side', 'energyWh', 'limitMicroEurPerKwh'] as const;
  if (order === undefined || keys.every((key) => order?.[key] === proposed?.[key])) return proposed;

  if (order === null) {
    recordChange(steering, 'withdrew the order', false);
    return null;
  }

  const energyWh = Math.min(
    order.energyWh,
    steering.view.connectionWh,
    findAffordableWh(steering, order, proposed),
  );
  recordChange(steering, 'set the order', energyWh < order.energyWh);
  return { ...order, energyWh };
}

export function steerStep(home: SteeredHome, step: number, market: MarketView, plan: StepPlan): SteeredStep {
  const steering: Steering = { ...home, market, view: buildView(home, step, market, plan), notes: [] };

  return {
    plan: steerBattery(steering, plan),
    steerOrder: (proposed) => steerOrder(steering, proposed),
    notes: steering.notes,
  };
}
