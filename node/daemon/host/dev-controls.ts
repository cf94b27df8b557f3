/** Fault injection for a development node's own links and clock. */

import type { Logger } from '../../platform/log/logger.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { type LinkRule, policyOf } from '../../platform/p2p/link-rules.ts';
import type { DevControls } from '../access/node-access.ts';

export function createDevControls(given: {
  clock: { skewMs: number };
  log: Logger;
  network: Network;
}): DevControls {
  const { clock, log, network } = given;
  let rules: readonly LinkRule[] = [];
  return {
    links: () => rules,
    setLinks(next) {
      rules = next;
      network.setLinkPolicy(policyOf(next));
      log.warn({ rules: next }, 'development link rules set');
    },
    clockSkewMs: () => clock.skewMs,
    setClockSkew(ms) {
      clock.skewMs = ms;
      log.warn({ skewMs: ms }, 'clock skewed');
    },
  };
}
