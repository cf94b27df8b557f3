/** Handler of `chain_traceBlock`. */
import { setImmediate } from 'node:timers/promises';
import type { Execution } from '../../../chain/consensus/apply-block.ts';
import { checkHeader } from '../../../chain/consensus/header.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { computeRoots } from '../../../chain/protocol/batched-roots.ts';
import { encode, encodeTree } from '../../../chain/protocol/codec.ts';
import { Receipts, Trade } from '../../../chain/protocol/receipts.ts';
import { State } from '../../../chain/protocol/state.ts';
import type { StateStore } from '../../../chain/protocol/state-store.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { type FieldChange, listChanges } from '../../../platform/util/field-paths.ts';
import { createLru } from '../../../platform/util/lru.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { jsonOf } from '../../rpc/codec.ts';
import { createSemaphore } from '../../rpc/concurrency.ts';
import { limitExceeded } from '../../rpc/errors.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { describeReceipts, identifyBlock } from '../blocks.ts';
import { asOf } from '../queries.ts';
import { describeTransaction } from '../transactions.ts';
import { executeChild, executeUpTo, type Outcome, type Replay } from './replay.ts';
import { findSubject, type Subject } from './subject.ts';

type Trace = Result<'chain_traceBlock'>;

/** Enough for a comparison, which follows two branches and traces refused blocks in between. */
const KEPT_STATES = 32;
/** The running trace and those that wait for it. */
const MAX_PENDING = 8;

/** The state as a plain value of its SSZ type, so that every field has a path. */
async function readFields(state: StateStore): Promise<object> {
  await setImmediate();
  return State.deserialize(encodeTree(State, state.tree()));
}

async function executeSubject(
  replay: Replay,
  { node, block }: Subject,
): Promise<Outcome & { changes: FieldChange[] | null }> {
  const { rules } = replay.access.core.chain;

  // A stored header passed the rules of the build that stored it, which may be another.
  const broken = checkHeader(rules, node.parent!, block.signedHeader);
  if (broken !== null) return { execution: null, violation: broken, changes: null };

  const parent = await executeUpTo(replay, node.parent!);
  const { execution, violation } = await executeChild(rules, parent, block);
  if (execution === null) return { execution, violation, changes: null };
  if (violation === null) replay.traced.set(node.idHex, { node, state: execution.state });

  const changes = listChanges(await readFields(parent.state), await readFields(execution.state));
  return { execution, violation, changes };
}

function describeViolation({ code, message, transactionIndex }: Violation, block: Block): Trace['violation'] {
  const transaction = transactionIndex === undefined ? undefined : block.transactions[transactionIndex];
  return {
    rule: code,
    message,
    transactionIndex: transactionIndex ?? null,
    transaction: transaction === undefined ? null : describeTransaction(transaction),
  };
}

function describeRoots({ signedHeader }: Block, execution: Execution | null): Trace['roots'] {
  const pair = (name: keyof Trace['roots']) => ({
    header: signedHeader.header.body[name].toHex(),
    computed: execution?.[name].toHex() ?? null,
  });

  return {
    transactionsRoot: pair('transactionsRoot'),
    receiptsRoot: pair('receiptsRoot'),
    stateRoot: pair('stateRoot'),
    minersRoot: pair('minersRoot'),
  };
}

function listTradeIds({ trades }: Receipts): string[] {
  return computeRoots(Trade, trades).map((root) => root.toHex());
}

function describeRaw(block: Block, execution: Execution | null): NonNullable<Trace['raw']> {
  const receipts = execution && (jsonOf(Receipts.clone(execution.receipts)) as Record<string, unknown>);
  return { block: encode(Block, block).toHex(), receipts };
}

async function traceBlock(replay: Replay, params: Params<'chain_traceBlock'>): Promise<Trace> {
  const { access } = replay;
  const subject = await findSubject(replay, params);
  const { execution, violation, changes } = await executeSubject(replay, subject);
  await setImmediate();

  const { node, block } = subject;
  return {
    ...identifyBlock(node),
    mainChain: access.core.chain.mainChainAt(node.height)?.idHex === node.idHex,
    violation: violation && describeViolation(violation, block),
    roots: describeRoots(block, execution),
    receipts: execution && describeReceipts(execution.receipts, listTradeIds(execution.receipts)),
    changes,
    raw: params.raw ? describeRaw(block, execution) : undefined,
    asOf: asOf(access),
  };
}

/** Creates the handler. It runs one trace at a time, because an old block takes thousands of executions. */
export function createTraceHandler(access: NodeAccess): RpcHandlers['chain_traceBlock'] {
  const replay: Replay = { access, traced: createLru(KEPT_STATES) };
  const turn = createSemaphore(1);
  let pending = 0;

  return async (params) => {
    if (pending === MAX_PENDING) {
      throw limitExceeded('TRACE_BUSY', `${pending} traces are running or waiting`, 'retry in a few seconds');
    }

    pending++;
    await turn.acquire();
    try {
      return await traceBlock(replay, params);
    } finally {
      pending--;
      turn.release();
    }
  };
}
