/** Handlers of `dev_draftContract` and `dev_signContract`: a bilateral contract without negotiation. */
import { applyTransaction, checkTransaction } from '../../../chain/market/transactions.ts';
import { orderWindow } from '../../../chain/market/windows.ts';
import { decode, encode, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { transactionMessage } from '../../../chain/protocol/signing.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { contractBody } from '../../../home/agent/bargaining.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { genesisOf, type NodeAccess } from '../../access/node-access.ts';
import { invalidParams, rejected } from '../../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { nextBlock } from '../../store/chain/next-block.ts';
import { requireAccount } from '../queries.ts';

/** The expiry height of a drafted contract, so that only its step's window limits it. */
const LAST_HEIGHT = 0xffff_ffff;

/**
 * Finds the highest free sequence number, because the agents take the lowest. If all are taken it returns 0, which the
 * chain refuses.
 */
function findFreeSequence(quota: number, taken: { has(sequence: number): boolean }): number {
  let sequence = quota - 1;
  while (sequence > 0 && taken.has(sequence)) sequence--;
  return sequence;
}

function decodeContract(hex: string): Transaction {
  const draft = decode(Transaction, fromHex(hex)!);
  if (draft === null || kindOf(draft.body) !== 'contract') {
    throw invalidParams('transaction: expected the result of dev_draftContract');
  }
  return draft;
}

function draftContract(access: NodeAccess, given: Params<'dev_draftContract'>): Result<'dev_draftContract'> {
  const { core } = access;
  const genesis = genesisOf(access);
  const { step, energyWh, priceMicroEurPerKwh } = given;
  const seller = requireAccount(access, given.seller);
  const buyer = requireAccount(access, given.buyer);

  // A window that is not open yet would hide every other violation.
  const context = nextBlock(core, Math.max(core.clockMs(), orderWindow(genesis, step).fromMs));

  // Pending trades use up credit, capacity and sequence numbers too. Those that fail here would fail in a block.
  for (const { transaction } of core.mempool.list()) {
    if (['order', 'contract'].includes(kindOf(transaction.body))) applyTransaction(context, transaction.body);
  }
  for (const { transaction } of given.pending ?? [])
    applyTransaction(context, decodeContract(transaction).body);

  const { contractQuota } = genesis.params;
  const body = contractBody({
    step,
    seller,
    sellerSequence: findFreeSequence(contractQuota, context.bookUse(step, seller).sold),
    buyer,
    buyerSequence: findFreeSequence(contractQuota, context.bookUse(step, buyer).bought),
    energyWh,
    priceMicroEurPerKwh,
    expiryHeight: LAST_HEIGHT,
  });

  const violation = checkTransaction(context, body);
  if (violation !== null) throw rejected(violation);
  return { transaction: encode(Transaction, { body, signatures: [] }).toHex() };
}

function signContract({ core, config, signer }: NodeAccess, hex: string): Result<'dev_signContract'> {
  const { body, signatures } = decodeContract(hex);
  const next = [body.account, payloadOf(body, 'contract').buyer][signatures.length];
  if (signer === null || config.member !== next) {
    throw invalidParams("transaction: the seller's node signs first, then the buyer's, and no other");
  }

  const signature = signer.sign(transactionMessage(core.chain.rules.genesisRoot, body));
  return { transaction: encode(Transaction, { body, signatures: [...signatures, signature] }).toHex() };
}

export function contractHandlers(
  access: NodeAccess,
): Pick<RpcHandlers, 'dev_draftContract' | 'dev_signContract'> {
  return {
    dev_draftContract: (given) => draftContract(access, given),
    dev_signContract: ({ transaction }) => signContract(access, transaction),
  };
}
