/** Connects the readings of a node's main meter to its battery's controller. */

import type { Agent } from '../../../home/agent/interface.ts';
import type { Reading } from '../../../home/metering/reading.ts';
import { type ControlOptions, createMainMeterControl, type MainMeterControl } from './main-meter-control.ts';
import { createMainMeterFlow } from './main-meter-flow.ts';
import type { Metering } from './metering.ts';

interface LinkOptions extends Omit<ControlOptions, 'following' | 'meter'> {
  readonly agent: Pick<Agent, 'following'>;
  readonly metering: Pick<Metering, 'mainMeterId' | 'nowMs'>;
}

interface MainMeterLink {
  readonly control: MainMeterControl;
  onReading(reading: Reading): void;
  /** Whether the meter is silent although it has had time to report since the start. */
  isOverdue(): boolean;
}

/** Null without a main meter. */
export function linkMainMeter(options: LinkOptions, startedMs: number): MainMeterLink | null {
  const { following } = options.agent;
  const { mainMeterId, nowMs } = options.metering;
  if (mainMeterId === undefined || following === undefined) return null;

  const meter = createMainMeterFlow(options.genesis.params);
  return {
    control: createMainMeterControl({ ...options, following, meter }),
    onReading: ({ atMs, importWh, exportWh }) => meter.read(Math.min(atMs, nowMs()), importWh - exportWh),
    isOverdue: () => nowMs() - startedMs > meter.silentMs && meter.isSilent(nowMs()),
  };
}
