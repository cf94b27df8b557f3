/** Plans all stores of a home against the prices that its member expects: flexible devices first, then the battery. */

import { isInverted } from '../../chain/market/tariff.ts';
import { calendarMs, connectionLimitWh, stepsPerDay } from '../../chain/market/windows.ts';
import { currencyScale } from '../../chain/protocol/currency-scale.ts';
import { localClock } from '../../chain/protocol/locale.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { powerLimitWh } from '../household/battery.ts';
import type { TradingRecord } from '../household/model.ts';
import {
  type BatteryControl,
  createBatteryControl,
  type PlannedStep,
  type StepPlan,
} from './battery-control.ts';
import type { BatteryControlOptions, PlanningHorizon } from './battery-state.ts';
import type { CommunityForecast } from './community-forecast.ts';
import {
  createEffectivePricing,
  type EffectivePricing,
  hasMarket,
  localCost,
  localIncome,
  priceAt,
  SHORTAGE_POSITION,
  SURPLUS_POSITION,
} from './effective-prices.ts';
import { createFlexibleControl, type DeviceOptions, type FlexibleControl } from './flexible-control.ts';
import type { HomeEnergy, HomeForecast } from './home-forecast.ts';
import type {
  Agent,
  BatteryObstacle,
  ChainNews,
  EffectivePrices,
  MarketView,
  MeteredStep,
  PrivateTerms,
} from './interface.ts';
import type { MeterLimits, StepForecast } from './price-ladder.ts';
import type { PriceBand } from './pricing.ts';

/** The day's plan is renewed this often; each step in between uses its own latest forecast and prices. */
const REPLAN_HOURS = 3;

export interface HomePlannerOptions
  extends Omit<BatteryControlOptions, 'energyAt'>,
    PrivateTerms,
    DeviceOptions {
  readonly connectionW: number;
  /** The home's forecast, excluding its flexible devices. */
  readonly forecast: HomeForecast;
  readonly community: CommunityForecast;
  /** Plans against the supplier's tariff only, as without a community. */
  readonly isAlone?: boolean;
}

export interface HomePlanner
  extends Pick<Agent, 'guide' | 'flexibleWh' | 'following'>,
    Pick<BatteryControl, 'fixCharge' | 'isChargeKnown'> {
  batteryObstacles(step: number): BatteryObstacle[];
  expectFill(step: number, filledWh: number): void;
  /** Call once per step, in order. */
  plan(step: number, view: MarketView): StepPlan;
  prices(step: number, view: MarketView): EffectivePrices;
  isAlone(): boolean;
  record(): TradingRecord;
  learn(delivered: MeteredStep): void;
  news(news: ChainNews): void;
}

/** Keeps imports within the connection and, under a peak charge, within the month's highest so far. */
function createMeterLimits(options: HomePlannerOptions) {
  const { genesis, connectionW, connectionLimitW = connectionW, exportLimitW, hasPeakCharge } = options;
  const connectionWh = connectionLimitWh(genesis, Math.min(connectionW, connectionLimitW));
  const exportWh =
    exportLimitW === undefined
      ? Number.POSITIVE_INFINITY
      : powerLimitWh(exportLimitW, genesis.params.stepNominalMs);

  const clock = localClock(genesis.policy);
  const monthOf = (step: number) => clock(calendarMs(genesis, step)).month;
  let peak = { month: 0, wh: 0 };
  let storedBeforeWh: number | null = null;

  return {
    learn({ step, loadWh, pvWh, storedWh }: MeteredStep): void {
      if (!hasPeakCharge) return;

      const chargedWh = storedWh === null || storedBeforeWh === null ? 0 : storedWh - storedBeforeWh;
      storedBeforeWh = storedWh;
      const month = monthOf(step);
      peak = { month, wh: Math.max(month === peak.month ? peak.wh : 0, loadWh - pvWh + chargedWh) };
    },
    at(step: number, day: readonly HomeEnergy[]): MeterLimits {
      if (!hasPeakCharge) return { exportWh, importWh: connectionWh, connectionWh };

      const soFarWh = monthOf(step) === peak.month ? peak.wh : 0;
      const peakWh = Math.max(soFarWh, ...day.map(({ loadWh, pvWh }) => loadWh - pvWh));
      return { exportWh, importWh: Math.min(connectionWh, peakWh), connectionWh };
    },
  };
}

interface Planner {
  readonly options: HomePlannerOptions;
  readonly pricing: EffectivePricing;
  readonly devices: FlexibleControl | null;
  readonly meter: ReturnType<typeof createMeterLimits>;
  isAlone(): boolean;
}

/** A step as the battery sees it: `energy` excludes the devices. */
function batteryStep(
  { options, devices, isAlone }: Planner,
  step: number,
  view: MarketView,
  energy: Omit<StepForecast, 'demandWh'>,
): StepForecast {
  const { account, battery, community } = options;
  return {
    loadWh: energy.loadWh + (devices?.expectedWh(step) ?? 0),
    pvWh: energy.pvWh,
    rates: energy.rates,
    demandWh: isAlone() ? 0 : community.batteryDemandWh(step, view, account, battery.capacityWh),
  };
}

