/** Reports the transactions of a branch that a deep fork replaced, and resubmits those that are still valid. */
import { join } from 'node:path';
import type { Chain } from '../../../../chain/core/chain.ts';
import type { AbandonedBranch } from '../../../../chain/core/events.ts';
import { senderNameOf } from '../../../../chain/market/sender-name.ts';
import { type Violation, violation } from '../../../../chain/market/violation.ts';
import { calendarMs } from '../../../../chain/market/windows.ts';
import { accountName, NETWORK_OPERATOR } from '../../../../chain/protocol/accounts.ts';
import { encode, kindOf, payloadOf, transactionId } from '../../../../chain/protocol/codec.ts';
import { isDecree } from '../../../../chain/protocol/kinds.ts';
import { type Genesis, Transaction, type TransactionBody } from '../../../../chain/protocol/types.ts';
import {
  type AtomicFile,
  openAtomicFile,
  removeTemporaryFiles,
  writeFileAtomic,
} from '../../../../platform/files/atomic-write.ts';
import { type CsvCell, csvText } from '../../../../platform/files/csv-output.ts';
import { createFolder } from '../../../../platform/files/folder-watch.ts';
import { nullIfDamaged } from '../../../../platform/storage/store-errors.ts';
import { equalBytes } from '../../../../platform/util/bytes.ts';
import { type BlockRef, readSignedHeader, SEGMENT_LENGTH } from '../archive/records.ts';
import type { ChainStore } from '../chain-store.ts';
import { TERMS } from '../index/terms.ts';
import { type AbandonedSummary, SUMMARY_FILE } from './summary.ts';

export interface ReportParts {
  readonly chain: Chain;
  readonly store: ChainStore;
  /** Each branch gets a subfolder here. */
  readonly dir: string;
  submit(transaction: Transaction): Promise<{ violation: Violation | null }>;
  onDropped(transaction: Transaction, why: Violation): void;
}

const TRANSACTION_COLUMNS = ['height', 'id', 'kind', 'account', 'step', 'outcome', 'reason', 'transaction'];
const READING_COLUMNS = ['meter', 'start', 'end', 'import_wh', 'export_wh'];

const iso = (ms: number): string => new Date(ms).toISOString();
const rowText = (columns: string[], row: CsvCell[]): string => csvText(columns, [row], { header: false });

/** Writes `transactions.csv`, `readings.csv` and, last, the summary. Repeating it replaces them. */
export async function reportAbandoned(
  parts: ReportParts,
  branch: AbandonedBranch,
): Promise<AbandonedSummary> {
  const { chain, store } = parts;
  const folder = join(parts.dir, `${iso(branch.atMs).slice(0, 10)}-${branch.tipId.toHex().slice(-8)}`);
  createFolder(folder, { mode: 0o700 });
  const transactions = openFresh(join(folder, 'transactions.csv'));
  const readings = openFresh(join(folder, 'readings.csv'));

  const summary: AbandonedSummary = {
    switchedAtMs: branch.atMs,
    forkedAtMs: chain.mainChainAt(branch.forkHeight)?.timestampMs ?? branch.atMs,
    forkHeight: branch.forkHeight,
    blocks: branch.tipHeight - branch.forkHeight,
    ...{ unreadableBlocks: 0, dropped: 0, droppedByRegulator: 0, resubmitted: 0 },
  };

  try {
    transactions.write(csvText(TRANSACTION_COLUMNS, []));
    const addReading = createReadingWriter(chain.rules.genesis, readings);
    const add = async (transaction: Transaction, height: number | null): Promise<void> => {
      addReading(transaction.body);
      const row = await resubmit(parts, transaction, summary);
      if (row !== null) transactions.write(rowText(TRANSACTION_COLUMNS, [height, ...row]));
    };

    for (const { height, id } of walkBranch(store, branch)) {
      const block = await nullIfDamaged(store.block(height, id));
      if (block === null) summary.unreadableBlocks++;
      for (const transaction of block?.transactions ?? []) await add(transaction, height);
    }
    for (const transaction of branch.pending) await add(transaction, null);

    transactions.commit();
    readings.commit();
  } finally {
    transactions.close();
    readings.close();
  }

  writeFileAtomic(join(folder, SUMMARY_FILE), `${JSON.stringify(summary, null, 2)}\n`);
  return summary;
}

