/** What `meters simulate` does; loaded when it is called. */
import type { Socket } from 'node:net';
import type { SimulateMetersArguments, SimulateMetersPorts } from '../../../simulation/meters/interface.ts';
import { type MetersSummary, runMeters } from '../../../simulation/meters/run.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkAddress } from '../../options.ts';
import { realPorts } from './simulate-ports.ts';

/** The parent holds the other end of this pipe: it ends with the parent, however that dies. */
function endWithParent(): void {
  const end = () => process.kill(process.pid, 'SIGTERM');
  process.stdin.on('end', end).on('error', end).resume();
  // Listening alone must not keep alive a process that has done its work.
  (process.stdin as Partial<Socket>).unref?.();
}

/**
 * Simulates the meters of a community until `--for` or an interrupt, which is its ordinary end. Throws USAGE,
 * PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID, METERS_STATE.
 */
export async function simulateMeters(
  args: SimulateMetersArguments,
  ports: SimulateMetersPorts = realPorts(args),
): Promise<MetersSummary> {
  checkAddress(args.broker, 'use --username and --password-file');
  return runMeters(args, ports, (loop) => {
    if (args.dieWithParent) endWithParent();
    return withInterrupt(loop);
  });
}
