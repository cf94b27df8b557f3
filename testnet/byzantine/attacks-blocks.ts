/** Block attacks: each breaks one header or body rule. */

import { blockId, transactionsRoot } from '../../node/chain/protocol/codec.ts';
import type { HeaderBody, SignedHeader, Transaction } from '../../node/chain/protocol/types.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { type Arena, type Attack, type AttackResult, PROMPT_BAN } from './attack.ts';
import { encodeBlock, gossipUntilOut, messageFrame, randomBytes, sendUntilOut } from './tools.ts';
import { waitFor } from './view.ts';

/** Tries to have one valid block adopted in a race against the honest miners. */
const RACES = 6;

type Seal = (
  forge: Arena['forge'],
  body: HeaderBody,
  right: HeaderBody,
) => SignedHeader | Promise<SignedHeader>;

/**
 * Seals a changed header. With a miner's key, the proof of work and signature are valid, so only the changed field is
 * wrong.
 */
const sealed: Seal = (forge, body, { target }) =>
  // Mine against the correct target, even if the header declares another.
  forge.miner === null ? forge.unsealed(body) : forge.seal(body, { within: target });

/** A block without transactions on the target's tip, sent once, with one field changed. */
async function header(
  arena: Arena,
  change: (right: HeaderBody) => Partial<HeaderBody>,
  seal = sealed,
): Promise<AttackResult> {
  await arena.refresh();
  const right = arena.forge.rightBody(arena.forge.tip());
  const signed = await seal(arena.forge, { ...right, ...change(right) }, right);
  return gossipUntilOut(arena, 'block', { most: 1 }, () => encodeBlock(signed));
}

const idOf = (signed: SignedHeader) => blockId(signed.header).toHex();

/** A key that was never admitted. */
const unadmittedSigner = (arena: Arena) => signerFromSeed(randomBytes(arena.rng, 32));

/** Sends valid headers with mismatched bodies; the correct body must still be accepted. */
async function wrongBody(arena: Arena): Promise<AttackResult> {
  const { forge } = arena;
  const liar = await arena.meet();
  const honest = await arena.meet();
  const order = forge.signed(forge.order(forge.miner!.member), forge.miner!.signer);

  const sinceMs = performance.now();
  let sent = 0;
  let adopted = false;
  for (let race = 0; race < RACES && !(adopted && !liar.isOpen()); race++) {
    await arena.refresh();
    const block = await forge.blockOn(forge.tip());
    if (liar.isOpen()) {
      await liar.send(messageFrame(arena, 'block', encodeBlock(block.signedHeader, [order])));
      sent++;
    }

    // The target must read the forged body before the correct one arrives.
    await arena.view.height();
    await honest.send(messageFrame(arena, 'block', encodeBlock(block.signedHeader)));
    const idHex = idOf(block.signedHeader);
    adopted ||= await waitFor(1500, () => arena.view.hasMainBlock(idHex), arena.signal);
  }

  const fault = adopted ? null : 'a forged body blocked the valid block';
  return { sent, sinceMs, culprit: liar, fault, detail: 'the valid body was accepted after the forged one' };
}

/** Sends a valid header with a block that fails execution. */
async function badExecution(
  arena: Arena,
  make: (arena: Arena) => { change: Partial<HeaderBody>; transactions: Transaction[] },
): Promise<AttackResult> {
  await arena.refresh();
  const { forge } = arena;
  const culprit = await arena.meet();

  const right = forge.rightBody(forge.tip());
  const { change, transactions } = make(arena);
  const signed = await forge.seal({ ...right, ...change });

  const result = await sendUntilOut(arena, culprit, { most: 1, pauseMs: 500 }, () =>
    messageFrame(arena, 'block', encodeBlock(signed, transactions)),
  );

  const taken = await arena.view.hasMainBlock(idOf(signed));
  return { ...result, fault: taken ? 'the target accepted the block' : null };
}

/** Two valid blocks of one author on one parent, both to the target. */
async function equivocate(arena: Arena): Promise<AttackResult> {
  await arena.refresh();
  const { forge } = arena;
  const culprit = await arena.meet();

  const parent = forge.tip();
  const pair = [await forge.blockOn(parent), await forge.blockOn(parent)];
  const result = await sendUntilOut(arena, culprit, { most: 2, pauseMs: 50 }, (i) =>
    messageFrame(arena, 'block', encodeBlock(pair[i]!.signedHeader)),
  );

  const ids = pair.map((block) => idOf(block.signedHeader));
  const held = await Promise.all(ids.map((id) => arena.view.hasMainBlock(id)));
  const both = held.every(Boolean);
  const detail = `${held.filter(Boolean).length} of the two in the main chain`;
  return { ...result, detail, fault: both ? 'both blocks of one height settled' : null };
}

/** Replays blocks that the target already has. */
async function replay(arena: Arena): Promise<AttackResult> {
  await arena.refresh();
  const { forge } = arena;
  return gossipUntilOut(arena, 'block', { most: 20, pauseMs: 10 }, (i) => {
    const { block } = forge.at(Math.max(1, forge.tip().node.height - i));
    return encodeBlock(block.signedHeader, block.transactions);
  });
}

