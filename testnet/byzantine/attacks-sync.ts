/** Sync attacks: a peer claims a better chain, then sends no response or a wrong one. */

import { type HeaderNode, linkHeader } from '../../node/chain/consensus/header-chain.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import type { SignedHeader } from '../../node/chain/protocol/types.ts';
import { BlocksAnswer, HeadersAnswer, Status } from '../../node/chain/protocol/wire.ts';
import { type Arena, type Attack, type AttackResult, PROMPT_BAN } from './attack.ts';
import { requestFrame } from './frames.ts';
import type { Answer } from './peer.ts';
import { encodeBlock, messageFrame, randomBytes, sendUntilOut } from './tools.ts';
import { waitFor } from './view.ts';

/** A target sends a request every three seconds, less often on a busy machine. */
const ROUND_MS = 8000;
/** Blocks of one author on one parent. */
const SIBLINGS = 100;
const HUGE_WORK = 2n ** 200n;

/** An encoded status at the genesis block, with `change` applied. */
export function statusBytes({ forge }: Pick<Arena, 'forge'>, change: Partial<Status> = {}): Uint8Array {
  const { node } = forge.genesisTip;
  return encode(Status, { ...Status.defaultValue(), genesisId: node.id, tipId: node.id, ...change });
}

function inflatedStatus(arena: Arena, change: Partial<Status> = {}): Uint8Array {
  const tipHeight = arena.forge.tip().node.height + 1000;
  const lies = { tipId: randomBytes(arena.rng, 32), tipHeight, justifiedHeight: tipHeight, work: HUGE_WORK };
  return statusBytes(arena, { ...lies, ...change });
}

interface Script {
  /** Requests of this protocol count as bad messages. */
  counts: string;
  answers(protocol: string, request: Uint8Array): Answer;
  /** The attack ends after this many responses. */
  rounds: number;
}

/** Serves the target's requests until the script completes or the connection closes. */
export async function play(arena: Arena, script: Script): Promise<AttackResult> {
  let sent = 0;
  const culprit = await arena.create({
    answer(protocol, request) {
      if (protocol === script.counts) sent++;
      return script.answers(protocol, request);
    },
  });

  const sinceMs = performance.now();
  await culprit.connect();
  const isOver = () => sent >= script.rounds || culprit.closedAtMs() !== null;
  await waitFor(ROUND_MS * script.rounds, isOver, arena.signal);

  const fault = sent === 0 ? 'the target sent no request' : null;
  return { sent, sinceMs, culprit, fault };
}

/** Claims a huge amount of work, and gives `answer` to every other request. */
function claimHugeWork(
  arena: Arena,
  rounds: number,
  answer: (protocol: string) => Answer,
): Promise<AttackResult> {
  const answers = (protocol: string): Answer =>
    protocol === 'status' ? inflatedStatus(arena) : answer(protocol);
  return play(arena, { counts: 'headers', rounds, answers });
}

/** Claims a huge amount of work and responds with these headers. */
function playHeaders(arena: Arena, headers: SignedHeader[]): Promise<AttackResult> {
  return claimHugeWork(arena, 2, (protocol) =>
    protocol === 'headers' ? encode(HeadersAnswer, headers) : NOTHING,
  );
}

/** An empty list of anything. */
export const NOTHING = new Uint8Array(0);

/** Mines three private headers on the target's tip; retries if the honest chain catches up meanwhile. */
async function headersAhead(arena: Arena): Promise<{ headers: SignedHeader[]; node: HeaderNode }> {
  const { forge, signal } = arena;
  for (;;) {
    signal.throwIfAborted();
    await arena.refresh();

    const headers: SignedHeader[] = [];
    let node = forge.tip().node;
    for (let i = 0; i < 3; i++) {
      const signed = await forge.seal(forge.headerOn(node, { timestampMs: node.timestampMs + 1000 }));
      headers.push(signed);
      node = linkHeader(node, signed);
    }

    await arena.refresh();
    if (node.height > forge.tip().node.height + 1) return { headers, node };
  }
}

/** Serves headers beyond the honest tip without their correct bodies. */
async function privateBranch(
  arena: Arena,
  answerBlocks: (arena: Arena) => Answer,
  rounds: number,
): Promise<AttackResult> {
  const { headers, node } = await headersAhead(arena);
  const status = statusBytes(arena, { tipId: node.id, tipHeight: node.height, work: node.work });
  return play(arena, {
    counts: 'blocks',
    rounds,
    answers(protocol) {
      if (protocol === 'status') return status;
      return protocol === 'headers' ? encode(HeadersAnswer, headers) : answerBlocks(arena);
    },
  });
}

