/** Connects the reports of abandoned branches to a running node. */

import { kindOf } from '../../chain/protocol/codec.ts';
import { isDecree } from '../../chain/protocol/kinds.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { openReporter, type Reporter } from '../store/chain/deep-fork/reporter.ts';
import type { LiveNode } from './assembly.ts';

/**
 * Maximum dropped transactions of other senders recorded for `tx_get`; each costs a synced write. The report lists all.
 */
const MAX_OTHERS = 1024;

export async function startReporter(node: LiveNode): Promise<Reporter> {
  const { core, store } = node.chain;
  const { folder, log, teardown } = node.assembly;

  let others = 0;
  const reporter = await openReporter(
    {
      chain: core.chain,
      store,
      dir: folder.abandoned,
      submit: (transaction) => node.runtime().relay(transaction),
      onDropped(transaction, violation) {
        const { body } = transaction;
        const isOwn = isDecree(kindOf(body)) || body.account === node.member.services.member;
        if (!isOwn && ++others > MAX_OTHERS) return;
        node.history.onNotice(core, { type: 'dropped', transaction, violation }, chainClock.wallMs());
      },
    },
    log,
  );

  for (const branch of reporter.branches) node.testnet?.onAbandoned(branch);

  teardown.add('abandoned branches', reporter.stop);
  return reporter;
}
