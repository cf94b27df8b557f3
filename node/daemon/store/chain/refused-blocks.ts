/**
 * The last blocks that had valid work and a miner's signature, but broke a rule. They are evidence for the operator,
 * and never decide what the node accepts (docs/adr/0061-when-builds-disagree.md).
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { type HeaderNode, marketClockMs } from '../../../chain/consensus/header-chain.ts';
import type { Violation } from '../../../chain/market/violation.ts';
import { blockId, decode, encode } from '../../../chain/protocol/codec.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { parseJsonLines } from '../../../platform/files/json-lines.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { ms, text } from '../../rpc/schema/common.ts';

const MAX_REFUSED_BLOCKS = 16;
const MAX_REFUSED_PER_MINER = 3;
/** A miner's block is kept this long before the same miner can replace it, which bounds the rate of writes. */
const MIN_KEPT_MS = MINUTE_MS;
const MAX_MESSAGE_LENGTH = 500;

export interface RefusedBlock {
  readonly block: Block;
  readonly height: number;
  readonly hash: string;
  readonly author: number;
  /** These two derive from the block's ancestors, which may be deleted before it. */
  readonly work: bigint;
  readonly marketClockMs: number;
  /** The code is that of the build that refused the block. */
  readonly violation: { readonly code: string; readonly message: string };
  readonly refusedAtMs: number;
  /** `store`: a start found the block in the node's own database, and ignores its branch. */
  readonly source: 'peer' | 'store';
  /** Its miner has since added a newer block to this node's chain, so the two agree again. */
  readonly isResolved: boolean;
}

export interface Refusal {
  readonly node: HeaderNode;
  readonly block: Block;
  readonly violation: Violation;
  readonly source: RefusedBlock['source'];
}

export interface RefusedBlocks {
  /** Newest first. */
  list(): readonly RefusedBlock[];
  add(refusal: Refusal, nowMs: number): void;
  /** Forgets the refusals of these main-chain blocks, and resolves the earlier ones of their miners. */
  onConnected(nodes: readonly HeaderNode[]): void;
}

interface Folder {
  readonly path: string;
  readonly log: Pick<Logger, 'warn'>;
}

function createSchema() {
  return z.object({
    block: z.hex(),
    work: z.string().regex(/^\d{1,80}$/),
    marketClockMs: ms(),
    violation: z.object({ code: text(60), message: text(MAX_MESSAGE_LENGTH) }),
    refusedAtMs: ms(),
    source: z.enum(['peer', 'store']),
    isResolved: z.boolean(),
  });
}

const nameFile = ({ hash }: RefusedBlock): string => `${hash}.json`;

function formatRecord({ block, work, height, hash, author, ...rest }: RefusedBlock): string {
  return `${JSON.stringify({ ...rest, work: String(work), block: encode(Block, block).toHex() })}\n`;
}

function parseRecord(content: string): RefusedBlock | null {
  const [stored] = parseJsonLines([content], (value) => createSchema().safeParse(value).data).entries;
  const bytes = stored && fromHex(stored.block);
  const block = bytes && decode(Block, bytes);
  if (!block) return null;

  const { header } = block.signedHeader;
  const { height, author } = header.body;
  return { ...stored, block, work: BigInt(stored.work), height, author, hash: blockId(header).toHex() };
}

/** The records are dispensable, so a failure of their folder is logged and never stops the node. */
function tryFolder(folder: Folder | undefined, act: (path: string) => void): void {
  try {
    if (folder !== undefined) act(folder.path);
  } catch (err) {
    folder!.log.warn({ err }, 'cannot use the folder of refused blocks: they may be forgotten on restart');
  }
}

function readRecords(folder: Folder | undefined): RefusedBlock[] {
  const records: RefusedBlock[] = [];

  tryFolder(folder, (path) => {
    for (const name of existsSync(path) ? readdirSync(path) : []) {
      const record = parseRecord(readFileSync(join(path, name), 'utf8'));
      if (record !== null && nameFile(record) === name) records.push(record);
      else folder!.log.warn({ path: join(path, name) }, 'skipped a damaged record of a refused block');
    }
  });

  // A start's own finding is the newer one, also on a clock that stands.
  const rank = ({ source }: RefusedBlock): number => Number(source === 'store');
  return records.sort((a, b) => b.refusedAtMs - a.refusedAtMs || rank(b) - rank(a));
}

/** The record that must make room for another block of `author`: the oldest of the miner that has the most. */
function findReplaced(records: readonly RefusedBlock[], author: number): RefusedBlock | undefined {
  const byAuthor = Map.groupBy(records, (record) => record.author);
  const own = byAuthor.get(author) ?? [];
  if (own.length >= MAX_REFUSED_PER_MINER) return own.at(-1);
  if (records.length < MAX_REFUSED_BLOCKS) return undefined;

  const most = Math.max(...byAuthor.values().map(({ length }) => length));
  return records.findLast((record) => byAuthor.get(record.author)!.length === most);
}

function describeRefusal({ node, block, violation, source }: Refusal, nowMs: number): RefusedBlock {
  return {
    block,
    height: node.height,
    hash: node.idHex,
    author: node.author,
    work: node.work,
    marketClockMs: marketClockMs(node.parent!),
    violation: { code: violation.code, message: violation.message.slice(0, MAX_MESSAGE_LENGTH) },
    refusedAtMs: Math.floor(nowMs),
    source,
    isResolved: false,
  };
}

/** Whether a main-chain block shows that the miner of a refused one has left that block's branch. */
function resolves(node: HeaderNode, { author, block }: RefusedBlock): boolean {
  return node.author === author && node.timestampMs > block.signedHeader.header.body.timestampMs;
}

/** Opens the records. With a `folder`, which holds one file for each, they outlive the node. */
export function openRefusedBlocks(folder?: Folder): RefusedBlocks {
  let records = readRecords(folder);

  const write = (record: RefusedBlock): void =>
    tryFolder(folder, (path) => {
      // Not recursive, so that a deleted data folder is not created again.
      if (!existsSync(path)) mkdirSync(path);
      writeFileAtomic(join(path, nameFile(record)), formatRecord(record));
    });

  const remove = (record: RefusedBlock): void => {
    records = records.filter((other) => other !== record);
    tryFolder(folder, (path) => rmSync(join(path, nameFile(record)), { force: true }));
  };

  return {
    list: () => records,
    add(refusal, nowMs) {
      if (records.some(({ hash }) => hash === refusal.node.idHex)) return;

      const replaced = findReplaced(records, refusal.node.author);
      if (replaced !== undefined) {
        const isFlood = refusal.source === 'peer' && Math.abs(nowMs - replaced.refusedAtMs) < MIN_KEPT_MS;
        if (isFlood) return;
        remove(replaced);
      }

      const record = describeRefusal(refusal, nowMs);
      records = [record, ...records];
      write(record);
    },
    onConnected(nodes) {
      for (const record of records) {
        if (nodes.some(({ idHex }) => idHex === record.hash)) remove(record);
        else if (!record.isResolved && nodes.some((node) => resolves(node, record))) {
          const resolved = { ...record, isResolved: true };
          records = records.with(records.indexOf(record), resolved);
          write(resolved);
        }
      }
    },
  };
}
