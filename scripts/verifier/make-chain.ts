/**
 * Simulates a community with real keys and proof of work, and writes its chain in the `wattmesh export chain` format.
 */
import { writeFileSync } from 'node:fs';
import { CHAIN_FILE } from '../../node/cli/commands/export/chain.ts';
import { loadVerifier, signerFromSeed } from '../../node/crypto/ed25519.ts';
import { installHasher } from '../../node/crypto/hasher.ts';
import { encode } from '../../node/protocol/codec.ts';
import { genesisToJson } from '../../node/protocol/genesis-file.ts';
import { Receipts } from '../../node/protocol/receipts.ts';
import { Block } from '../../node/protocol/types.ts';
import { createSimCommunity } from '../../node/simulation/engine/community.ts';
import { memoisedVerifier } from '../../node/simulation/engine/keys.ts';
import { GOOD_LINKS } from '../../node/simulation/engine/network.ts';
import { createSimulation } from '../../node/simulation/engine/simulation.ts';
import { realWork } from '../../node/simulation/engine/work.ts';
import { toHex } from '../../node/util/bytes.ts';

const SPACING_MS = 2000;
const HASHES_PER_SECOND = 4500;
const STEP_SPACINGS = 6;
/** One node is paused in every third stretch, to produce missing and late readings. */
const STRETCH_SPACINGS = 20;
/** The newest blocks may not be persisted yet. */
const UNWRITTEN = 3;

export interface ChainOrder {
  seed: bigint;
  /** Blocks after block 0. */
  blocks: number;
  members: number;
  referencePrice: number;
  out: string;
}

function createWorld({ seed, members, referencePrice }: ChainOrder) {
  const miners = Math.max(3, members - 1);
  const window = STEP_SPACINGS * SPACING_MS;
  const community = createSimCommunity({
    seed,
    members,
    miners,
    params: {
      spacingMs: SPACING_MS,
      finalityDepth: 6,
      authorSpacing: 1,
      stepMs: window,
      orderWindowMs: 2 * window,
      readingWindowMs: window,
      firstStepDelayMs: 2 * window,
      trueUpMs: 3 * window,
      referencePrice,
    },
    signerFromSeed,
  });
  const nodes = community.members.map(({ account }, member) => ({
    miner: member < miners ? { member, signer: account } : null,
    hashesPerSecond: member < miners ? HASHES_PER_SECOND / miners : 0,
  }));
  return { community, nodes };
}

/** Writes the first node's chain and returns the number of blocks after block 0. */
export async function makeChain(order: ChainOrder): Promise<number> {
  await installHasher();
  const { community, nodes } = createWorld(order);
  const simulation = await createSimulation({
    seed: order.seed,
    document: community.document,
    verifier: memoisedVerifier(loadVerifier().verifier),
    nodes,
    conditions: GOOD_LINKS,
    work: realWork,
    traffic: (node, core) => community.traffic(node, core),
  });
  const first = simulation.machines[0]!;
  const last = order.members - 1;
  for (let stretch = 0; first.core!.chain.tip().height < order.blocks + UNWRITTEN; stretch++) {
    if (stretch % 3 === 1) simulation.pause(last);
    await simulation.run(STRETCH_SPACINGS * SPACING_MS);
    if (stretch % 3 === 1) simulation.resume(last);
  }
  const head = { ...CHAIN_FILE, ...(JSON.parse(genesisToJson(community.document)) as object) };
  const lines = [JSON.stringify(head)];
  for (let height = 1; height <= order.blocks; height++) {
    const { id } = first.core!.chain.mainChainAt(height)!;
    const block = await first.store!.block(height, id);
    const receipts = await first.store!.receipts(id);
    if (block === null || receipts === null) throw new Error(`block ${height} is not written`);
    lines.push(
      JSON.stringify({
        height,
        block: toHex(encode(Block, block)),
        receipts: toHex(encode(Receipts, receipts)),
      }),
    );
  }
  writeFileSync(order.out, `${lines.join('\n')}\n`);
  return order.blocks;
}
