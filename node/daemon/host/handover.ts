/** Reads a home's handover at the node's start, and writes the next one at a clean stop. */

import { chainClock } from '../../platform/time/clock.ts';
import { markBug } from '../../platform/util/bugs.ts';
import {
  type ClockReading,
  type MemberHandover,
  takeHandover,
  writeHandover,
} from '../roles/member/handover-file.ts';
import { type Assembly, type LiveNode, wallMs } from './assembly.ts';

const readClock = (nowMs: number): ClockReading => ({ nowMs, isStanding: chainClock.pace()?.rate === 0 });

/**
 * Takes the state that the agent handed over at the last stop; undefined if none is usable. Call it before any agent
 * exists.
 */
export function loadHandover({ folder, log }: Assembly): MemberHandover | undefined {
  const handover = takeHandover(folder.handover, readClock(chainClock.wallMs()));
  if (handover !== 'unusable') return handover ?? undefined;

  log.info("the agent's handover is not used: the clock has moved since the stop, or the file is damaged");
  return undefined;
}

export function stopMember(node: LiveNode): void {
  const { folder, config, log, lifecycle } = node.assembly;
  node.member.stop();

  if (!lifecycle.isStoppingCleanly() || config.household === null) return;

  try {
    writeHandover(folder.handover, node.member.services.handOver(), readClock(wallMs(node)));
  } catch (error) {
    log.warn(markBug(error), "cannot write the agent's handover: the home will sit out the open steps");
  }
}
