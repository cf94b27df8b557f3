import { assert } from '../util/errors.ts';

const ID_BYTES = 32;
const HEIGHT_BYTES = 4;
/** Length of an index term. */
export const TERM_BYTES = 6;
const MAX_HEIGHT = 0xffff_ffff;
const NAME = /^[a-z0-9-]{1,64}$/;

/** The part of a key after its prefix byte. */
type Shape = 'nothing' | 'name' | 'id' | 'height-id' | 'term-height' | 'opaque';

/**
 * The on-disk layout: every key is a prefix byte from this table followed by the fields of its `shape`. Heights are u32
 * big-endian, so keys sort by height. A prefix is never reused. Every value is framed by `encodeRecord`.
 */
export const FAMILIES = {
  /** `meta/<name>`: store metadata, such as the layout version and the genesis id. */
  meta: { prefix: 0x01, shape: 'name' },
  /** `tip`: the commit record, written in the same batch as the data it describes. */
  tip: { prefix: 0x02, shape: 'nothing' },
  /** `addresses`: the peer address book. */
  addresses: { prefix: 0x03, shape: 'nothing' },
  /** `block/<height><block id>`: the encoded block, of any branch. */
  block: { prefix: 0x10, shape: 'height-id' },
  /** `header/<height><block id>`: a signed header whose body is not stored yet. */
  header: { prefix: 0x11, shape: 'height-id' },
  /** `receipts/<block id>`: the receipts from executing the block. */
  receipts: { prefix: 0x12, shape: 'id' },
  /** `snapshot/<height><block id>`: the serialised state after a final block. */
  snapshot: { prefix: 0x13, shape: 'height-id' },
  /** `authored/<parent id>`: id and height of the one block that this node signed on that parent. */
  authored: { prefix: 0x14, shape: 'id' },
  /** `milestone/<height><block id>`: an old state, kept until its block is pruned. */
  milestone: { prefix: 0x15, shape: 'height-id' },
  /** `abandoned/<height><block id>`: a main chain up to this block that a deep fork replaced, until it is reported. */
  abandoned: { prefix: 0x16, shape: 'height-id' },
  /** `segment/<height>`: ids, work and finality of the 64 archived main-chain headers up to that height. */
  segment: { prefix: 0x18, shape: 'opaque' },
  /** `height/<last 8 bytes of a block id>`: the height of an archived header. */
  height: { prefix: 0x19, shape: 'opaque' },
  /** `archive`: which headers are archived; `meta/archive` is a copy. */
  archive: { prefix: 0x1a, shape: 'nothing' },
  /** `index/<term><height>`, without a value: a block at this height has the term. */
  index: { prefix: 0x20, shape: 'term-height' },
  /** `totals/<height><block id>`: running totals of the receipts up to a block. */
  totals: { prefix: 0x21, shape: 'height-id' },
  /** `statement/<member><step>`: a light node's own statement for a step whose blocks are pruned. */
  statement: { prefix: 0x22, shape: 'opaque' },
  /** `billing/<member><step>`: a copy of that record, if it has a payment, correction, admission or departure. */
  billing: { prefix: 0x23, shape: 'opaque' },
} as const satisfies Record<string, { prefix: number; shape: Shape }>;

export type Family = keyof typeof FAMILIES;

type FamilyOf<S extends Shape> = {
  [F in Family]: (typeof FAMILIES)[F]['shape'] extends S ? F : never;
}[Family];
type HeightFamily = FamilyOf<'height-id'>;
type IdFamily = FamilyOf<'id'>;

/** A parsed key. */
export type ParsedKey =
  | { family: HeightFamily; height: number; id: Uint8Array }
  | { family: 'index'; term: Uint8Array; height: number }
  | { family: IdFamily; id: Uint8Array }
  | { family: FamilyOf<'name'>; name: string }
  | { family: FamilyOf<'nothing'> };

/** Iteration bounds: `from` inclusive, `to` exclusive. */
export type KeyRange = { from: Uint8Array; to: Uint8Array };

function heightKey(family: HeightFamily, height: number, id: Uint8Array): Uint8Array {
  assert(id.length === ID_BYTES, 'an id has 32 bytes');
  const key = new Uint8Array(1 + HEIGHT_BYTES + ID_BYTES);
  key.set(heightPrefix(family, height));
  key.set(id, 1 + HEIGHT_BYTES);
  return key;
}

function heightPrefix(family: HeightFamily | 'segment', height: number): Uint8Array {
  assert(Number.isInteger(height) && height >= 0 && height <= MAX_HEIGHT, 'a height is a u32');
  const key = new Uint8Array(1 + HEIGHT_BYTES);
  key[0] = FAMILIES[family].prefix;
  new DataView(key.buffer).setUint32(1, height, false);
  return key;
}

function idKey(family: IdFamily, id: Uint8Array): Uint8Array {
  assert(id.length === ID_BYTES, 'an id has 32 bytes');
  const key = new Uint8Array(1 + ID_BYTES);
  key[0] = FAMILIES[family].prefix;
  key.set(id, 1);
  return key;
}

/** Key of an encoded block; height a u32, id of 32 bytes. */
export function blockKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('block', height, id);
}

/** Key of a signed header without body; height a u32, id of 32 bytes. */
export function headerKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('header', height, id);
}

/** Key of the state after a block; height a u32, id of 32 bytes. */
export function snapshotKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('snapshot', height, id);
}

export function milestoneKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('milestone', height, id);
}

export function abandonedKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('abandoned', height, id);
}

/** Key of the running totals up to a block. */
export function totalsKey(height: number, id: Uint8Array): Uint8Array {
  return heightKey('totals', height, id);
}

