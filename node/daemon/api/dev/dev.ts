/** Handlers of `dev_*`: fault injection on a development node. */

import type { DevControls } from '../../access/node-access.ts';
import type { RpcHandlers } from '../../rpc/schema/methods.ts';

type DevHandlers = Pick<RpcHandlers, 'dev_getLinks' | 'dev_setLinks' | 'dev_setClockSkew'>;

function describeLinks({ links }: DevControls) {
  return { rules: links().map((rule) => ({ ...rule, peers: [...rule.peers] })) };
}

export function devHandlers(dev: DevControls): DevHandlers {
  return {
    dev_getLinks: () => describeLinks(dev),
    dev_setLinks({ rules }) {
      dev.setLinks(rules);
      return describeLinks(dev);
    },
    dev_setClockSkew({ skewMs }) {
      dev.setClockSkew(skewMs);
      return { skewMs: dev.clockSkewMs() };
    },
  };
}
