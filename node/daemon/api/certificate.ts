/** `market_getCertificate`: explains a step's auction result, with proofs of all its inputs. */
import { getNode } from '@chainsafe/persistent-merkle-tree';
import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { certifyStep, hasCertificate } from '../../chain/market/certified-step.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { encode } from '../../chain/protocol/codec.ts';
import { proveReceipts, proveState } from '../../chain/protocol/proof.ts';
import { ClearingReceipt, Receipts } from '../../chain/protocol/receipts.ts';
import { MarketScalars, State, StepBook } from '../../chain/protocol/state.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import { Policy, STEP_RING } from '../../chain/protocol/types.ts';
import { tipState } from '../access/node-access.ts';
import { invalidParams, notFound } from '../rpc/errors.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { MAX_FINALITY_HEADERS } from '../store/chain/finality-proofs.ts';
import { findStepBlocks } from './history/step-blocks.ts';
import { describeProof, type Proven } from './proofs.ts';
import { asOf, type Queries } from './queries.ts';
import { firstStateHeight } from './retention.ts';

/**
 * Builds the certificate of a step, by default the latest cleared one. Throws CERTIFICATE_NOT_FOUND, or
 * RPC_INVALID_PARAMS if the step was cleared by a rule other than `kda`.
 */
export async function getCertificate(
  queries: Queries,
  asked: { step?: number | undefined },
): Promise<Result<'market_getCertificate'>> {
  const { access } = queries;
  const newest = tipState(access).market().nextToClear - 1;
  const step = asked.step ?? newest;
  const missing = (message: string) =>
    notFound('CERTIFICATE', message, `request the latest cleared step, ${newest}`);

  const cleared = await findClearing(queries, step);
  if (cleared === null) throw missing(`no orders of step ${step} were cleared on the main chain`);

  const { node, receipts, index } = cleared;
  const clearing = receipts.clearings[index]!;
  if (!hasCertificate(clearing)) {
    throw invalidParams(`step: only kda auctions have a certificate; step ${step} used another rule`);
  }

  const after = findClearingState(queries, node, step);
  if (after === null) throw missing(`the clearing state of step ${step} has been pruned`);

  const parts = readAuctionInputs(after.state, step);
  const { trades } = receipts;
  const { orders, ...certificate } = certifyStep({ clearing, trades, ...parts });
  const proofs = [...proveClearing(cleared), ...proveParts(after, parts, step)];

  // The finality proofs of two blocks share one response.
  const maxFinalityHeaders = MAX_FINALITY_HEADERS / 2;
  return {
    ...certificate,
    orders: orders.map(({ account, ...order }) => ({ member: accountName(account), ...order })),
    proofs: proofs.map((proven, i) =>
      describeProof(queries, proven, {
        headers: 0,
        finality: proven.node !== proofs[i - 1]?.node,
        maxFinalityHeaders,
      }),
    ),
    asOf: asOf(access),
  };
}

interface Cleared {
  node: HeaderNode;
  receipts: Receipts;
  /** Index into the block's clearings. */
  index: number;
}

async function findClearing(queries: Queries, step: number): Promise<Cleared | null> {
  for (const node of await findStepBlocks(queries, step)) {
    const { receipts } = await queries.walk.receipts(node);
    const index = receipts.clearings.findIndex((clearing) => clearing.step === step);
    if (index >= 0) return { node, receipts, index };
  }
  return null;
}

/**
 * Finds a state with the terms under which a step cleared; null if none is kept. Any state before the next clearing
 * will do, because terms change only at a clearing.
 */
function findClearingState({ access }: Queries, cleared: HeaderNode, step: number) {
  const { chain } = access.core;
  const node = chain.mainChainAt(Math.max(cleared.height, firstStateHeight(chain, chain.finalOnDisk())));
  if (node === null) return null;

  const { state } = chain.execution(node);
  return state.market().nextToClear === step + 1 ? { node, state } : null;
}

function readAuctionInputs(state: StateStore, step: number) {
  const { gindex } = State.getPathInfo(['steps', step % STEP_RING]);
  const members = Array.from({ length: state.memberCount() }, (_, index) => state.member(index));

  return {
    members,
    policy: state.policy(),
    market: state.market(),
    book: StepBook.tree_toValue(getNode(state.tree(), gindex)),
  };
}

function proveClearing({ node, receipts, index }: Cleared): Proven[] {
  const wanted = [
    { subject: 'clearing', index, encoded: encode(ClearingReceipt, receipts.clearings[index]!) },
    { subject: 'trades', index: 0, encoded: encode(Receipts.fields.trades, receipts.trades) },
  ] as const;

  const proofs = proveReceipts(node.signed.header, receipts, wanted);
  return wanted.map(({ subject, encoded }, i) => ({ subject, node, encoded, proof: proofs[i]! }));
}

function proveParts(
  { node, state }: { node: HeaderNode; state: StateStore },
  { book, members, policy, market }: ReturnType<typeof readAuctionInputs>,
  step: number,
): Proven[] {
  const wanted = [
    { subject: 'step-book', index: step % STEP_RING, encoded: encode(StepBook, book) },
    { subject: 'members', index: 0, encoded: encode(State.fields.members, members) },
    { subject: 'policy', index: 0, encoded: encode(Policy, policy) },
    { subject: 'market', index: 0, encoded: encode(MarketScalars, market) },
  ] as const;
  return wanted.map(({ subject, index, encoded }) => ({
    subject,
    node,
    encoded,
    proof: proveState(node.signed.header, state.tree(), { subject, index }),
  }));
}
