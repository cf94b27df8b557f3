/** The clock finding of `wattmesh doctor`. */
import { SET_CLOCK } from '../../../daemon/roles/clock/offset.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { clockWarnings } from '../../../daemon/warnings/clock.ts';
import { offsetText } from '../../warning-lines.ts';
import { type Finding, finding } from './checks.ts';

/** An earlier system time means that the clock is not set. */
const EARLIEST_MS = Date.UTC(2025, 0, 1);

/** Only a measurement makes the clock `ok`. `health` is null without a running node. */
export function checkClock(nowMs: number, health: Pick<Result<'node_health'>, 'clock'> | null): Finding {
  const time = `system time is ${new Date(nowMs).toISOString()}`;
  const clock = health?.clock ?? null;
  const [warning] = clockWarnings(clock);
  const isUnset = nowMs < EARLIEST_MS;
  if (warning !== undefined) {
    const state = warning.code === 'CLOCK_WRONG' || isUnset ? 'bad' : 'note';
    return finding('clock', state, `${warning.message} (${warning.code})`, warning.remedy);
  }
  if (isUnset) return finding('clock', 'bad', time, SET_CLOCK);
  if (clock !== null) return finding('clock', 'ok', `${time}, ${offsetText(clock)}`);
  const next =
    health === null ? 'start the node and run doctor again' : 'it is measured once this node has a peer';
  const remedy = `compare it with a phone's time; ${next}`;
  return finding('clock', 'note', `not measured against peers; ${time}`, remedy);
}