/** Member and step are u32. */
export function keptStepKey(family: 'statement' | 'billing', member: number, step: number): Uint8Array {
  const key = new DataView(new ArrayBuffer(9));
  key.setUint8(0, FAMILIES[family].prefix);
  key.setUint32(1, member);
  key.setUint32(5, step);
  return new Uint8Array(key.buffer);
}

/** Key of an index entry; height a u32. */
export function indexKey(term: Uint8Array, height: number): Uint8Array {
  assert(term.length === TERM_BYTES, 'an index term has 6 bytes');
  const key = new Uint8Array(1 + TERM_BYTES + 4);
  key[0] = FAMILIES.index.prefix;
  key.set(term, 1);
  key.set([height >>> 24, height >>> 16, height >>> 8, height], 1 + TERM_BYTES);
  return key;
}

/** The height in the key of an index entry. */
export function indexedHeightOf(key: Uint8Array): number {
  return new DataView(key.buffer, key.byteOffset).getUint32(1 + TERM_BYTES);
}

/** Key of the receipts of a block; id of 32 bytes. */
export function receiptsKey(blockId: Uint8Array): Uint8Array {
  return idKey('receipts', blockId);
}

/** Key of the guard against signing two blocks on one parent; id of 32 bytes. */
export function authoredKey(parentId: Uint8Array): Uint8Array {
  return idKey('authored', parentId);
}

export function segmentKey(lastHeight: number): Uint8Array {
  return heightPrefix('segment', lastHeight);
}

/** Uses the end of the id, because proof of work zeroes its start. */
export function heightOfIdKey(blockId: Uint8Array): Uint8Array {
  return Uint8Array.of(FAMILIES.height.prefix, ...blockId.subarray(-8));
}

/** The keys are far apart, so that one corrupt table block cannot destroy both. */
export function archiveKeys(): Uint8Array[] {
  return [Uint8Array.of(FAMILIES.archive.prefix), metaKey('archive')];
}

/** Key of the commit record. */
export function tipKey(): Uint8Array {
  return Uint8Array.of(FAMILIES.tip.prefix);
}

/** Key of the peer address book. */
export function addressesKey(): Uint8Array {
  return Uint8Array.of(FAMILIES.addresses.prefix);
}

/** Key of a metadata record; the name has 1 to 64 characters of a-z, 0-9 and hyphen. */
export function metaKey(name: string): Uint8Array {
  assert(NAME.test(name), `invalid meta record name '${name}'`);
  const key = new Uint8Array(1 + name.length);
  key[0] = FAMILIES.meta.prefix;
  for (let i = 0; i < name.length; i++) key[1 + i] = name.charCodeAt(i);
  return key;
}

/** All keys of one family. */
export function familyRange(family: Family): KeyRange {
  const { prefix } = FAMILIES[family];
  return { from: Uint8Array.of(prefix), to: Uint8Array.of(prefix + 1) };
}

/** Keys of one family with `fromHeight <= height < toHeight`; `toHeight` up to 2^32, both u32 otherwise. */
export function heightRange(family: HeightFamily, fromHeight: number, toHeight = MAX_HEIGHT + 1): KeyRange {
  const to = toHeight > MAX_HEIGHT ? familyRange(family).to : heightPrefix(family, toHeight);
  return { from: heightPrefix(family, fromHeight), to };
}

/** Parses a key (ids are copies); `null` for opaque or malformed keys. */
export function parseKey(key: Uint8Array): ParsedKey | null {
  const family = FAMILY_BY_PREFIX.get(key[0] ?? -1);
  if (family === undefined) return null;
  const { shape } = FAMILIES[family];
  if (shape === 'opaque') return null;
  if (shape === 'nothing') return key.length === 1 ? ({ family } as ParsedKey) : null;
  if (shape === 'name') {
    const name = String.fromCharCode(...key.slice(1, 66));
    return key.length <= 65 && NAME.test(name) ? ({ family, name } as ParsedKey) : null;
  }
  if (family === 'index') {
    if (key.length !== 1 + TERM_BYTES + HEIGHT_BYTES) return null;
    const height = indexedHeightOf(key);
    return { family, term: Uint8Array.from(key.subarray(1, 1 + TERM_BYTES)), height };
  }
  const idAt = shape === 'id' ? 1 : 1 + HEIGHT_BYTES;
  if (key.length !== idAt + ID_BYTES) return null;
  const id = Uint8Array.prototype.slice.call(key, idAt);
  if (shape === 'id') return { family, id } as ParsedKey;
  // Startup parses every key, so read the big-endian u32 without allocating a DataView.
  const height = key[1]! * 0x100_0000 + ((key[2]! << 16) | (key[3]! << 8) | key[4]!);
  return { family, height, id } as ParsedKey;
}

const FAMILY_BY_PREFIX: ReadonlyMap<number, Family> = new Map(
  (Object.keys(FAMILIES) as Family[]).map((family) => [FAMILIES[family].prefix, family]),
);

/** A readable key for messages: `block 12 00ab…`, `receipts 00ab…`, `meta genesis`, `tip`, or `key <hex>`. */
export function describeKey(key: Uint8Array): string {
  const parsed = parseKey(key);
  if (parsed === null) return `key ${key.toHex()}`;
  if ('term' in parsed) return `index ${parsed.term.toHex()} ${parsed.height}`;
  if ('height' in parsed) return `${parsed.family} ${parsed.height} ${parsed.id.toHex()}`;
  if ('id' in parsed) return `${parsed.family} ${parsed.id.toHex()}`;
  return 'name' in parsed ? `${parsed.family} ${parsed.name}` : parsed.family;
}