/** Schedules the devices for the day from `firstStep`, and returns the remaining flows for the battery. */
function planDay(planner: Planner, firstStep: number, view: MarketView): PlanningHorizon {
  const { options, pricing, devices, meter, isAlone } = planner;
  const { genesis, account, battery, forecast, community, supplierPrices } = options;

  const day: StepForecast[] = [];
  for (let step = firstStep; step < firstStep + stepsPerDay(genesis); step++) {
    const { loadWh, pvWh } = forecast.forecast(step);
    const demandWh = devices === null || isAlone() ? 0 : community.deviceDemandWh(step, view, account);
    day.push({ loadWh, pvWh, rates: pricing.at(step, view), demandWh });
  }

  const limits = meter.at(firstStep, day);
  const scale = currencyScale(view.policy.tariff);
  devices?.plan(firstStep, day, limits, scale);

  return {
    firstStep,
    validSteps: Math.max(1, Math.floor((REPLAN_HOURS * HOUR_MS) / genesis.params.stepNominalMs)),
    day: battery.capacityWh > 0 ? day.map((step, t) => batteryStep(planner, firstStep + t, view, step)) : [],
    limits,
    // The member's actual tariff is known only if the community or the member entered it.
    isTariffKnown: view.policy.tariff.local !== undefined || supplierPrices !== undefined,
    currencyScale: scale,
  };
}

function accessOf(
  { isAlone }: Planner,
  step: number,
  view: MarketView,
  band: PriceBand,
): PlannedStep['access'] {
  if (isAlone() || isInverted(band) || view.pauseReason) return 'none';
  if (view.suspendedUntilStep <= step && hasMarket(band)) return 'market';
  return view.isNetted(step) ? 'pool' : 'none';
}

export function createHomePlanner(options: HomePlannerOptions): HomePlanner {
  const { genesis, battery, dispatcher, forecast, community, flexible = [] } = options;
  const isAlone = (): boolean => options.isAlone === true || community.hasOneMember();
  const pricing = createEffectivePricing({ ...options, isAlone });
  const devices = flexible.length === 0 ? null : createFlexibleControl(genesis, options);
  const meter = createMeterLimits(options);
  const planner: Planner = { options, pricing, devices, meter, isAlone };

  const control = createBatteryControl({
    ...options,
    energyAt(step) {
      const energy = forecast.forecast(step);
      return devices === null
        ? energy
        : { loadWh: energy.loadWh + devices.expectedWh(step), pvWh: energy.pvWh };
    },
  });

  let prospects: PlanningHorizon | null = null;
  return {
    isAlone,
    guide: control.guide,
    following: control.following,
    batteryObstacles: control.obstacles,
    expectFill: control.expectFill,
    fixCharge: control.fixCharge,
    isChargeKnown: control.isChargeKnown,
    record: () => ({ salesShare: control.salesShare(), tiers: pricing.tierRecord() }),
    flexibleWh: (step) => devices?.wantedWh(step) ?? null,
    plan(step, view) {
      if (dispatcher === 'greedy' || (devices === null && battery.capacityWh === 0))
        return control.plan(step, view, null);

      if (prospects === null || step >= prospects.firstStep + prospects.validSteps) {
        prospects = planDay(planner, step, view);
      }
      devices?.decide(step);
      if (battery.capacityWh === 0) return control.plan(step, view, null);

      const { loadWh, pvWh } = forecast.forecast(step);
      const rates = pricing.at(step, view);
      const latest = batteryStep(planner, step, view, { loadWh, pvWh, rates });
      return control.plan(step, view, {
        prospects,
        forecast: latest,
        access: accessOf(planner, step, view, rates.band),
        share: community.storageShare(battery.capacityWh),
      });
    },
    prices(step, view) {
      const rates = pricing.at(step, view);
      const demandWh = isAlone() ? 0 : community.at(step, view).demandWh;
      return {
        importMicroEurPerKwh:
          demandWh < 0 ? localCost(rates, priceAt(rates.band, SURPLUS_POSITION)) : rates.buy,
        exportMicroEurPerKwh:
          demandWh > 0 ? localIncome(rates, priceAt(rates.band, SHORTAGE_POSITION)) : rates.sell,
      };
    },
    learn(delivered) {
      const devicesWh = devices?.learn(delivered) ?? 0;
      forecast.learn(delivered.step, {
        loadWh: Math.max(0, delivered.loadWh - devicesWh),
        pvWh: delivered.pvWh,
      });
      control.learn(delivered);
      meter.learn(delivered);
    },
    news(news) {
      control.news(news);
      pricing.observe(news.settled);
    },
  };
}
