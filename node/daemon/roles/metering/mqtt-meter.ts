/** A member's MQTT meter: reports registers to the chain, and load and PV to the agent. */
import type { Core } from '../../../chain/core/node.ts';
import type { TransactionBody } from '../../../chain/protocol/types.ts';
import { repeatEvery } from '../../../platform/time/clock.ts';
import { type BatteryLinkOptions, createBatteryLink } from './battery-link.ts';
import { createChargingGuidance } from './charging-guidance.ts';
import type { Meter } from './household-meter.ts';
import { settledMeter } from './meter-anchor.ts';
import { calendarNow, type Metering } from './metering.ts';
import { createStepReader } from './step-reader.ts';

/** The set-point follows the clock, not only blocks and readings. */
const GUIDANCE_TICK_MS = 1000;

interface MqttMeterOptions extends BatteryLinkOptions {
  readonly account: number;
  readonly metering: Metering;
  readonly core: () => Core;
  /** A member that joined later is metered from this step on. */
  readonly firstStep: number;
  /** Takes the unsigned body of a reading or of a meter record. */
  readonly submitReading: (body: TransactionBody) => void;
  readonly onError: (error: unknown) => void;
}

/** The later of the node's clock and the market's, on the calendar. */
export function readLatestClockMs(given: Pick<MqttMeterOptions, 'genesis' | 'metering' | 'core'>): number {
  return Math.max(given.metering.nowMs(), calendarNow(given.genesis, given.core().clockMs()));
}

export function createMqttMeter(given: MqttMeterOptions): Meter {
  const { genesis, account, agent, metering, core } = given;
  metering.admit(account, given.home.connectionW);

  const readState = () => {
    const { chain } = core();
    return chain.execution(chain.tip()).state;
  };

  const reader = createStepReader({
    ...given,
    meterId: metering.meterId,
    settled: () => settledMeter(readState(), account),
    core: { clockMs: () => core().clockMs() },
    submitReading: (body) => given.submitReading(body),
    record: given.submitReading,
  });

  const battery = createBatteryLink({
    ...given,
    findConnectionW: (member) => readState().member(member).connectionW,
  });
  const updateCharging = given.deviceCount
    ? createChargingGuidance({ genesis, agent, publish: metering.guideCharging })
    : null;

  let latestMs = readLatestClockMs(given);
  const update = (): void => {
    latestMs = Math.max(latestMs, readLatestClockMs(given));
    battery.update();
  };

  const stopTicks = repeatEvery(GUIDANCE_TICK_MS, update);
  const endHome = metering.onHome(battery.onHome);
  const endReadings = metering.onReading((reading) => {
    if (reading.meterId === metering.mainMeterId) battery.onMainReading(reading);
    if (reading.meterId !== metering.meterId) return;

    battery.onReading(reading, metering.isPowerFrozen?.());
    updateCharging?.(reading.atMs);
  });
  metering.batteryWarnings = battery.warnings;

  return {
    onTip() {
      reader.onTip();
      update();
      return [];
    },
    onSettled: battery.onSettled,
    wasAhead: () => latestMs - readLatestClockMs(given) > genesis.params.stepNominalMs,
    stop() {
      stopTicks();
      reader.stop();
      endHome();
      endReadings();
      metering.batteryWarnings = () => [];
    },
  };
}
