/** For tests only: corrupts a real LevelDB at random and classifies how the node recovers. */
import { cp, mkdtemp, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finalityOf } from '../../../chain/consensus/finality.ts';
import type { Core } from '../../../chain/core/node.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { Block } from '../../../chain/protocol/types.ts';
import { decodeAuthored } from '../../../platform/storage/authored.ts';
import { decodeCommit } from '../../../platform/storage/commit.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { addressesKey, parseKey, tipKey } from '../../../platform/storage/layout.ts';
import { openLevelStore } from '../../../platform/storage/level-store.ts';
import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { assert, WattmeshError } from '../../../platform/util/errors.ts';
import { createRng, type Rng } from '../../../platform/util/rng.ts';
import { until } from '../../../platform/util/testing/until.ts';
import type { ChainStore } from '../../store/chain/chain-store.ts';
import { loadChain } from '../../store/chain/load-chain.ts';
import { readChain } from '../../store/chain/open-chain.ts';
import type { RecordedRun } from './crash-world.ts';
import { createTestPeer, SILENT, startTestNode, type TestNode } from './node.ts';

/**
 * harmless: nothing is missing and no damage was detected. healed: damage was detected or blocks were missing, and
 * everything was restored. refused: startup fails with a named error whose remedy works. silent: a wrong record is
 * accepted. stuck: none of these.
 */
export type CorruptionOutcome = 'harmless' | 'healed' | 'refused' | 'silent' | 'stuck';

export interface Trial {
  seed: number;
  what: string;
  outcome: CorruptionOutcome;
  detail: string;
  /** Number of own blocks above the final height whose signing records were lost to the damage. */
  guardsLost: number;
  healMs: number;
}

/** The intact folder that every trial copies, and its contents. */
export interface IntactFolder {
  life: RecordedRun;
  dir: string;
  records: ReadonlyMap<string, Uint8Array>;
}

/** Writes a recorded run into a LevelDB with several tables and a log. */
export async function createIntactFolder(life: RecordedRun): Promise<IntactFolder> {
  const dir = await mkdtemp(join(tmpdir(), 'wattmesh-specimen-'));
  const parts = 4;
  for (let part = 0; part < parts; part++) {
    // Each reopening converts the previous log into a table.
    const store = await openLevelStore(dir, { log: SILENT });
    const size = Math.ceil(life.batches.length / parts);
    for (const batch of life.batches.slice(part * size, (part + 1) * size)) {
      await store.write(batch, { sync: false });
    }
    await store.write([{ type: 'del', key: addressesKey() }], { sync: true });
    await store.close();
  }
  const copy = `${dir}-read`;
  await cp(dir, copy, { recursive: true });
  const store = await openLevelStore(copy, { log: SILENT });
  const records = await contentOf(store);
  await store.close();
  await rm(copy, { recursive: true });
  return { life, dir, records };
}

async function contentOf(store: Store): Promise<Map<string, Uint8Array>> {
  const records = new Map<string, Uint8Array>();
  for await (const entry of store.range(Uint8Array.of(0), Uint8Array.of(255))) {
    records.set(entry.key.toHex(), 'damaged' in entry ? Uint8Array.of() : entry.value);
  }
  return records;
}

const KINDS = [/\.log$/, /\.ldb$/, /^MANIFEST-/, /^CURRENT$/];

/** Damages one file, choosing the kind of file and the kind of damage uniformly. */
async function corrupt(data: string, rng: Rng): Promise<string> {
  const kind = KINDS[rng.below(KINDS.length)]!;
  const names = (await readdir(data)).filter((name) => kind.test(name)).sort();
  const name = names[rng.below(names.length)]!;
  const path = join(data, name);
  const bytes = new Uint8Array(await readFile(path));
  const zero = (size: number) => {
    const at = rng.below(Math.ceil(bytes.length / size)) * size;
    bytes.fill(0, at, at + size);
    return writeFile(path, bytes);
  };
  const flip = () => {
    const bit = rng.below(bytes.length * 8);
    bytes[bit >> 3]! ^= 1 << (bit & 7);
    return writeFile(path, bytes);
  };
  const damages = [
    ['bit flip', flip],
    ['512 bytes zeroed', () => zero(512)],
    ['4 KiB zeroed', () => zero(4096)],
    ['truncated', () => truncate(path, rng.below(bytes.length))],
    ['deleted', () => rm(path)],
  ] as const;
  const [what, act] = damages[rng.below(damages.length)]!;
  await act();
  return `${name} ${what}`;
}

