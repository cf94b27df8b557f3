/** Reads a chain block by block over RPC, and converts between its JSON and the reference model's values. */
import { accountFromName, accountName } from '../../../node/chain/protocol/accounts.ts';
import {
  METERINGS,
  type Receipts,
  type SettlementLine,
  TRADE_KINDS,
} from '../../../node/chain/protocol/receipts.ts';
import {
  type Payloads,
  TRANSACTION_KINDS,
  type Transaction,
  TransactionBody,
  type TransactionKind,
} from '../../../node/chain/protocol/types.ts';
import type { RpcCall } from '../../../node/daemon/rpc/client-pool.ts';
import type { Result } from '../../../node/daemon/rpc/schema/methods.ts';
import { registrantOf } from '../../../node/lab/simulation/reference/joining-rules.ts';
import type { ExecutedBlock } from '../../../node/lab/simulation/reference/model.ts';
import type { Findings } from '../../../node/outputs/reports/chain/check.ts';
import { readBlocks } from '../../../node/outputs/reports/chain/collect.ts';
import { fromHex } from '../../../node/platform/util/bytes.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';

export type Block = Result<'chain_getBlock'>;

/** A running node that is on the chain being judged. */
export interface Witness {
  name: string;
  member: number | null;
  isLight: boolean;
  /** Its journal shows neither a start from a checkpoint nor a corruption. */
  isWhole?: boolean;
  call: RpcCall;
}

/** A check that is given each block and, if it needs it, the reference model's result. */
export interface Audit<Executed = ExecutedBlock> {
  add(block: Block, executed: Executed): void | Promise<void>;
  finish(): Findings | Promise<Findings>;
}

const BATCH_BLOCKS = 16;

/** Reads blocks from the first node that has them all, or finds why none has. */
async function readBatch(
  nodes: readonly Witness[],
  from: number,
  to: number,
): Promise<{ node: string; blocks: Block[] } | Findings> {
  const problems: string[] = [];
  for (const { name, call } of nodes) {
    try {
      const blocks = await readBlocks(call, from, to);
      if (blocks.every(({ receipts }) => receipts !== null)) return { node: name, blocks };
      problems.push(`${name} lacks receipts of blocks ${from} to ${to}`);
    } catch (error) {
      if (!(error instanceof WattmeshError)) throw error;
      if (error.code !== 'HISTORY_NOT_KEPT') problems.push(`${name}: ${error.message}`);
    }
  }

  if (nodes.length === 0 || problems.length > 0) return { unread: problems[0] ?? 'no full node answered' };
  return {
    observed: 0,
    skip: `no running node keeps the blocks from height ${from}, and a replay needs all`,
  };
}

/** Visits blocks 1 to `height` with the node that returned each. Returns why it had to stop early, or null. */
export async function visitBlocks(
  witnesses: readonly Witness[],
  height: number,
  visit: (block: Block, node: string) => Promise<void>,
): Promise<Findings | null> {
  let nodes = witnesses.filter(({ isLight }) => !isLight);

  for (let from = 1; from <= height; from += BATCH_BLOCKS) {
    const batch = await readBatch(nodes, from, Math.min(height, from + BATCH_BLOCKS - 1));
    if (!('blocks' in batch)) return batch;

    for (const block of batch.blocks) await visit(block, batch.node);
    nodes = nodes.toSorted((a, b) => Number(b.name === batch.node) - Number(a.name === batch.node));
  }

  return null;
}

/** The number of a member's or an oracle's account; 0 for the regulator. */
export const parseAccount = (name: string): number => accountFromName(name.replace('oracle-', '')) ?? 0;

/** The parts of an SSZ type that decide its JSON. */
interface Layout {
  fields?: Record<string, Layout>;
  elementType?: Layout;
  /** Of a container with optional last fields. */
  ofValue?(value: unknown): Layout;
  defaultValue(): unknown;
}

/** The inverse of `jsonOf`. */
function parseValue(type: Layout, json: unknown): unknown {
  if (type.ofValue) return parseValue(type.ofValue(json), json);
  if (type.fields) {
    const fields = Object.entries(type.fields);
    return Object.fromEntries(
      fields.map(([key, field]) => [key, parseValue(field, Reflect.get(json as object, key))]),
    );
  }

  if (Array.isArray(json)) return json.map((item) => parseValue(type.elementType!, item));
  if (typeof json !== 'string') return json;
  return typeof type.defaultValue() === 'bigint' ? BigInt(json) : fromHex(json);
}

export function parseTransactions({ transactions }: Block): Transaction[] {
  return transactions.flatMap((transaction) => {
    if (typeof transaction === 'string') return [];

    const { kind, step, account, sequence, payload, signatures } = transaction;
    const selector = TRANSACTION_KINDS.indexOf(kind as TransactionKind);
    const value = parseValue(TransactionBody.fields.payload.types[selector]!, payload);

    // The JSON leaves out a newcomer's number, which follows from its key.
    const sender =
      kind === 'register' ? registrantOf((value as Payloads['register']).member.key) : parseAccount(account);
    const body = { step, account: sender, sequence, payload: { selector, value } };
    return { body, signatures: signatures.map((hex) => fromHex(hex)) } as Transaction;
  });
}

/** The fields that a settlement has both in a block's receipts and among a statement's readings. */
export function expectReading(line: SettlementLine): object {
  const { step, importWh, exportWh, boughtWh, soldWh, correctedWh, bonusBps, penaltyBps, sharing } = line;
  return {
    step,
    importWh,
    exportWh,
    boughtWh,
    soldWh,
    correctedWh,
    bonusBps,
    penaltyBps,
    substituted: line.flags === 1,
    sharing: sharing && { ...sharing, metering: METERINGS[sharing.metering] },
    incentives: line.incentives,
  };
}

/** The receipts that carry amounts, as `chain_getBlock` must return them. */
export function expectReceipts({ trades, clearings, settlements }: Receipts): object {
  return {
    settlements: settlements.map((line) => ({ member: accountName(line.member), ...expectReading(line) })),
    clearings: clearings.map(({ staleFlags, rule: _, ...rest }) => ({
      ...rest,
      wholesaleStale: staleFlags % 2 === 1,
    })),
    trades: trades.map((trade) => ({
      ...trade,
      kind: TRADE_KINDS[trade.kind],
      seller: accountName(trade.seller),
      buyer: accountName(trade.buyer),
    })),
  };
}
