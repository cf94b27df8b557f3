/** The state of finality and of the current step, in words. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { Warning } from '../../../daemon/rpc/schema/warnings.ts';

type Info = Result<'chain_getInfo'>;

/**
 * Why no block becomes final; null if nothing is known to prevent it. Only the node's warning tells a stall from a
 * young chain, on which too few miners have had their turn.
 */
export function describeDelay({ finality }: Info, warnings: readonly Warning[] = []): string | null {
  if (warnings.some(({ code }) => code === 'FINALITY_STALLED')) return 'finality has stalled';
  if (finality.reached) return null;
  return finality.quorum === 1
    ? 'waiting for blocks'
    : `waiting for blocks from ${finality.quorum} different miners`;
}

export function describeFinality(info: Info, warnings?: readonly Warning[]): string {
  const blocks = info.height - info.finalHeight;
  const distance = `${blocks} ${blocks === 1 ? 'block' : 'blocks'} behind the tip`;
  const delay = describeDelay(info, warnings);

  return delay === null ? distance : `${distance}; ${delay}`;
}

/** Follows the word "step". */
export const describePhase = ({ step, phase }: Info): string =>
  step < 0 ? '0 has not begun' : `${step} ${phase}`;