/** As many headers as fit between genesis and now, at the floor, by the attacker alone. */
async function lowWorkBranch(arena: Arena): Promise<SignedHeader[]> {
  const { forge } = arena;
  const { spacingMs } = forge.rules.genesis.params;

  const headers: SignedHeader[] = [];
  let node = forge.genesisTip.node;
  while (headers.length < 200 && node.timestampMs + spacingMs < Date.now()) {
    const signed = await forge.seal(forge.headerOn(node, { timestampMs: node.timestampMs + spacingMs }));
    headers.push(signed);
    node = linkHeader(node, signed);
  }

  return headers;
}

export const SYNC_ATTACKS: readonly Attack[] = [
  {
    name: 'status-undecodable',
    threat: 'malformed bytes',
    description: 'a status that does not decode',
    allows: ['banned'],
    run: (arena) =>
      play(arena, {
        counts: 'status',
        // Two cause a ban only if no penalty point decays in between.
        rounds: 3,
        answers: (protocol) => (protocol === 'status' ? randomBytes(arena.rng, 11) : NOTHING),
      }),
  },
  {
    name: 'answer-4gib',
    threat: 'malformed bytes',
    description: 'a response declaring a length of 4 GiB',
    allows: ['banned'],
    run: (arena) =>
      play(arena, {
        counts: 'status',
        // Five cause a ban only if no penalty point decays in between.
        rounds: 7,
        answers: (protocol) =>
          protocol === 'status' ? { raw: requestFrame(new Uint8Array(1024), 0xffff_ffff) } : NOTHING,
      }),
  },
  {
    name: 'status-lies',
    threat: 'stalled sync',
    description: 'claims maximum work but serves no headers',
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) => claimHugeWork(arena, 1, () => NOTHING),
  },
  {
    name: 'headers-stall',
    threat: 'stalled sync',
    description: 'claims maximum work but never responds',
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) => claimHugeWork(arena, 1, () => 'silence'),
  },
  {
    name: 'headers-unlinked',
    threat: 'invalid block',
    description: 'headers unrelated to the request',
    allows: ['penalised', 'banned'],
    run: (arena) =>
      claimHugeWork(arena, 1, (protocol) => {
        const { forge } = arena;
        const orphan = forge.headerOn(forge.tip().node, { parent: randomBytes(arena.rng, 32) });
        return protocol === 'headers' ? encode(HeadersAnswer, [forge.unsealed(orphan)]) : NOTHING;
      }),
  },
  {
    name: 'headers-bad-work',
    threat: 'header spam',
    description: 'five hundred headers without work on the tip',
    ...PROMPT_BAN,
    async run(arena) {
      await arena.refresh();
      const { forge } = arena;
      const headers = Array.from({ length: 500 }, () => forge.unsealed(forge.headerOn(forge.tip().node)));
      return playHeaders(arena, headers);
    },
  },
  {
    name: 'headers-low-work',
    threat: 'header spam',
    description: 'a single-miner fork from genesis at minimum difficulty',
    needsMiner: true,
    allows: ['ignored', 'penalised', 'banned'],
    run: async (arena) => playHeaders(arena, await lowWorkBranch(arena)),
  },
  {
    name: 'header-siblings',
    threat: 'header spam',
    description: '100 sibling blocks from one miner, each with a different invalid state root',
    needsMiner: true,
    allows: ['ignored', 'penalised', 'banned'],
    async run(arena) {
      await arena.refresh();
      const { forge } = arena;
      const parent = forge.tip();
      const right = forge.rightBody(parent);

      const frames: Uint8Array[] = [];
      for (let i = 0; i < SIBLINGS; i++) {
        const signed = await forge.seal({ ...right, stateRoot: randomBytes(arena.rng, 32) });
        frames.push(messageFrame(arena, 'block', encodeBlock(signed)));
      }

      const culprit = await arena.meet();
      return sendUntilOut(arena, culprit, { most: SIBLINGS }, (i) => frames[i]!);
    },
  },
  {
    name: 'bodies-withheld',
    threat: 'stalled sync',
    description: 'three headers beyond the tip with withheld bodies',
    needsMiner: true,
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) => privateBranch(arena, () => 'silence', 1),
  },
  {
    name: 'bodies-of-others',
    threat: 'stalled sync',
    description: 'three headers beyond the tip with mismatched bodies',
    needsMiner: true,
    allows: ['penalised', 'banned'],
    run: (arena) => privateBranch(arena, ({ forge }) => encode(BlocksAnswer, [forge.at(1).block]), 2),
  },
];
