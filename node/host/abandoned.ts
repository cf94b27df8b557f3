/** Connects the reports of abandoned branches to a running node. */
import { isAdministrative } from '../market/rules/admin.ts';
import { kindOf } from '../protocol/codec.ts';
import { openReporter, type Reporter } from '../services/chain/deep-fork/reporter.ts';
import type { LiveNode } from './assembly.ts';

export async function startReporter(node: LiveNode): Promise<Reporter> {
  const { core, store } = node.chain;
  const { folder, log, stack } = node.assembly;
  const reporter = await openReporter(
    {
      chain: core.chain,
      store,
      dir: folder.abandoned,
      submit: (transaction) => node.runtime().submit(transaction),
      onDropped(transaction, violation) {
        // `tx_get` remembers a few thousand; the report lists everybody's.
        const { body } = transaction;
        if (!isAdministrative(kindOf(body)) && body.account !== node.member.services.member) return;
        node.history.onNotice(core, { type: 'dropped', transaction, violation }, Date.now());
      },
    },
    log,
  );
  stack.push({ name: 'abandoned branches', stop: reporter.stop });
  return reporter;
}
