/**
 * One step of a home: its cars and water heaters charge and its battery balances, all within the connection, and the
 * export limit curtails PV.
 */
import { type Battery, type BatteryGuide, greedyBattery, powerLimitWh } from './battery.ts';
import { chargeWithin, type FlexibleLimits } from './flexible.ts';

export interface HomeEquipment {
  readonly battery: Pick<Battery, 'capacityWh' | 'powerW' | 'efficiencyBps'>;
  readonly exportLimitW?: number | undefined;
  readonly connectionLimitW?: number | undefined;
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
  /** What cars and water heaters needed by now, and the connection did not let them charge. */
  readonly shortfallWh: number;
  readonly importWh: number;
  readonly exportWh: number;
  readonly lossWh: number;
  readonly flexible: readonly { readonly chargedWh: number; readonly owedWh: number }[];
}

const UNGUIDED: HomeGuide = { battery: null, flexibleWh: null };

export function stepHome(
  { battery, exportLimitW, connectionLimitW = Number.POSITIVE_INFINITY, durationMs }: HomeEquipment,
  state: HomeState,
  input: HomeInput,
  guide: HomeGuide = UNGUIDED,
): HomeResult {
  const { capacityWh, powerW, efficiencyBps } = battery;
  const connectionWh = powerLimitWh(connectionLimitW, durationMs);
  const backupWh = Math.min(state.storedWh, powerLimitWh(powerW, durationMs));
  const roomWh = connectionWh + backupWh + input.pvWh - input.loadWh;
  const { devices: flexible, shortfallWh } = chargeWithin(
    roomWh,
    input.limits,
    state.flexible,
    guide.flexibleWh,
  );

  const loadWh = flexible.reduce((total, { chargedWh }) => total + chargedWh, input.loadWh);
  const netLoadWh = loadWh - input.pvWh;
  const interval = { netLoadWh, storedWh: state.storedWh, capacityWh, powerW, efficiencyBps, durationMs };
  let flow = greedyBattery(interval, guide.battery);

  // The battery keeps the meter within the connection, regardless of its guide.
  if (flow.gridImportWh > connectionWh) {
    flow = greedyBattery(interval, {
      floorWh: 0,
      capWh: guide.battery?.capWh ?? capacityWh,
      gridWh: connectionWh,
    });
  } else if (flow.gridExportWh > connectionWh) {
    flow = greedyBattery(interval, {
      floorWh: guide.battery?.floorWh ?? 0,
      capWh: capacityWh,
      gridWh: -connectionWh,
    });
  }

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
    shortfallWh,
    importWh: flow.gridImportWh,
    exportWh: flow.gridExportWh - curtailedWh,
    lossWh: flow.lossWh,
    storedWh: flow.storedWh,
    flexible,
  };
}
