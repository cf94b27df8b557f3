import { kindOf, payloadOf } from '../../protocol/codec.ts';
import type { OrderEntry } from '../../protocol/state.ts';
import type { LightMachine } from './machine.ts';

/** The orders of this node's member in a step's book, rebuilt from transactions with inclusion proofs. */
export function ownOrders({ blocks, chain, account }: LightMachine, step: number): OrderEntry[] {
  const orders = new Map<number, OrderEntry>();
  if (account === null) return [];

  for (const { node, block } of blocks.values()) {
    if (chain.mainChainAt(node.height) !== node) continue;
    for (const { body } of block.transactions) {
      if (body.step !== step || body.account !== account) continue;
      const { sequence } = body;
      if (kindOf(body) === 'order') orders.set(sequence, { account, sequence, ...payloadOf(body, 'order') });
      if (kindOf(body) === 'cancel') {
        const cancelled = orders.get(payloadOf(body, 'cancel').orderSequence);
        if (cancelled !== undefined) orders.set(cancelled.sequence, { ...cancelled, energyWh: 0 });
      }
    }
  }
  return [...orders.values()];
}
