/** Connects the recorders of a testnet node's writes, fates, gossip, mining stops and final heights to its RPC and network. */

import type { Notice } from '../../chain/core/events.ts';
import type { Core } from '../../chain/core/node.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { recordWrites } from './acknowledged-writes.ts';
import { watchFates } from './fates.ts';
import { createFinalHeightRecorder, type FinalHeightMarks } from './final-heights.ts';
import { type GossipWatch, watchGossip } from './heard-gossip.ts';
import type { Journal } from './journal.ts';
import { recordMiningStops } from './mining-stops.ts';

export interface HistoryWatch extends GossipWatch {
  /** Wraps the handlers, to record the writes, mining stops and final heights in their answers. */
  recordAnswers(handlers: RpcHandlers): RpcHandlers;
  onNotice(notice: Notice): void;
}

/** Starts recording into the node's journal. A light node records no gossip. */
export function watchHistory(
  journal: Journal,
  core: Core,
  { isLight, ...marks }: FinalHeightMarks & { isLight: boolean },
): HistoryWatch {
  const noteFinal = createFinalHeightRecorder(journal, marks);

  // Noted before the node can fetch from its peers what it has lost.
  noteFinal(core.chain.finalOnDisk().height);
  const gossip = isLight ? null : watchGossip(journal, core);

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
    onNotice: watchFates(journal, core.chain),
    onGossip: (topic, bytes) => gossip?.onGossip(topic, bytes),
    stop() {
      gossip?.stop();
      noteFinal(core.chain.finalOnDisk().height);
    },
  };
}
