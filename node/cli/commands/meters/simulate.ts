/** Implements `meters simulate`; loaded on demand. */

import type { Socket } from 'node:net';
import { watchMeterFolders } from '../../../lab/simulation/meters/folders.ts';
import type {
  SimulateMetersArguments,
  SimulateMetersPorts,
} from '../../../lab/simulation/meters/interface.ts';
import { type MetersSummary, runMeters } from '../../../lab/simulation/meters/run.ts';
import { waitUntilRecorded } from '../../../platform/files/launch-gate.ts';
import { followLauncher, pacedSteps } from '../../../platform/time/launcher-link.ts';
import { exitAtOnce, withInterrupt } from '../../interrupt.ts';
import { checkAddress } from '../../options.ts';
import { serveHomes } from './serve-homes.ts';
import { realPorts } from './simulate-ports.ts';

/** Terminates this process when stdin closes, which happens however the parent exits. */
function endWithParent(): void {
  const end = () => process.kill(process.pid, 'SIGTERM');
  process.stdin.on('end', end).on('error', end).resume();
  // The listener must not keep a finished process alive.
  (process.stdin as Partial<Socket>).unref?.();
}

/**
 * Simulates a community's meters until `--for` elapses or an interrupt arrives, which is a normal exit. Throws USAGE,
 * PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID, METERS_STATE.
 */
export async function simulateMeters(
  args: SimulateMetersArguments & { listen?: string | undefined },
  ports: SimulateMetersPorts = realPorts(args),
): Promise<MetersSummary> {
  checkAddress(args.broker, 'use --username and --password-file');
  if (args.listen !== undefined) await serveHomes(args.listen, args);
  await waitUntilRecorded();
  await followLauncher();

  const unwatch = watchMeterFolders(args, exitAtOnce);
  return runMeters({ ...args, steps: pacedSteps() }, ports, (loop) => {
    if (args.dieWithParent) endWithParent();
    return withInterrupt(loop);
  }).finally(unwatch);
}
