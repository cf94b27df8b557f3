/** Combines a member's entry and its measured energy into a registration and a home model. */

import { batteryPowerW, HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { BPS_ONE } from '../../../chain/protocol/units.ts';
import { expectedLoadW } from '../../../home/forecast/load-profile.ts';
import { DEFAULT_EFFICIENCY_BPS, DEFAULT_WEAR_MICRO_EUR_PER_KWH } from '../../../home/household/battery.ts';
import { flexiblePowerW } from '../../../home/household/devices.ts';
import { applianceLimitW, ratedThermal } from '../../../home/household/home/thermal.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import type { StepGrid } from '../../meter-exports/resample.ts';
import type { Channel } from '../../meter-exports/series.ts';
import { toMicro } from '../../tariffs/bands.ts';
import { scaleOfCurrency } from '../../tariffs/currencies.ts';
import { connectionSizeW, type Home, neededW } from '../community.ts';
import { withAddedAssets } from './added-assets.ts';
import { flexibleOf } from './devices.ts';
import { describeRoof, fromKilo, registeredHome, USUAL_CONNECTION_W } from './homes.ts';
import type { Warn } from './measurements.ts';
import { MAX_KW, type MemberSection } from './member-schema.ts';
import type { CommunitySource } from './read.ts';
import { privateSupplierOf } from './suppliers.ts';
import type { FitHome } from './typical-home.ts';

/** Wh per step. */
export type ChannelEnergy = Partial<Record<Channel, number[]>>;

/** An undefined series is synthetic. */
interface Flows {
  loadWh: number[] | undefined;
  pvWh: number[] | undefined;
  isNetMetered?: boolean;
  hasNoLoad?: boolean;
}

/** Highest output of a PV system as a share of its rating: usual, and the most that is plausible. */
const PV_PEAK = { usual: 0.85, most: 1.5 };
/** The share of the synthetic appliances' highest power that a whole hour hardly ever needs. */
const BRIEF_SHARE = 0.45;

/**
 * The file splits losses evenly between charging and discharging, while `Battery` takes them all at charging. Both
 * behave alike at the terminals once stored energy is scaled by the one-way efficiency.
 */
export function batteryOf({ battery }: MemberSection, currency: string): HomeModel['battery'] {
  if (battery === undefined) return undefined;
  const { kwh, kw, roundTripEfficiency = DEFAULT_EFFICIENCY_BPS / BPS_ONE, wearPerKwh } = battery;
  const oneWay = Math.sqrt(roundTripEfficiency);
  const usualWear = DEFAULT_WEAR_MICRO_EUR_PER_KWH * scaleOfCurrency(currency);
  return {
    capacityWh: fromKilo(kwh * oneWay),
    initialWh: fromKilo((battery.initialKwh ?? 0) * oneWay),
    powerW: kw === undefined ? batteryPowerW(fromKilo(kwh)) : fromKilo(kw),
    efficiencyBps: Math.round(roundTripEfficiency * BPS_ONE),
    wearMicroEurPerKwh: wearPerKwh === undefined ? usualWear : toMicro(wearPerKwh),
  };
}

/** Load and PV whose difference is exactly the meter's net flow. */
function flowsBehindMeter(
  imported: number[],
  exported: number[],
  pv: number[] | undefined,
  warn: Warn,
): Flows {
  if (pv === undefined) return { loadWh: imported, pvWh: exported, isNetMetered: true };
  const pvWh = pv.map((wh, step) => Math.max(wh, exported[step]! - imported[step]!));
  const raised = pvWh.filter((wh, step) => wh > pv[step]!).length;
  if (raised > 0) warn(`net export exceeds PV in ${raised} steps; PV was raised to match the meter`);
  return { loadWh: pvWh.map((wh, step) => wh + imported[step]! - exported[step]!), pvWh };
}

function flowsOf(entry: MemberSection, energy: ChannelEnergy, steps: number, warn: Warn): Flows {
  const zeros = () => new Array<number>(steps).fill(0);
  if (entry.battery && (energy.import ?? energy.export)) {
    warn('the battery is added to the metered flows; remove it if the meter data already include it');
  }
  for (const key of ['ev', 'waterHeater'] as const) {
    if (!entry[key] || !(energy.load ?? energy.import)) continue;
    warn(`${key} is added to the measured load; remove it if the data already include that device`);
  }
  if (energy.export) return flowsBehindMeter(energy.import ?? zeros(), energy.export, energy.pv, warn);
  if (energy.import && (entry.pv?.kwp ?? entry.pv?.file) !== undefined) {
    warn('PV is simulated as a new system on top of the import; add "export" if it is already installed');
  }
  const loadWh = energy.load ?? energy.import ?? (entry.load === null ? zeros() : undefined);
  if (loadWh === undefined && energy.pv && entry.home === undefined) {
    warn('has PV data but no load; confirm with load: null, or add home: {} for a synthetic load');
    return { loadWh: zeros(), pvWh: energy.pv, hasNoLoad: true };
  }
  const pvWh = energy.pv ?? (loadWh && !entry.pv?.kwp ? zeros() : undefined);
  return { loadWh, pvWh, hasNoLoad: entry.load === null && energy.import === undefined };
}

const peakW = (wh: readonly number[], { stepMs }: StepGrid): number =>
  (wh.reduce((most, value) => Math.max(most, Math.abs(value)), 0) * HOUR_MS) / stepMs;

/** The peak powers through the meter that no schedule can change. */
function findFixedPeaks(
  home: Home,
  { loadWh, pvWh }: Flows,
  grid: StepGrid,
  { added, typical, exportLimitW = Infinity }: HomeModel,
) {
  const beyond = (wh: number[], other: number[] | undefined) =>
    peakW(
      wh.map((value, step) => Math.max(0, value - (other?.[step] ?? 0))),
      grid,
    );
  const attributes = { ...home, heating: HEATING_TYPES[home.heating]! };

  const level = Math.max(1, typical?.levels.appliances ?? 1);
  const loadW = loadWh ? beyond(loadWh, pvWh) : Math.ceil(level * neededW({ ...home, pvWp: 0 }));
  const heatingW = added?.heating ? Math.ceil(ratedThermal(attributes, expectedLoadW).heatingW) : 0;
  const exportW = pvWh ? beyond(pvWh, loadWh) + (added?.pvWp ?? 0) : home.pvWp;

  return {
    importW: loadW + heatingW,
    exportW: Math.min(exportW, exportLimitW),
    /** The part of `importW` that synthetic appliances reach only for minutes. */
    briefW: loadWh ? 0 : BRIEF_SHARE * level * applianceLimitW(attributes),
  };
}

/** The connection to register, and the limits that keep the home within a stated one. */
function sizeConnection(
  statedW: number | undefined,
  { importW, exportW, briefW }: ReturnType<typeof findFixedPeaks>,
  { flexible, battery }: HomeModel,
  warn: Warn,
): { connectionW: number } & Pick<HomeModel, 'connectionLimitW' | 'loadLimitW'> {
  const fullW = Math.max(importW + flexiblePowerW(flexible), exportW) + (battery?.powerW ?? 0);
  if (statedW === undefined) return { connectionW: connectionSizeW(fullW, USUAL_CONNECTION_W) };
  if (fullW <= statedW) return { connectionW: statedW };

  const limits = flexible || battery ? { connectionLimitW: statedW } : {};
  const fixedW = Math.max(importW, exportW);
  if (fixedW <= statedW) return { connectionW: statedW, ...limits };

  // Residents do not run appliances together that would trip their breaker. A multiple of 60 W gives whole Wh.
  if (Math.max(importW - briefW, exportW) <= statedW) {
    return { connectionW: statedW, ...limits, loadLimitW: statedW - (statedW % 60) };
  }

  // The chain rejects readings above the connection, which would replace them with estimates.
  const connectionW = connectionSizeW(fixedW, 0);
  const kept = flexible || battery ? `; its scheduled devices still keep to ${statedW / 1000} kW` : '';
  warn(
    `power reaches up to ${(fixedW / 1000).toFixed(1)} kW, so connectionKw was raised from ${statedW / 1000} to ${connectionW / 1000}; if that is implausible, check the units${kept}`,
  );
  return { connectionW, ...limits };
}

interface MemberContext {
  readonly source: CommunitySource;
  readonly grid: StepGrid;
  readonly site: HomeModel;
  readonly fitHome: FitHome;
  readonly warn: Warn;
}

/** Throws CONFIG_INVALID for implausibly large data. */
export function resolveMember(
  { source, grid, site, fitHome, warn }: MemberContext,
  index: number,
  energy: ChannelEnergy,
): { home: Home; model: HomeModel } {
  const entry = source.file.members[index]!;
  const warnMember = (text: string) => warn(`member "${entry.name}": ${text}`);
  for (const [channel, wh] of Object.entries(energy)) {
    const kw = peakW(wh, grid) / 1000;
    if (kw <= MAX_KW) continue;
    const problem = `the data reach ${kw} kW, above the limit of ${MAX_KW} kW`;
    throw source.fail(['members', index, channel], problem, 'check "unit" and "cumulative"');
  }
  const { isNetMetered, hasNoLoad, ...flows } = flowsOf(entry, energy, grid.steps, warnMember);
  const battery = batteryOf(entry, source.file.currency);
  const home = registeredHome(source.file, index);
  const pvPeakW = peakW(flows.pvWh ?? [], grid);
  if (entry.pv?.kwp === undefined) home.pvWp = 100 * Math.ceil(pvPeakW / PV_PEAK.usual / 100);
  if (pvPeakW > PV_PEAK.most * home.pvWp) {
    warnMember(`${home.pvWp / 1000} kWp of PV deliver up to ${pvPeakW / 1000} kW; check kwp and the unit`);
  }
  const { pvWh, added } = withAddedAssets(entry, { pvWh: flows.pvWh, installedWp: home.pvWp }, warnMember);
  flows.pvWh = pvWh;
  home.pvWp += fromKilo(entry.pv?.addKwp ?? 0);
  const flexible = flexibleOf(entry);
  const exportLimitW = entry.exportLimitKw === undefined ? undefined : fromKilo(entry.exportLimitKw);
  const typical = fitHome(entry, warnMember);

  const peaks = findFixedPeaks(home, flows, grid, { added, typical, exportLimitW });
  const statedW = entry.connectionKw === undefined ? undefined : home.connectionW;
  const { connectionW, ...limits } = sizeConnection(statedW, peaks, { flexible, battery }, warnMember);
  home.connectionW = connectionW;

  const series = { ...site.series, startMs: grid.startMs, stepMs: grid.stepMs, ...flows };
  const roof = describeRoof(entry, home);
  const supplier = privateSupplierOf(source.file, index);
  return {
    home,
    model: {
      ...site,
      typical,
      series,
      battery,
      flexible,
      roof,
      isNetMetered,
      exportLimitW,
      ...limits,
      ...(entry.highImportCostPerKwh !== undefined && {
        highImportCostMicroEurPerKwh: toMicro(entry.highImportCostPerKwh),
      }),
      supplier,
      added,
      ...(hasNoLoad && !added?.heating && { hasNoLoad }),
    },
  };
}
