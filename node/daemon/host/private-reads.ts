/** Decides what a node shows only to the holders of its read key, and sees to it that there is one. */
import { existsSync } from 'node:fs';
import type { Genesis } from '../../chain/protocol/types.ts';
import { isTestnetNode } from '../../inputs/community/testnet-file.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import { restrictToOwner } from '../../platform/files/private-folder.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { loadReadKey, replaceReadKey } from '../rpc/read-key.ts';
import type { PrivateReads } from '../rpc/schema/method.ts';
import { isMembersOnly } from './admission.ts';

interface Place {
  dataDir: string;
  config: NodeConfig;
  genesis: Genesis;
  /** `wattmesh dev` feeds the node's broker from a simulated home. */
  hasSimulatedMeter: boolean;
}

export function choosePrivateReads({ dataDir, config, genesis, hasSimulatedMeter }: Place): PrivateReads {
  // A testnet's nodes and its launcher read one another. A founded chain is never a testnet.
  if (isTestnetNode(dataDir, config, genesis)) return 'none';
  if (isMembersOnly(config, genesis)) return 'all';
  return config.metering === null || hasSimulatedMeter ? 'none' : 'readings';
}

/** Keeps the key that the file holds, or else draws one. Throws RPC_TOKEN_FILE. */
export function provideReadKey(path: string, log: Logger): void {
  if (loadReadKey(path) !== null) {
    restrictToOwner(path);
    return;
  }

  if (existsSync(path))
    log.warn({ path }, 'replacing a read key that is unreadable, or not 32 to 128 letters and digits');
  replaceReadKey(path);
}
