/** The outbox's records, in a database of their own: they must outlive a chain database that is lost or replaced. */

import { ByteListType, ContainerType } from '@chainsafe/ssz';
import {
  type ClientRequest,
  OUTBOX_STATUSES,
  type OutboxChanges,
  type OutboxEntry,
} from '../../../chain/core/outbox/entry.ts';
import type { OutboxOptions } from '../../../chain/core/outbox/machine.ts';
import { decode, encode } from '../../../chain/protocol/codec.ts';
import { Uint8, Uint32, Uint53 } from '../../../chain/protocol/ssz-basic.ts';
import { Bytes32, Transaction } from '../../../chain/protocol/types.ts';
import type { Store, StoreOp } from '../../../platform/storage/interface.ts';
import { createWriteCounter, type WriteProgress } from '../../../platform/storage/write-progress.ts';
import { concatBytes, fromHex } from '../../../platform/util/bytes.ts';
import type { ErrorCode } from '../../../platform/util/error-codes/registry.ts';

const MAX_CODE_BYTES = 64;
const MAX_MESSAGE_BYTES = 1024;

/** A key is the genesis root, so that another chain's entries are ignored, and then the entry's number. */
const NUMBER_BYTES = 8;

/** Requests are stored under the genesis root, this byte and their id: above all entries, where no release looks for one. */
const REQUEST_PREFIX = 0x72;

/** Release 0.5.0 reads any flags but `SETTLED` alone as unsettled, and settles the entry again. */
const SETTLED = 1;
const HAS_CLIENT = 2;

const StoredEntry = new ContainerType(
  {
    transaction: Transaction,
    acceptedMs: Uint53,
    acceptedHeight: Uint32,
    opensAtMs: Uint53,
    status: Uint8,
    flags: Uint8,
    blockHeight: Uint32,
    /** Empty: no block. */
    blockId: new ByteListType(32),
    /** Empty: no refusal. */
    refusalCode: new ByteListType(MAX_CODE_BYTES),
    refusalMessage: new ByteListType(MAX_MESSAGE_BYTES),
  },
  { typeName: 'OutboxEntry' },
);

const DropTime = new ContainerType({ droppedMs: Uint53 }, { typeName: 'DropTime' });
const OrphanedBlock = new ContainerType({ height: Uint32, id: Bytes32 }, { typeName: 'OrphanedBlock' });

/** An optional field of an entry. It has a record of its own, under the genesis root, `prefix` and the entry's number. */
interface Extra {
  readonly prefix: number;
  encode(entry: OutboxEntry): Uint8Array | undefined;
  decode(bytes: Uint8Array): Partial<OutboxEntry> | null;
}

const EXTRAS: readonly Extra[] = [
  {
    prefix: 0x64,
    encode: ({ droppedMs }) => (droppedMs === undefined ? undefined : encode(DropTime, { droppedMs })),
    decode: (bytes) => decode(DropTime, bytes),
  },
  {
    prefix: 0x6f,
    encode: ({ orphaned }) =>
      orphaned && encode(OrphanedBlock, { height: orphaned.height, id: fromHex(orphaned.idHex)! }),
    decode(bytes) {
      const block = decode(OrphanedBlock, bytes);
      return block && { orphaned: { height: block.height, idHex: block.id.toHex() } };
    },
  },
];

