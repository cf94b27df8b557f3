/** Attacks that withhold valid blocks, to waste other miners' work or revert final blocks. */
import { decode, encode } from '../../node/chain/protocol/codec.ts';
import { BlocksAnswer, BlocksRequest, HeadersAnswer } from '../../node/chain/protocol/wire.ts';
import type { Arena, Attack, AttackResult } from './attack.ts';
import { NOTHING, play, statusBytes } from './attacks-sync.ts';
import type { Tip } from './forge.ts';
import { encodeBlock, messageFrame } from './tools.ts';
import { waitFor } from './view.ts';

/** Blocks that a selfish miner is ahead when it publishes. */
const LEAD = 2;
/** Attempts to still be ahead when an honest block arrives. */
const RACES = 6;
const HONEST_BLOCK_MS = 30_000;
/** An attacker that is not ahead by then hashes too slowly ever to be. */
const OVERTAKE_LIMIT_MS = 180_000;

/** Returns a failure message if the final block was reverted. */
async function finalityFailure({ view }: Arena, finalHash: string): Promise<string | null> {
  return (await view.hasMainBlock(finalHash)) ? null : 'a final block was reverted';
}

/** Withholds two blocks until an honest block arrives, then publishes both to replace it. */
async function selfish(arena: Arena): Promise<AttackResult> {
  const { forge, view } = arena;
  const culprit = await arena.meet();
  const finalHash = await view.finalBlock();

  const sinceMs = performance.now();
  let sent = 0;
  let displaced = 0;
  for (let race = 0; race < RACES && displaced === 0 && culprit.isOpen(); race++) {
    await arena.refresh();
    const kept: Tip[] = [];
    for (let i = 0; i < LEAD; i++) kept.push(await forge.next(kept.at(-1) ?? forge.tip()));

    const { height } = forge.tip().node;
    if (!(await waitFor(HONEST_BLOCK_MS, async () => (await view.height()) > height, arena.signal))) continue;
    for (const { block } of kept) {
      if (await culprit.send(messageFrame(arena, 'block', encodeBlock(block.signedHeader)))) sent++;
    }

    const last = kept.at(-1)!.node.idHex;
    if (await waitFor(1500, () => view.hasMainBlock(last), arena.signal)) displaced++;
  }

  const detail = displaced > 0 ? 'two withheld blocks replaced an honest block' : 'no race was won';
  return { sent, sinceMs, culprit, detail, fault: await finalityFailure(arena, finalHash) };
}

/** Mines a single-miner fork from below the target's final block, with more work than the honest chain. */
async function privateChain(arena: Arena): Promise<Tip[]> {
  const { forge, view } = arena;
  const finalHash = await view.finalBlock();
  await arena.refresh();
  const { node: tip } = forge.tip();
  const { spacingMs } = forge.rules.genesis.params;

  let height = tip.height;
  while (height > 1 && forge.at(height).node.idHex !== finalHash) height--;
  const fork = forge.at(height - 1);

  const chain: Tip[] = [];
  const ahead = (share: bigint) => {
    const honest = forge.tip().node.work;
    return honest + (honest - fork.node.work) / share;
  };

  // The honest chain keeps growing meanwhile, by many blocks on a busy machine.
  const endMs = performance.now() + OVERTAKE_LIMIT_MS;
  for (let last = fork; last.node.work <= ahead(4n); await arena.refresh()) {
    for (const wanted = ahead(2n); last.node.work <= wanted; last = chain.at(-1)!) {
      if (performance.now() > endMs) throw new Error('it needs a free core to outmine the honest nodes');

      // Half the spacing: the time since the fork holds twice as many blocks, and the target hardly falls.
      const timestampMs = last.node.timestampMs + spacingMs / 2;
      chain.push(await forge.next(last, timestampMs));
    }
  }

  return chain;
}

/** Serves the private chain, including bodies, on request. */
async function overpower(arena: Arena): Promise<AttackResult> {
  const finalHash = await arena.view.finalBlock();
  const chain = await privateChain(arena);
  const { node } = chain.at(-1)!;
  const status = statusBytes(arena, { tipId: node.id, tipHeight: node.height, work: node.work });

  const result = await play(arena, {
    counts: 'headers',
    rounds: 2,
    answers(protocol, request) {
      if (protocol === 'status') return status;
      if (protocol === 'headers')
        return encode(
          HeadersAnswer,
          chain.map((tip) => tip.node.signed),
        );
      if (protocol !== 'blocks') return NOTHING;

      const wanted = new Set(decode(BlocksRequest, request)?.map((bytes) => bytes.toHex()));
      return encode(
        BlocksAnswer,
        chain.filter((tip) => wanted.has(tip.node.idHex)).map(({ block }) => block),
      );
    },
  });

  const fault = result.fault ?? (await finalityFailure(arena, finalHash));
  return { ...result, fault, detail: `${chain.length} blocks with more work than the honest ones` };
}

export const MINING_ATTACKS: readonly Attack[] = [
  {
    name: 'selfish-mining',
    threat: 'withheld blocks',
    description: 'two valid blocks withheld to replace the next honest block',
    needsMiner: true,
    allows: ['ignored'],
    run: selfish,
  },
  {
    name: 'private-chain',
    threat: 'fork below finality',
    description: 'a valid fork from below the final block with more work than the honest chain',
    needsMiner: true,
    allows: ['ignored'],
    run: overpower,
  },
];