/** Runs one trial on a damaged copy of the specimen: start, repair from a peer, compare, restart. */
export async function tryCorruption(
  specimen: IntactFolder,
  seed: number,
  damage: (dir: string) => Promise<string> = (dir) => corrupt(join(dir, 'data'), createRng(BigInt(seed))),
): Promise<Trial> {
  const dir = await mkdtemp(join(tmpdir(), 'wattmesh-corrupt-'));
  try {
    await cp(specimen.dir, dir, { recursive: true });
    const what = await damage(dir);
    const trial: Trial = { seed, what, outcome: 'stuck', detail: '', guardsLost: 0, healMs: 0 };
    try {
      Object.assign(trial, await live(specimen, dir));
    } catch (error) {
      trial.detail = String(error);
    }
    return trial;
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

type Result = Pick<Trial, 'outcome' | 'detail'> & Partial<Trial> & { neededRepair?: boolean };

async function live(specimen: IntactFolder, dir: string): Promise<Result> {
  let refusal: WattmeshError | null = null;
  const first = await run(specimen, dir).catch((error: unknown) => {
    if (!(error instanceof WattmeshError) || error.remedy === '') throw error;
    refusal = error;
    return null;
  });
  if (first === null) {
    const { code, remedy } = refusal!;
    assert(code === 'STORE_DAMAGED', `a remedy that works: ${remedy}`);
    await rename(dir, `${dir}-away`);
    await rm(`${dir}-away`, { recursive: true });
    const rerun = await run(specimen, dir);
    return { outcome: rerun.outcome === 'silent' ? 'silent' : 'refused', detail: code };
  }
  if (first.outcome === 'silent') return first;
  for (const restart of [1, 2]) {
    const { outcome, neededRepair, detail } = await run(specimen, dir);
    if (outcome === 'silent' || neededRepair)
      return { ...first, outcome: 'stuck', detail: `after restart ${restart}: ${detail}` };
  }
  return first;
}

/** Starts, repairs and stops a node, checking its data before and after the repair. */
async function run({ life, records }: IntactFolder, dir: string): Promise<Result> {
  const raw = await openLevelStore(dir, { log: SILENT });
  try {
    const chain = await readChain(raw, life.options);
    const before = await wrongBlocks(life, chain.store, chain.core);
    const lostHeight = chain.core.chain.tip().height < life.tip.height;
    const guardsLost = await lostGuards(raw, life, records);
    if (before !== null) return { outcome: 'silent', detail: `as it starts: ${before}` };
    const startedMs = performance.now();
    const peer = createTestPeer({ tip: () => life.tip, block: (idHex) => life.blocks.get(idHex)?.block });
    const node = startTestNode(chain, { peer });
    await until('healed', () => isWhole(node, life)).finally(() => node.stop());
    const damage = node.repair.damage();
    const neededRepair = lostHeight || damage.some(({ what }) => what !== 'tip' && what !== 'snapshot');
    const wasDamaged = damage.length > 0 || raw.losses.length > 0;
    const healMs = performance.now() - startedMs;
    const detail = damage.map(({ what, height, reason }) => `${what} ${height}: ${reason}`).join('; ');
    const held = await contentOf(raw);
    const wrong = (await wrongBlocks(life, chain.store, chain.core)) ?? wrongRecords(life, records, held);
    if (wrong !== null) return { outcome: 'silent', detail: `healed: ${wrong}` };
    const outcome = wasDamaged || lostHeight ? 'healed' : 'harmless';
    return { outcome, detail, guardsLost, healMs, neededRepair };
  } finally {
    await raw.close();
  }
}

function isWhole(node: TestNode, life: RecordedRun): boolean {
  if (node.fatal.length > 0) throw node.fatal[0];
  const isThere = node.core.chain.tip().idHex === life.tip.idHex;
  return isThere && node.repair.hasReadAll() && node.repair.damage().every(({ repaired }) => repaired);
}

/** Counts own blocks above the final height whose signing records are missing at startup. */
async function lostGuards(
  raw: Store,
  { options }: RecordedRun,
  records: ReadonlyMap<string, Uint8Array>,
): Promise<number> {
  const { ownBlocks } = await loadChain(raw, options.beginning.block.signedHeader, {
    finality: finalityOf(options.rules.genesis),
    member: options.miner!.member,
  });
  const known = new Set(ownBlocks.map(({ parent }) => parent.toHex()));
  const { finalHeight } = decodeCommit(records.get(tipKey().toHex())!)!;
  let lost = 0;
  for (const [key, value] of records) {
    const parsed = parseKey(fromHex(key)!);
    if (parsed?.family !== 'authored') continue;
    if (decodeAuthored(value)!.height > finalHeight && !known.has(parsed.id.toHex())) lost += 1;
  }
  return lost;
}

/** Describes the first served block or tip state that differs from the recorded run; null if none does. */
async function wrongBlocks(life: RecordedRun, store: ChainStore, core: Core): Promise<string | null> {
  const tip = core.chain.tip();
  for (let node = tip; node.parent !== null; node = node.parent) {
    const original = life.blocks.get(node.idHex);
    if (original === undefined) return `block ${node.height} is of no chain`;
    const served = await store.block(node.height, node.id).catch((error: unknown) => {
      if (error instanceof WattmeshError) return null;
      throw error;
    });
    if (served !== null && !equalBytes(encode(Block, served), encode(Block, original.block))) {
      return `block ${node.height} is served with another content`;
    }
  }
  const state = tip.parent === null ? null : life.blocks.get(tip.idHex)!.state.root();
  if (state !== null && !equalBytes(core.chain.execution(tip).state.root(), state)) return 'another state';
  return null;
}

/** Describes the first main chain record that is missing or changed after the repair; null if none is. */
function wrongRecords(
  life: RecordedRun,
  records: ReadonlyMap<string, Uint8Array>,
  held: ReadonlyMap<string, Uint8Array>,
): string | null {
  const main = new Set<string>();
  for (let node = life.tip; node.parent !== null; node = node.parent) main.add(node.idHex);
  for (const [key, value] of records) {
    const parsed = parseKey(fromHex(key)!);
    if (parsed === null || !['block', 'header', 'receipts'].includes(parsed.family)) continue;
    if (!('id' in parsed) || !main.has(parsed.id.toHex())) continue;
    const now = held.get(key);
    if (now === undefined) return `${parsed.family} ${key} is missing`;
    if (!equalBytes(now, value)) return `${parsed.family} ${key} is another`;
  }
  return null;
}

export interface Figures extends Record<CorruptionOutcome, number> {
  trials: number;
  guardsLost: number;
  healMsP50: number;
  healMsP99: number;
}

/** Runs `trials` trials, `atOnce` at a time, and counts the outcomes. */
export async function corruptAtRandom(
  life: RecordedRun,
  given: { trials: number; seed: number; atOnce: number; onTrial?: (trial: Trial) => void },
): Promise<Figures> {
  const specimen = await createIntactFolder(life);
  const figures: Figures = {
    trials: 0,
    harmless: 0,
    healed: 0,
    refused: 0,
    silent: 0,
    stuck: 0,
    guardsLost: 0,
    healMsP50: 0,
    healMsP99: 0,
  };
  const healMs: number[] = [];
  let next = given.seed;
  const work = async (): Promise<void> => {
    while (next < given.seed + given.trials) {
      const trial = await tryCorruption(specimen, next++);
      figures.trials += 1;
      figures[trial.outcome] += 1;
      figures.guardsLost += trial.guardsLost;
      if (trial.outcome === 'healed') healMs.push(trial.healMs);
      given.onTrial?.(trial);
    }
  };
  await Promise.all(Array.from({ length: given.atOnce }, work));
  await rm(specimen.dir, { recursive: true });
  healMs.sort((a, b) => a - b);
  figures.healMsP50 = Math.round(healMs[Math.floor(healMs.length / 2)] ?? 0);
  figures.healMsP99 = Math.round(healMs[Math.floor(healMs.length * 0.99)] ?? 0);
  return figures;
}