export interface OutboxStore {
  readonly stored: OutboxOptions['stored'];
  /** Records that were corrupt at the start. Their transactions are no longer offered. */
  readonly lostRecords: number;
  /** One call at a time. After a failure, the next call opens the database again. */
  save(changes: OutboxChanges): Promise<void>;
  progress(): WriteProgress;
  close(): Promise<void>;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function buildKey(genesisRoot: Uint8Array, number: number): Uint8Array {
  const suffix = new Uint8Array(NUMBER_BYTES);
  new DataView(suffix.buffer).setBigUint64(0, BigInt(number));
  return concatBytes(genesisRoot, suffix);
}

function readNumber(key: Uint8Array): number {
  return Number(new DataView(key.buffer, key.byteOffset).getBigUint64(key.length - NUMBER_BYTES));
}

function buildRequestKey(genesisRoot: Uint8Array, id: string): Uint8Array {
  return concatBytes(genesisRoot, Uint8Array.of(REQUEST_PREFIX), encoder.encode(id));
}

function buildExtraKey(genesisRoot: Uint8Array, { prefix }: Extra, number: number): Uint8Array {
  return buildKey(concatBytes(genesisRoot, Uint8Array.of(prefix)), number);
}

function encodeEntry(entry: OutboxEntry): Uint8Array {
  const { transaction, acceptedMs, acceptedHeight, block, refusal } = entry;
  return encode(StoredEntry, {
    transaction,
    acceptedMs,
    acceptedHeight,
    // A decree's window may open before 1970 on a simulated calendar.
    opensAtMs: Math.max(0, entry.opensAtMs),
    status: OUTBOX_STATUSES.indexOf(entry.status),
    flags: (entry.isSettled ? SETTLED : 0) | (entry.hasClient ? HAS_CLIENT : 0),
    blockHeight: block?.height ?? 0,
    blockId: fromHex(block?.idHex ?? '')!,
    refusalCode: encoder.encode(refusal?.code ?? '').subarray(0, MAX_CODE_BYTES),
    refusalMessage: encoder.encode(refusal?.message ?? '').subarray(0, MAX_MESSAGE_BYTES),
  });
}

function decodeEntry(number: number, bytes: Uint8Array): OutboxEntry | null {
  const record = decode(StoredEntry, bytes);
  const status = record === null ? undefined : OUTBOX_STATUSES[record.status];
  if (record === null || status === undefined) return null;

  const { transaction, acceptedMs, acceptedHeight, opensAtMs, blockId, refusalCode } = record;
  const code = decoder.decode(refusalCode) as ErrorCode;
  return {
    number,
    transaction,
    acceptedMs,
    acceptedHeight,
    opensAtMs,
    status,
    isSettled: (record.flags & SETTLED) !== 0,
    hasClient: (record.flags & HAS_CLIENT) !== 0,
    block: blockId.length === 0 ? null : { height: record.blockHeight, idHex: blockId.toHex() },
    refusal: refusalCode.length === 0 ? null : { code, message: decoder.decode(record.refusalMessage) },
  };
}

/** Gives the entries one of their extras. Returns the deletions of the records that are corrupt, or whose entry is gone. */
async function loadExtras(
  store: Store,
  genesisRoot: Uint8Array,
  entries: readonly OutboxEntry[],
  extra: Extra,
): Promise<StoreOp[]> {
  const byNumber = new Map(entries.map((entry) => [entry.number, entry]));
  const stale: StoreOp[] = [];

  const end = buildExtraKey(genesisRoot, extra, Number.MAX_SAFE_INTEGER);
  for await (const record of store.range(buildExtraKey(genesisRoot, extra, 0), end)) {
    const entry = byNumber.get(readNumber(record.key));
    const fields = 'damaged' in record ? null : extra.decode(record.value);

    if (entry === undefined || fields === null) stale.push({ type: 'del', key: record.key });
    else Object.assign(entry, fields);
  }
  return stale;
}

async function loadEntries(store: Store, genesisRoot: Uint8Array) {
  const entries: OutboxEntry[] = [];
  const damaged: StoreOp[] = [];
  let nextNumber = 1;

  const from = buildKey(genesisRoot, 0);
  const to = buildKey(genesisRoot, Number.MAX_SAFE_INTEGER);
  for await (const record of store.range(from, to)) {
    const { key } = record;
    const number = readNumber(key);
    const entry = 'damaged' in record ? null : decodeEntry(number, record.value);

    if (entry === null) damaged.push({ type: 'del', key });
    else entries.push(entry);
    nextNumber = number + 1;
  }

  const requests: ClientRequest[] = [];
  const afterRequests = concatBytes(genesisRoot, Uint8Array.of(REQUEST_PREFIX + 1));
  for await (const record of store.range(buildRequestKey(genesisRoot, ''), afterRequests)) {
    if ('damaged' in record) damaged.push({ type: 'del', key: record.key });
    else requests.push(JSON.parse(decoder.decode(record.value)) as ClientRequest);
  }
  requests.sort((a, b) => a.acceptedMs - b.acceptedMs);

  const stale: StoreOp[] = [];
  for (const extra of EXTRAS) stale.push(...(await loadExtras(store, genesisRoot, entries, extra)));
  await store.write([...damaged, ...stale], { sync: false });
  return { stored: { entries, nextNumber, requests }, lostRecords: damaged.length };
}

export async function openOutboxStore(
  open: () => Promise<Store>,
  genesisRoot: Uint8Array,
): Promise<OutboxStore> {
  let store = await open();
  let hasFailed = false;
  const writes = createWriteCounter();

  const loaded = await loadEntries(store, genesisRoot).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });

  async function write(operations: StoreOp[], sync: boolean): Promise<void> {
    // A store refuses all writes after a failed one.
    if (hasFailed) {
      await store.close();
      store = await open();
    }

    hasFailed = true;
    await store.write(operations, { sync });
    hasFailed = false;
  }

  return {
    ...loaded,
    async save({ entries, removed, requests, sync }) {
      const operations: StoreOp[] = removed.map((number) => ({
        type: 'del',
        key: buildKey(genesisRoot, number),
      }));
      for (const entry of entries) {
        operations.push({ type: 'put', key: buildKey(genesisRoot, entry.number), value: encodeEntry(entry) });
        for (const extra of EXTRAS) {
          const value = extra.encode(entry);
          if (value)
            operations.push({ type: 'put', key: buildExtraKey(genesisRoot, extra, entry.number), value });
        }
      }
      for (const [id, request] of requests) {
        const key = buildRequestKey(genesisRoot, id);
        if (request === null) operations.push({ type: 'del', key });
        else operations.push({ type: 'put', key, value: encoder.encode(JSON.stringify(request)) });
      }

      await writes.track(write(operations, sync));
    },
    progress: writes.read,
    close: () => store.close(),
  };
}
