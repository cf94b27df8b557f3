/** Stops a node whose chain activates a protocol version that this software does not implement. */

import { isProven } from '../../chain/core/light/proven-state.ts';
import { findUnsupportedUpgrade } from '../../chain/market/upgrade.ts';
import { PROTOCOL_VERSION } from '../../chain/protocol/types.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { installRemedy } from '../warnings/upgrade.ts';

/**
 * The core already refuses further blocks. The process stays this long so that peers and light nodes can fetch its last
 * block, and so that a node restarted on a stale branch can switch to one that cancelled the upgrade.
 */
const DRAIN_MS = 20_000;

export function startVersionGuard(
  access: NodeAccess,
  onUnsupported: (error: WattmeshError) => void,
): { onTip(): void; stop(): void } {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  const onTip = (): void => {
    clearTimeout(timer);
    const state = tipState(access);
    const upgrade = isProven(state) ? findUnsupportedUpgrade(genesisOf(access), state) : null;
    if (isStopped || upgrade === null || access.core.clockMs() < upgrade.activationMs) return;

    const error = new WattmeshError({
      code: 'PROTOCOL_UNSUPPORTED',
      message: `the chain uses protocol ${upgrade.version} from step ${upgrade.fromStep}; this software supports up to protocol ${PROTOCOL_VERSION}`,
      remedy: installRemedy(upgrade.version),
    });
    timer = setTimeout(() => onUnsupported(error), DRAIN_MS);
  };

  onTip();
  return {
    onTip,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
