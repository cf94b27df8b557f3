/** Creates the handlers of all RPC methods, sharing one view of the running node. */

import type { NodeAccess } from '../access/node-access.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { auditHandlers } from './audit.ts';
import { chainHandlers } from './chain.ts';
import { communityHandlers } from './community.ts';
import { gatedDevHandlers } from './dev-gate.ts';
import { marketHandlers } from './market.ts';
import { memberHandlers } from './member.ts';
import { meterHandlers } from './meters.ts';
import { miningHandlers } from './mining.ts';
import { netHandlers } from './net.ts';
import { nodeHandlers } from './node.ts';
import { priceHandlers } from './price.ts';
import { prosumerHandlers } from './prosumer.ts';
import { queriesOf } from './queries.ts';
import { recoveryHandlers } from './recovery.ts';
import { regulatorHandlers } from './regulator/regulator.ts';
import { billingHandlers } from './statements/billing.ts';
import { txHandlers } from './tx.ts';
import { upgradeHandlers } from './upgrade.ts';

export function createHandlers(access: NodeAccess): RpcHandlers {
  const queries = queriesOf(access);
  return {
    ...nodeHandlers(queries),
    ...netHandlers(queries),
    ...chainHandlers(queries),
    ...txHandlers(queries),
    ...miningHandlers(queries),
    ...marketHandlers(queries),
    ...priceHandlers(queries),
    ...auditHandlers(queries),
    ...prosumerHandlers(queries),
    ...billingHandlers(queries),
    ...communityHandlers(queries),
    ...regulatorHandlers(queries),
    ...recoveryHandlers(queries),
    ...upgradeHandlers(queries),
    ...memberHandlers(queries),
    ...meterHandlers(queries),
    ...gatedDevHandlers(queries),
  };
}
