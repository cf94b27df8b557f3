/** One step of a home: its cars and water heaters charge, the battery balances, and the export limit curtails PV. */
import { type Battery, type BatteryGuide, greedyBattery, powerLimitWh } from './battery.ts';
import { chargeFlexible, type FlexibleLimits } from './flexible.ts';

export interface HomeEquipment {
  readonly battery: Pick<Battery, 'capacityWh' | 'powerW' | 'efficiencyBps'>;
  readonly exportLimitW?: number | undefined;
  /** Nominal length of a step. */
  readonly durationMs: number;
}

export interface HomeState {
  readonly storedWh: number;
  /** By flexible device; a device without an entry is owed nothing. */
  readonly flexible: readonly { readonly owedWh: number }[];
}

export interface HomeInput {
  /** Excludes flexible devices. */
  readonly loadWh: number;
  readonly pvWh: number;
  /** By flexible device. */
  readonly limits: readonly FlexibleLimits[];
}

/** The agent's instructions; null: the battery follows the home's net load, and devices charge at once. */
export interface HomeGuide {
  readonly battery: BatteryGuide | null;
  readonly flexibleWh: readonly number[] | null;
}

/** Load + export + change of stored + loss = PV + import, exactly. It is also the state for the next step. */
export interface HomeResult extends HomeState {
  /** Includes flexible devices. */
  readonly loadWh: number;
  /** After curtailment. */
  readonly pvWh: number;
  readonly curtailedWh: number;
  readonly importWh: number;
  readonly exportWh: number;
  readonly lossWh: number;
  readonly flexible: readonly { readonly chargedWh: number; readonly owedWh: number }[];
}

const UNGUIDED: HomeGuide = { battery: null, flexibleWh: null };

export function stepHome(
  { battery, exportLimitW, durationMs }: HomeEquipment,
  state: HomeState,
  input: HomeInput,
  guide: HomeGuide = UNGUIDED,
): HomeResult {
  const flexible = input.limits.map((limits, i) =>
    chargeFlexible(limits, state.flexible[i]?.owedWh ?? 0, guide.flexibleWh?.[i]),
  );
  const loadWh = flexible.reduce((total, { chargedWh }) => total + chargedWh, input.loadWh);
  const { capacityWh, powerW, efficiencyBps } = battery;
  const netLoadWh = loadWh - input.pvWh;
  const interval = { netLoadWh, storedWh: state.storedWh, capacityWh, powerW, efficiencyBps, durationMs };
  let flow = greedyBattery(interval, guide.battery);
  let curtailedWh = 0;
  const limitWh = exportLimitW === undefined ? flow.gridExportWh : powerLimitWh(exportLimitW, durationMs);
  if (flow.gridExportWh > limitWh) {
    // The battery absorbs energy that would be curtailed, regardless of its guide.
    const floorWh = guide.battery?.floorWh ?? 0;
    flow = greedyBattery(interval, { floorWh, capWh: capacityWh, gridWh: -limitWh });
    curtailedWh = Math.max(0, flow.gridExportWh - limitWh);
  }
  return {
    loadWh,
    pvWh: input.pvWh - curtailedWh,
    curtailedWh,
    importWh: flow.gridImportWh,
    exportWh: flow.gridExportWh - curtailedWh,
    lossWh: flow.lossWh,
    storedWh: flow.storedWh,
    flexible,
  };
}
