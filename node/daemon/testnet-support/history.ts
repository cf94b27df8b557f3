/** Records the writes, mining stops and final heights in the answers of a testnet's node. */

import type { Core } from '../../chain/core/node.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { recordWrites } from './acknowledged-writes.ts';
import { createFinalHeightRecorder, type FinalHeightMarks } from './final-heights.ts';
import type { Journal } from './journal.ts';
import { recordMiningStops } from './mining-stops.ts';

export interface HistoryWatch {
  recordAnswers(handlers: RpcHandlers): RpcHandlers;
  stop(): void;
}

export function watchHistory(journal: Journal, core: Core, marks: FinalHeightMarks): HistoryWatch {
  const noteFinal = createFinalHeightRecorder(journal, marks);

  // Noted before the node can fetch from its peers what it has lost.
  noteFinal(core.chain.finalOnDisk().height);

  return {
    recordAnswers(handlers) {
      const chain_getInfo: RpcHandlers['chain_getInfo'] = async (...call) => {
        const info = await handlers.chain_getInfo(...call);
        noteFinal(info.finalHeight);
        return info;
      };

      return {
        ...handlers,
        ...recordWrites(journal, core, handlers),
        ...recordMiningStops(journal, core, handlers),
        chain_getInfo,
      };
    },
    stop: () => noteFinal(core.chain.finalOnDisk().height),
  };
}
