/** The warning about a system clock that differs from the peers'. */

import { spanText } from '../../platform/util/time.ts';
import { type ClockOffset, SET_CLOCK } from '../roles/clock/offset.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

function peersText({ peers, agreeing }: ClockOffset): string {
  if (peers === 1) return 'its only measured peer';
  return agreeing === peers ? `its ${peers} measured peers` : `${agreeing} of its ${peers} measured peers`;
}

export function clockWarnings(offset: ClockOffset | null): Warning[] {
  if (offset === null || offset.state === 'ok') return [];

  const direction = offset.offsetMs > 0 ? 'ahead of' : 'behind';
  const difference = `this computer's clock is ${spanText(Math.abs(offset.offsetMs))} ${direction} ${peersText(offset)}`;
  if (offset.state === 'disputed') {
    return [
      {
        code: 'CLOCK_DISPUTED',
        message: `${difference}, and too few peers agree to tell which clock is wrong`,
        remedy: `compare this computer's time with a phone's; on the computer that is wrong, ${SET_CLOCK}`,
      },
    ];
  }

  return [
    {
      code: 'CLOCK_WRONG',
      message: `${difference}, so the node can lose its blocks and miss trades; meter readings use the peers' time`,
      remedy: SET_CLOCK,
    },
  ];
}
