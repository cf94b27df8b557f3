/** Opens the recent history that a data folder keeps beside its chain. */

import { ifReadable } from '../../chain/core/header-archive.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { openDroppedFile } from '../store/chain/dropped-file.ts';
import { createHistory, type History } from '../store/chain/history.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import { openRefusedBlocks } from '../store/chain/refused-blocks.ts';
import { openReorgLog } from '../store/chain/reorg-record.ts';
import type { Assembly } from './assembly.ts';
import type { TestnetObserver } from './testnet.ts';

export function openHistory(
  { folder, log }: Assembly,
  { core, ignored = [] }: OpenChain,
  testnet: TestnetObserver | null,
): History {
  const refused = openRefusedBlocks({ path: folder.refused, log });

  // This build may have started on a block that another one refused.
  refused.onConnected(
    refused.list().flatMap(({ height }) => ifReadable(() => core.chain.mainChainAt(height)) ?? []),
  );

  for (const refusal of ignored) {
    refused.add(refusal, chainClock.wallMs());
    testnet?.onIgnored(refusal);
  }

  const reorgs = openReorgLog({ path: folder.reorgs, log });
  return createHistory(openDroppedFile(folder.dropped, log), reorgs, refused);
}
