/** Warnings about a battery that should be steered, but is not. */

import { calendarMs } from '../../../chain/market/windows.ts';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { BatteryObstacle } from '../../../home/agent/interface.ts';
import { homeTopic } from '../../../home/metering/home-link.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { DAY_MS } from '../../../platform/util/time.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import type { CausedWarning } from '../../rpc/warning-cause.ts';

/** Times are UTC ms of the calendar. */
export interface BatteryFacts {
  readonly genesis: Genesis;
  readonly meterId: string;
  readonly nowMs: number;
  /** When the agent started, or the first step if that is later. */
  readonly startedMs: number;
  readonly obstacles: readonly BatteryObstacle[];
  /** The newest report since the start; null: none. */
  readonly reportMs: number | null;
  /** Since when the reports of a home with panels have lacked `pvWh`; null: they have it. */
  readonly pvMissingSinceMs: number | null;
  /** `household.trading` is false, so the agent makes no plans. */
  readonly isManual: boolean;
  readonly isMeterSilent: boolean;
  readonly mainMeterWarnings?: readonly Warning[];
  /** A setting that keeps the battery from trading although trading is on. */
  readonly conflict: 'greedy' | 'unregistered' | null;
}

/** After a start, the first whole step of reports and the first plan take this many steps at most. */
const STARTING_STEPS = 4;
const GUIDE = 'docs/guides/home-assistant.md';

const formatTime = ({ policy }: Genesis, ms: number): string => calendarText(ms, localeOf(policy).timeZone);

const notSteered = (cause: string, remedy: string): Warning => ({
  code: 'BATTERY_NOT_STEERED',
  message: `the battery gets no set-points: ${cause}`,
  remedy,
});

const CONFLICTS = {
  greedy: notSteered(
    'household.batteryTrading is on, but household.battery is "greedy"',
    'set household.battery to "look-ahead", or batteryTrading to false, and restart the node',
  ),
  unregistered: notSteered(
    "the home reports a charge, but the member's registration has no battery",
    'register its capacity with wattmesh member update --battery-wh, or set household.batteryTrading to false',
  ),
};

const MANUAL: Warning = {
  code: 'BATTERY_NOT_STEERED',
  message: 'the battery has no plan and follows only your own trades, because household.trading is false',
  remedy:
    'set household.trading to true for a plan, or batteryTrading to false for no set-points, and restart the node',
};

function describeObstacle(facts: BatteryFacts, obstacle: BatteryObstacle): Warning {
  const { genesis, meterId, reportMs } = facts;
  if (obstacle.cause === 'ignored') {
    const isCharging = obstacle.side === 'bid';
    const retry = formatTime(genesis, calendarMs(genesis, obstacle.retryStep));
    return {
      code: 'BATTERY_NOT_FOLLOWING',
      message: `the battery did not ${isCharging ? 'charge from' : 'export to'} the grid when told to; from ${retry} the node tries small set-points, and resumes once one is followed`,
      remedy: isCharging
        ? `check that the inverter is online, may charge from the grid, and gets the set-point again before its timeout: ${GUIDE}`
        : `check that the inverter is online and may export, and that household.batteryReserveWh covers its backup reserve: ${GUIDE}`,
    };
  }

  if (obstacle.cause === 'unplanned') {
    if (facts.isManual) return MANUAL;
    return notSteered(
      'the node plans with each new block, and has no plan for this step',
      'check the peers and the latest block with wattmesh status',
    );
  }

  const newest =
    reportMs === null
      ? 'none has arrived since the start'
      : `the newest is dated ${formatTime(genesis, reportMs)}`;
  return {
    code: 'BATTERY_NOT_REPORTING',
    message: `the battery gets no set-points without recent reports on ${homeTopic(meterId)}: ${newest}`,
    remedy: `check the automation that reports the charge, its sensors and its clock (${GUIDE}), or set household.batteryTrading to false`,
  };
}

export function checkBattery(facts: BatteryFacts): CausedWarning[] {
  const { genesis, meterId, nowMs, reportMs, pvMissingSinceMs, conflict } = facts;
  if (conflict !== null) return [CONFLICTS[conflict]];

  const runningSteps = (nowMs - facts.startedMs) / genesis.params.stepNominalMs;
  const isDue = ({ cause }: BatteryObstacle): boolean =>
    cause === 'ignored' || runningSteps > (cause === 'unreported' && reportMs === null ? 1 : STARTING_STEPS);
  const warnings: CausedWarning[] = facts.obstacles
    .filter(isDue)
    .map((obstacle) => describeObstacle(facts, obstacle));

  if (facts.isMeterSilent && runningSteps > STARTING_STEPS) {
    const cause = `meter ${meterId} has sent no reading for over an hour`;
    warnings.push({
      ...notSteered(cause, 'check the device with wattmesh meters list'),
      cause: 'no-readings',
    });
  }

  warnings.push(...(facts.mainMeterWarnings ?? []));

  // A PV inverter may sleep for a night, but not for a whole day.
  if (pvMissingSinceMs !== null && nowMs - pvMissingSinceMs > DAY_MS) {
    warnings.push({
      code: 'BATTERY_NOT_REPORTING',
      message: `the battery is planned as if the panels made nothing: the home's reports have had no pvWh since ${formatTime(genesis, pvMissingSinceMs)}`,
      remedy: `check the PV sensor in the automation that reports the charge: ${GUIDE}`,
    });
  }
  return warnings;
}