/** Removes the temporary file of an interrupted earlier attempt first. */
function openFresh(path: string): AtomicFile {
  removeTemporaryFiles(path);
  return openAtomicFile(path);
}

/** Oldest first, holding one reference per segment. Throws STORE_RECORD_DAMAGED if a header is lost. */
function* walkBranch(
  { raw }: ChainStore,
  { forkHeight, tipHeight, tipId }: AbandonedBranch,
): Generator<BlockRef> {
  const segmentBelow = (top: BlockRef): BlockRef[] => {
    const refs = [top];
    for (let at = top; refs.length <= SEGMENT_LENGTH && at.height > forkHeight; refs.push(at)) {
      at = { height: at.height - 1, id: readSignedHeader(raw, at).header.body.parent };
    }
    return refs;
  };

  const tops: BlockRef[] = [];
  for (let top = { height: tipHeight, id: tipId }; top.height > forkHeight; top = segmentBelow(top).at(-1)!) {
    tops.push(top);
  }

  for (const top of tops.reverse()) yield* segmentBelow(top).slice(0, -1).reverse();
}

/** Resubmits a transaction and returns its row; null if the main chain already contains it. */
async function resubmit(
  parts: ReportParts,
  transaction: Transaction,
  summary: AbandonedSummary,
): Promise<CsvCell[] | null> {
  const id = transactionId(transaction);
  if (await isIncluded(parts, id)) return null;

  const { body } = transaction;
  const kind = kindOf(body);
  const { violation: refusal } = await parts.submit(transaction);
  if (refusal === null) summary.resubmitted++;
  else {
    summary.dropped++;
    if (isDecree(kind)) summary.droppedByRegulator++;
    const why = `its branch was abandoned and it cannot re-enter the mempool: ${refusal.message}`;
    parts.onDropped(transaction, violation('TX_EXPIRED', why));
  }

  const outcome = refusal === null ? ['resubmitted', null] : ['dropped', refusal.code];
  return [
    id.toHex(),
    kind,
    senderNameOf(body),
    body.step,
    ...outcome,
    encode(Transaction, transaction).toHex(),
  ];
}

async function isIncluded({ chain, store }: ReportParts, id: Uint8Array): Promise<boolean> {
  for (const height of await store.index.heights(TERMS.id(id), chain.baseHeight() + 1, chain.tip().height)) {
    const node = chain.mainChainAt(height);
    const block = node && (await store.block(height, node.id));
    if (block?.transactions.some((held) => equalBytes(transactionId(held), id))) return true;
  }
  return false;
}

/** Writes the energy of each step for which a member's registers are known at both ends. */
function createReadingWriter(genesis: Genesis, file: AtomicFile): (body: TransactionBody) => void {
  const last = new Map<number, { step: number; importRegisterWh: number; exportRegisterWh: number }>();
  file.write(csvText(READING_COLUMNS, []));

  return (body) => {
    if (kindOf(body) !== 'reading' || body.account === NETWORK_OPERATOR) return;
    const { account, step } = body;
    const before = last.get(account);
    if (before !== undefined && step <= before.step) return;

    const { importRegisterWh, exportRegisterWh } = payloadOf(body, 'reading');
    last.set(account, { step, importRegisterWh, exportRegisterWh });
    if (before?.step !== step - 1) return;

    const interval = [step, step + 1].map((edge) => iso(calendarMs(genesis, edge)));
    const energyWh = [importRegisterWh - before.importRegisterWh, exportRegisterWh - before.exportRegisterWh];
    file.write(rowText(READING_COLUMNS, [accountName(account), ...interval, ...energyWh]));
  };
}
