/** Attacks that withhold valid blocks, to waste other miners' work, or to revert or discredit final blocks. */
import { setTimeout as delay } from 'node:timers/promises';
import { earliestAuthorMs } from '../../node/chain/consensus/author-spacing.ts';
import { decode, encode } from '../../node/chain/protocol/codec.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
} from '../../node/chain/protocol/wire.ts';
import type { Arena, Attack, AttackResult } from './attack.ts';
import { NOTHING, play, statusBytes } from './attacks-sync.ts';
import type { Tip } from './forge.ts';
import type { Answer, HostilePeer } from './peer.ts';
import { encodeBlock, messageFrame } from './tools.ts';
import { waitFor } from './view.ts';

/** Blocks that a selfish miner is ahead when it publishes. */
const LEAD = 2;
/** Attempts to still be ahead when an honest block arrives. */
const RACES = 6;
const HONEST_BLOCK_MS = 30_000;
/** An attacker that is not ahead by then hashes too slowly ever to be. */
const OVERTAKE_LIMIT_MS = 180_000;
/** A node that is stranded finds that out within fewer blocks. */
const STRANDING_BLOCKS = 12;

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

/** The parent of the target's final block. */
function findBelowFinal({ forge }: Arena, finalHash: string): Tip {
  let { height } = forge.tip().node;
  while (height > 1 && forge.at(height).node.idHex !== finalHash) height--;
  return forge.at(height - 1);
}

/** Mines a single-miner fork from below the target's final block, with more work than the honest chain. */
async function privateChain(arena: Arena): Promise<Tip[]> {
  const { forge, view } = arena;
  const finalHash = await view.finalBlock();
  await arena.refresh();
  const { spacingMs } = forge.rules.genesis.params;
  const fork = findBelowFinal(arena, finalHash);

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

/** Adds a block that is dated now, or as soon as its author may follow. Waits until it is due. */
async function extendNow({ forge, signal }: Arena, parent: Tip): Promise<Tip> {
  const { miners, params } = forge.rules.genesis;
  const { spacingMs } = params;
  const allowedMs =
    params.authorSpacing === 1
      ? earliestAuthorMs(parent.node, forge.miner!.member, { minerCount: miners.length, spacingMs })
      : 0;

  const timestampMs = Math.max(Date.now(), parent.node.timestampMs + spacingMs, allowedMs);
  await delay(timestampMs - Date.now(), undefined, { signal });
  return forge.next(parent, timestampMs);
}

/** Outnumbers the target's peers with identities that all serve one growing fork from below its final block. */
async function strand(arena: Arena): Promise<AttackResult> {
  const { view } = arena;
  const finalHash = await view.finalBlock();
  await arena.refresh();
  const branch = [await extendNow(arena, findBelowFinal(arena, finalHash))];

  let sent = 0;
  const answer = (protocol: string, request: Uint8Array): Answer => {
    const { id: tipId, height, work } = branch.at(-1)!.node;
    if (protocol === 'status')
      return statusBytes(arena, { tipId, tipHeight: height, finalHeight: height, work });
    if (protocol !== 'headers') return NOTHING;

    sent++;
    const known = new Set(decode(HeadersRequest, request)?.locator.map((id) => id.toHex()));
    const from = branch.findLastIndex(({ node }) => known.has(node.idHex)) + 1;
    return encode(
      HeadersAnswer,
      branch.slice(from).map(({ node }) => node.signed),
    );
  };

  const sinceMs = performance.now();
  const count = (await view.peerIds()).length + 1;
  const peers: HostilePeer[] = [];
  while (peers.length < count) peers.push(await arena.meet({ answer }));

  let isStranded = false;
  while (branch.length < STRANDING_BLOCKS && !isStranded) {
    branch.push(await extendNow(arena, branch.at(-1)!));
    const { block } = branch.at(-1)!;
    await peers[branch.length % count]!.send(messageFrame(arena, 'block', encodeBlock(block.signedHeader)));
    isStranded = await view.isStranded();
  }

  const fault = isStranded ? 'the target called itself stranded' : await finalityFailure(arena, finalHash);
  return {
    sent,
    sinceMs,
    culprit: peers[0]!,
    fault,
    detail: `${count} peers served ${branch.length} blocks`,
  };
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
  {
    name: 'false-stranding',
    threat: 'fork below finality',
    description: 'a valid, growing fork from below the final block, served by most of the peers',
    needsMiner: true,
    allows: ['ignored'],
    run: strand,
  },
];
