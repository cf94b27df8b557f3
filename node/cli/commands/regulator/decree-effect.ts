/** `--wait` of `regulator admit` and `regulator miner add`; loaded on demand. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { awaitBlock, awaitMiners } from '../../await-effect.ts';
import { connectToNode } from '../../connect.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

/** Waits until a submitted admission or change of miners has taken effect, and prints that. */
export async function printEffect(options: NodeOptions, decree: Result<'regulator_propose'>): Promise<void> {
  const target = await connectToNode(options);
  const sent = { id: decree.id!, step: decree.step };

  if (decree.kind !== 'admit') {
    const blockHeight = await awaitBlock(target, sent, 'final');
    const { miners, quorum } = await awaitMiners(target, blockHeight);
    const members = miners.map(({ member }) => member);

    return printResult(options.json, { ...decree, status: 'final', blockHeight, miners: members }, () => [
      `The miners are now ${members.join(', ')}. Finality needs ${quorum} of them.`,
    ]);
  }

  const blockHeight = await awaitBlock(target, sent, 'mined');
  const { items } = await target.follow('read').call('regulator_listActions', { kind: 'admit', limit: 500 });
  const member = items.find(({ transaction }) => transaction === sent.id)?.member ?? null;

  printResult(options.json, { ...decree, status: 'mined', blockHeight, member }, () => [
    `admitted${member === null ? '' : ` as ${member}`} in block ${blockHeight}`,
  ]);
}
