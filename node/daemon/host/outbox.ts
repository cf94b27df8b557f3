/** Opens a data folder's outbox. */

import { makePrivateFolder } from '../../platform/files/private-folder.ts';
import { openLevelStore } from '../../platform/storage/level-store.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import { attachOutbox } from '../store/outbox/attach.ts';
import { type OutboxStore, openOutboxStore } from '../store/outbox/outbox-store.ts';
import type { Assembly } from './assembly.ts';

const LOSS = {
  contents: 'the orders and other writes that are in no block yet, and all request ids',
  remedy:
    'check your recent writes after the next start ("wattmesh market orders"), and repeat only missing ones',
};

/** Returns the chain with a core that has the outbox. Throws the store's errors. */
export async function openOutbox(
  { folder, log, teardown }: Assembly,
  chain: OpenChain,
): Promise<{ chain: OpenChain; outbox: OutboxStore }> {
  // Owner-only: it may hold a reveal that has not been sent.
  makePrivateFolder(folder.outbox);

  let openings = 0;
  const open = () => openLevelStore(folder.outbox, { log, loss: LOSS, isReopened: openings++ > 0 });
  const outbox = await openOutboxStore(open, chain.core.chain.rules.genesisRoot);
  teardown.add('outbox', outbox.close);

  if (outbox.lostRecords > 0) {
    const remedy = 'check recent transactions with "wattmesh chain tx", and submit missing ones again';
    log.error({ records: outbox.lostRecords, remedy }, 'corrupt outbox records were removed');
  }

  return { chain: { ...chain, core: attachOutbox(chain.core, outbox) }, outbox };
}
