/** Connects an agent to a real home: it learns from the home's messages, steers the battery, and checks on it. */

import { calendarMs, calendarStepAt } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Agent, ChainNews, Home, MeteredStep } from '../../../home/agent/interface.ts';
import type { HomeFigures } from '../../../home/metering/home-link.ts';
import type { Reading } from '../../../home/metering/reading.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import { limitFloor } from './battery-floor.ts';
import { createBatteryGuidance } from './battery-guidance.ts';
import { checkBattery } from './battery-warnings.ts';
import { createLoadAndPvEstimator, createStepDeltas, MAX_INTERPOLATED_MS } from './load-and-pv.ts';
import { linkMainMeter } from './main-meter-link.ts';
import type { Metering } from './metering.ts';
import { createSensorCheck } from './sensor-check.ts';

export interface BatteryLinkOptions {
  readonly genesis: Genesis;
  readonly home: Home;
  readonly exportLimitW?: number | undefined;
  readonly agent: Agent;
  readonly metering: Pick<Metering, 'meterId' | 'mainMeterId' | 'nowMs' | 'guideBattery'> &
    Partial<Pick<Metering, 'stepLogs'>>;
  /** The limit of the connection that all members share, W; absent: unknown. */
  readonly sharedConnectionW?: number | undefined;
  /** The registered connection of any member, W; absent: unknown. */
  readonly findConnectionW?: ((member: number) => number) | undefined;
  /** The battery's strategy, if the settings ask it to trade. */
  readonly trading?: 'look-ahead' | 'greedy' | undefined;
  /** The settings leave all orders to the user. */
  readonly isManual?: boolean;
  /** The registered battery may be a simulation's invention, so nothing is missed until the home has reported. */
  readonly isBatteryAssumed?: boolean | undefined;
  /** Number of cars and water heaters that the agent plans; default 0. */
  readonly deviceCount?: number | undefined;
  /** Minimum time between two changes of the battery's set-point; default: a minute. */
  readonly setPointIntervalMs?: number | undefined;
  /** The run ends after this many steps; absent: never. */
  readonly steps?: number | undefined;
}

export interface BatteryLink {
  onHome(figures: HomeFigures): void;
  /** Beside a frozen power, the battery is steered by the registers alone. */
  onReading(reading: Reading, isPowerFrozen?: boolean): void;
  onMainReading(reading: Reading): void;
  onSettled(lines: ChainNews['settled']): void;
  /** Call every second, and when the agent's target may have changed. */
  update(): void;
  warnings(): Warning[];
}

export function createBatteryLink(options: BatteryLinkOptions): BatteryLink {
  const { genesis, home, agent, metering, trading } = options;
  const startedMs = Math.max(metering.nowMs(), calendarMs(genesis, 0));
  let report: HomeFigures | null = null;
  let pvMissingSinceMs: number | null = null;

  const main = linkMainMeter(options, startedMs);
  const guidance = createBatteryGuidance({
    mainMeter: main?.control,
    genesis,
    agent,
    home,
    exportLimitW: options.exportLimitW,
    intervalMs: options.setPointIntervalMs,
    limitFloor: (command, sentWh) => limitFloor(command, { home, report, sentWh, nowMs: metering.nowMs() }),
    nowMs: metering.nowMs,
    publish: metering.guideBattery,
  });

  const learn = (delivered: MeteredStep): void => {
    const sent = guidance.sentIn(delivered.step);
    agent.step({ type: 'delivered', delivered: sent === null ? delivered : { ...delivered, sent } });
  };

  const sensors = createSensorCheck(home, genesis.params.stepNominalMs, learn);
  const recordFigures = createStepDeltas(genesis, sensors.onReported, options.deviceCount);
  const estimateLoadAndPv = createLoadAndPvEstimator(genesis, home, (delivered) => {
    sensors.onMetered(delivered);

    // The home's next report covers this step, unless its reports have stopped.
    const silentMs = calendarMs(genesis, delivered.step + 1) - (report?.atMs ?? Number.NEGATIVE_INFINITY);
    if (silentMs > MAX_INTERPOLATED_MS) learn(delivered);
  });

  function checkSteering(): Warning[] {
    const nowMs = metering.nowMs();
    const step = calendarStepAt(genesis, nowMs);
    const hasBattery =
      report === null
        ? home.batteryWh > 0 && !options.isBatteryAssumed
        : home.batteryWh + report.storedWh > 0;
    if (trading === undefined || !hasBattery || step >= (options.steps ?? Number.POSITIVE_INFINITY))
      return [];

    const registration = home.batteryWh === 0 ? 'unregistered' : null;
    return checkBattery({
      genesis,
      meterId: metering.meterId,
      nowMs,
      startedMs,
      obstacles: agent.batteryObstacles?.(step) ?? [],
      reportMs: report?.atMs ?? null,
      pvMissingSinceMs,
      isManual: options.isManual ?? false,
      isMeterSilent: guidance.isMeterSilent(),
      mainMeterWarnings: main?.warnings() ?? [],
      conflict: trading === 'greedy' ? trading : registration,
    });
  }

  return {
    onHome(figures) {
      report = figures;
      pvMissingSinceMs =
        figures.pvWh === undefined && home.pvWp > 0 ? (pvMissingSinceMs ?? figures.atMs) : null;

      recordFigures(figures);
      main?.control.onHome(sensors.warnings().length === 0 ? figures : null);
    },
    onReading(reading, isPowerFrozen) {
      estimateLoadAndPv(reading);
      main?.onOwnReading(reading);

      const { powerW: _, ...registers } = reading;
      guidance.onReading(isPowerFrozen ? registers : reading);
    },
    onMainReading: (reading) => main?.onReading(reading),
    onSettled: (lines) => main?.control.onSettled(lines),
    update: guidance.update,
    warnings: () => [...checkSteering(), ...sensors.warnings()],
  };
}
