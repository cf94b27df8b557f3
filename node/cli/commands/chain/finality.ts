/** The distance to the final block, in words. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';

/** `finality.reached` looks back over many blocks and outlasts the start of a split, so only its absence is shown. */
export function describeFinality({ height, finalHeight, finality }: Result<'chain_getInfo'>): string {
  const blocks = height - finalHeight;
  const distance = `${blocks} ${blocks === 1 ? 'block' : 'blocks'} behind the tip`;

  return finality.reached
    ? distance
    : `${distance}; no quorum: fewer than ${finality.quorum} miners mined the recent blocks`;
}