export const BLOCK_ATTACKS: readonly Attack[] = [
  {
    name: 'block-undecodable',
    threat: 'invalid gossip',
    description: 'undecodable bytes on the block topic',
    ...PROMPT_BAN,
    run: (arena) => gossipUntilOut(arena, 'block', { most: 50 }, () => randomBytes(arena.rng, 400)),
  },
  {
    name: 'block-bad-work',
    threat: 'invalid block',
    description: 'a block whose hash is above its target',
    ...PROMPT_BAN,
    run: (arena) =>
      header(
        arena,
        () => ({}),
        (forge, body) => forge.unsealed(body),
      ),
  },
  {
    name: 'block-wrong-target',
    threat: 'invalid block',
    description: 'a block declaring an easier target',
    ...PROMPT_BAN,
    run: (arena) => header(arena, ({ target }) => ({ target: 2n * target + 1n })),
  },
  {
    name: 'block-too-old',
    threat: 'invalid block',
    description: 'a timestamp before the parent’s',
    ...PROMPT_BAN,
    run: (arena) => header(arena, () => ({ timestampMs: arena.forge.tip().node.timestampMs - 1 })),
  },
  {
    name: 'block-too-new',
    threat: 'invalid block',
    description: 'an otherwise valid block dated an hour ahead: deferred without penalty',
    needsMiner: true,
    allows: ['ignored'],
    run: (arena) => header(arena, () => ({ timestampMs: Date.now() + 3_600_000 })),
  },
  {
    name: 'block-wrong-height',
    threat: 'invalid block',
    description: 'a height that is not one above the parent’s',
    ...PROMPT_BAN,
    run: (arena) => header(arena, ({ height }) => ({ height: height + 1 })),
  },
  {
    name: 'block-unknown-parent',
    threat: 'header spam',
    description: 'fifty blocks with unknown parents',
    allows: ['ignored', 'penalised', 'banned'],
    run: (arena) =>
      gossipUntilOut(arena, 'block', { most: 50, pauseMs: 5 }, () =>
        encodeBlock(
          arena.forge.unsealed(
            arena.forge.headerOn(arena.forge.tip().node, { parent: randomBytes(arena.rng, 32) }),
          ),
        ),
      ),
  },
  {
    name: 'block-unregistered-author',
    threat: 'invalid block',
    description: 'valid proof of work from a non-miner',
    ...PROMPT_BAN,
    run: (arena) =>
      header(
        arena,
        () => ({ author: arena.forge.rules.genesis.members.length + 7 }),
        (forge, body) => forge.seal(body, { signer: unadmittedSigner(arena) }),
      ),
  },
  {
    name: 'block-bad-signature',
    threat: 'forged identity',
    description: 'valid proof of work attributed to a miner but signed by another key',
    ...PROMPT_BAN,
    run: (arena) =>
      header(
        arena,
        () => ({ author: arena.forge.rules.genesis.miners[0]!.member }),
        (forge, body) => forge.seal(body, { signer: unadmittedSigner(arena) }),
      ),
  },
  {
    name: 'block-wrong-body',
    threat: 'invalid block',
    description: 'valid headers with mismatched bodies; another peer sends the correct body',
    needsMiner: true,
    ...PROMPT_BAN,
    run: wrongBody,
  },
  {
    name: 'block-wrong-state-root',
    threat: 'invalid block',
    description: 'a valid header with an incorrect state root',
    needsMiner: true,
    allows: ['ignored'],
    run: (arena) =>
      badExecution(arena, () => ({ change: { stateRoot: randomBytes(arena.rng, 32) }, transactions: [] })),
  },
  {
    name: 'block-duplicate-transaction',
    threat: 'invalid block',
    description: 'a block with a duplicate order',
    needsMiner: true,
    allows: ['ignored'],
    run: (arena) =>
      badExecution(arena, ({ forge }) => {
        const order = forge.signed(forge.order(forge.miner!.member), forge.miner!.signer);
        const transactions = [order, order];
        return { change: { transactionsRoot: transactionsRoot(transactions) }, transactions };
      }),
  },
  {
    name: 'block-forged-transaction',
    threat: 'invalid block',
    description: 'a block with a forged order signature',
    needsMiner: true,
    allows: ['ignored'],
    run: (arena) =>
      badExecution(arena, ({ forge }) => {
        const transactions = [forge.signed(forge.order(0), unadmittedSigner(arena))];
        return { change: { transactionsRoot: transactionsRoot(transactions) }, transactions };
      }),
  },
  {
    name: 'equivocation',
    threat: 'equivocation',
    description: 'two valid blocks of one author on one parent',
    needsMiner: true,
    allows: ['ignored'],
    run: equivocate,
  },
  {
    name: 'block-replay',
    threat: 'replay',
    description: 'a replay of the last twenty blocks',
    allows: ['ignored'],
    run: replay,
  },
];
