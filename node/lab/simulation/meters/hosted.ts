/** `dist/hosted-meters.mjs`: the simulated meters of a single-process testnet, which its process loads. */
import type { StartMeters } from '../../../daemon/host/single-process.ts';
import { METERS, processFolder } from '../../../inputs/community/folder.ts';
import { hasCode } from '../../../platform/util/errors.ts';
import { watchMeterFolders } from './folders.ts';
import { METER_DEFAULTS, type SimulateMetersArguments, type SimulateMetersPorts } from './interface.ts';
import { runMeters } from './run.ts';
import { createSender, reportConnected } from './sender.ts';

/** A jumping clock can pass many steps in a real second, so a meter must find its restarted node soon. */
const MAX_RETRY_MS = 200;

export const startMeters: StartMeters = async ({ testnet, steps, nowMs, sleep, note, onFatal, onGone }) => {
  const args: SimulateMetersArguments = {
    ...METER_DEFAULTS,
    testnet,
    steps,
    state: processFolder(testnet, METERS),
  };
  const ports: SimulateMetersPorts = {
    nowMs,
    sleep,
    note,
    connect: (home) => createSender(args, home, { note, maxRetryMs: MAX_RETRY_MS }),
    onOpened: (meters) => reportConnected(args, meters),
  };

  const stopping = new AbortController();
  const unwatch = watchMeterFolders(args, onGone);
  const connecting = Promise.withResolvers<void>();
  const ended = runMeters(args, ports, (loop) => {
    connecting.resolve();
    return loop(stopping.signal);
  })
    // A refused write would report the loss of the folder a second time.
    .catch((error: unknown) => hasCode(error, 'FOLDER_GONE') || onFatal(error))
    .finally(unwatch);

  await Promise.race([connecting.promise, ended]);
  return {
    async stop() {
      stopping.abort();
      await ended;
    },
  };
};
