import { readOrderTerms } from '../../market/rules/orders.ts';
import { kindOf, payloadOf, slotKey } from '../../protocol/codec.ts';
import type { ContractEntry, OrderEntry } from '../../protocol/state.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import type { LightMachine } from './machine.ts';

/** The member's main-chain transactions for a step, which came with inclusion proofs. */
function listOwnBodies({ blocks, restored, chain }: LightMachine, step: number): TransactionBody[] {
  const recent = [...blocks.values()].map(({ node: { height, idHex }, block }) => ({
    height,
    idHex,
    ...block,
  }));

  const bodies = new Map<string, TransactionBody>();
  for (const { height, idHex, transactions } of [...restored, ...recent]) {
    for (const { body } of transactions) {
      if (body.step === step && chain.mainChainAt(height)?.idHex === idHex) bodies.set(slotKey(body), body);
    }
  }
  return [...bodies.values()];
}

/** The orders of this node's member in a step's book. */
export function ownOrders(machine: LightMachine, step: number): OrderEntry[] {
  const orders = new Map<number, OrderEntry>();

  for (const body of listOwnBodies(machine, step)) {
    const { account, sequence } = body;
    if (account !== machine.account) continue;

    const terms = readOrderTerms(body);
    if (terms !== null) orders.set(sequence, { account, sequence, ...terms });

    const cancelled = kindOf(body) === 'cancel' ? orders.get(sequence) : undefined;
    if (cancelled !== undefined) orders.set(sequence, { ...cancelled, energyWh: 0 });
  }
  return [...orders.values()];
}

/** A contract as it counts against its parties' connections. The fee, which the chain adds, is left at 0. */
function sketchContract(body: TransactionBody): ContractEntry {
  return {
    ...payloadOf(body, 'contract'),
    seller: body.account,
    sequence: body.sequence,
    feeMicroEurPerKwh: 0,
  };
}

export function listOwnContracts(machine: LightMachine, step: number): ContractEntry[] {
  return listOwnBodies(machine, step)
    .filter((body) => kindOf(body) === 'contract')
    .map(sketchContract);
}
