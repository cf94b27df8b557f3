/** Whether a home is simulated, and in which steps its MQTT readings came from the simulator. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import { calendarStepAt } from '../../chain/market/windows.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { dataFolder } from '../../inputs/config/data-folder.ts';
import { readJsonFile } from '../../inputs/config/json-file.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** Half-open step ranges, oldest first; `untilStep` is null while the simulation continues. */
const Periods = z.array(z.object({ fromStep: z.int(), untilStep: z.int().nullable() }));
export type Periods = z.infer<typeof Periods>;
type HomeConfig = Pick<NodeConfig, 'household' | 'metering' | 'lab'>;

export const isOpen = (periods: Periods): boolean => periods.at(-1)?.untilStep === null;

/** Throws CONFIG_INVALID for a corrupt file. */
export function readSimulatedPeriods(dataDir: string): Periods {
  const path = dataFolder(dataDir).simulated;
  return existsSync(path) ? readJsonFile(path, Periods) : [];
}

/** A household without `metering` is simulated inside the node. */
export const isSimulatedInNode = ({ household, metering }: HomeConfig): boolean =>
  household !== null && metering === null;

export function homeNotices(config: HomeConfig, periods: Periods): Warning[] {
  const isInNode = isSimulatedInNode(config);
  if (!isInNode && (config.metering === null || !isOpen(periods))) return [];

  const cause = isInNode ? 'node.json has no metering' : 'its readings come from wattmesh meters simulate';
  return [
    {
      code: 'HOME_SIMULATED',
      message: `this home is simulated, and the energy it is billed for is not measured: ${cause}`,
      remedy:
        config.lab === null
          ? 'to bill real energy, connect a meter under metering in node.json: docs/guides/meters.md'
          : 'to use a real meter, create a real-time testnet with --meter, such as --meter n03=tasmota:kitchen',
    },
  ];
}

interface TrackerOptions {
  config: HomeConfig;
  dataDir: string;
  genesis: Pick<Genesis, 'params'>;
  metering: Pick<Metering, 'meterId' | 'onHome' | 'onReading'>;
  /** The community's calendar. */
  nowMs: () => number;
  log: Pick<Logger, 'error'>;
}

/**
 * The simulator marks the home message that accompanies each reading. A mark opens a period. Marks are QoS 0, so only a
 * whole step of unmarked readings closes it. File errors are logged: a label must not stop metering.
 */
export function trackSimulatedPeriods({ config, dataDir, genesis, metering, nowMs, log }: TrackerOptions) {
  const { stepNominalMs } = genesis.params;
  const stepOf = (atMs: number) => Math.max(0, calendarStepAt(genesis, atMs));

  let periods: Periods = [];
  let markedMs: number | null = null;
  let unmarkedSinceMs: number | null = null;
  const save = (changed: Periods): void => {
    periods = changed;
    try {
      writeFileAtomic(dataFolder(dataDir).simulated, `${JSON.stringify(periods)}\n`);
    } catch (err) {
      log.error({ err }, 'cannot record the simulated steps: statements may mislabel them');
    }
  };

  try {
    periods = readSimulatedPeriods(dataDir);
  } catch (err) {
    log.error({ err }, 'the record of simulated steps is corrupt: earlier steps lose their label');
    save([]);
  }

  const isTestnetHome = config.lab !== null && config.metering?.meters.length === 0;
  if (periods.length === 0 && isTestnetHome) save([{ fromStep: 0, untilStep: null }]);

  const stopMarks = metering.onHome(({ simulated }) => {
    if (simulated !== true) return;

    markedMs = nowMs();
    unmarkedSinceMs = null;
    const fromStep = stepOf(markedMs);
    if (!isOpen(periods)) save([...periods, { fromStep, untilStep: null }]);
    // The period was opened while the clock was ahead.
    else if (periods.at(-1)!.fromStep > fromStep)
      save([...periods.slice(0, -1), { fromStep, untilStep: null }]);
  });

  const stopReadings = metering.onReading(({ meterId, receivedMs }) => {
    if (meterId !== metering.meterId || !isOpen(periods)) return;
    // A reading is announced once it is on disk, which may be after its mark.
    if (markedMs !== null && receivedMs <= markedMs) return;
    unmarkedSinceMs ??= receivedMs;
    if (receivedMs - unmarkedSinceMs < stepNominalMs) return;

    const untilStep = Math.max(stepOf(unmarkedSinceMs), markedMs === null ? 0 : stepOf(markedMs) + 1);
    save(periods.map((period) => ({ ...period, untilStep: period.untilStep ?? untilStep })));
  });

  return {
    periods: () => periods,
    stop() {
      stopMarks();
      stopReadings();
    },
  };
}
