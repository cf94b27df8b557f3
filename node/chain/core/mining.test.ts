/** Which lost records a miner must recover before it signs. */
import { describe, expect, it } from 'vitest';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { earliestTimestampMs, latestTimestampMs } from '../consensus/header.ts';
import { createTestChain, mineBlock, mineHeader } from '../consensus/testing/helpers.ts';
import { accountSigner } from '../market/testing/helpers.ts';
import { decode, encode } from '../protocol/codec.ts';
import { Status } from '../protocol/wire.ts';
import type { Effect } from './events.ts';
import { createCore } from './node.ts';

const { rules, genesisNode, genesisState } = createTestChain({ members: 4, miners: 3 });
const block = createGenesisBlock(rules.genesis, genesisState);
const SECOND = 1000;

/** A miner with one block that has lost records; a peer reports its status. */
function startDamaged() {
  const mined = mineBlock(rules, { parent: genesisNode, state: genesisState, author: 1 });
  const core = createCore({
    rules,
    ...restoreChain(genesisAnchorOf({ genesis: rules.genesis, nonce: block.signedHeader.header.nonce }), {
      headers: [],
      blocks: [mined.block],
      finalHeight: 0,
      snapshot: null,
      baseHeight: 0,
    }),
    snapshotHeights: [],
    miner: { signer: accountSigner(0), ownBlocks: [] },
    mining: true,
    isDamaged: true,
    rng: createRng(1n),
  });
  const wallMs = mined.node.timestampMs + 60 * SECOND;
  const step = (event: Parameters<typeof core.step>[0], monoMs: number) =>
    core.step(event, { wallMs: wallMs + monoMs, monoMs });
  const isMining = (effects: readonly Effect[]) => effects.some(({ type }) => type === 'mine');
  const [asked] = step({ type: 'peerUp', peer: 'a' }, 0).flatMap((effect) =>
    effect.type === 'request' && effect.protocol === 'status' ? [effect] : [],
  );
  const own = decode(Status, asked!.bytes)!;
  return {
    own,
    tell: (told: Partial<Status>, monoMs = SECOND) =>
      isMining(
        step(
          { type: 'answer', requestId: asked!.requestId, bytes: encode(Status, { ...own, ...told }) },
          monoMs,
        ),
      ),
    wait: (monoMs: number) => isMining(step({ type: 'wake' }, monoMs)),
  };
}

describe('a miner that lost records', () => {
  it("mines once a peer's status shows that nothing is missing", () => {
    const node = startDamaged();
    expect(node.wait(SECOND - 1)).toBe(false);
    expect(node.tell({})).toBe(true);
  });

  it('waits while a peer has more work', () => {
    const node = startDamaged();
    expect(node.tell({ work: node.own.work + 1n, tipId: new Uint8Array(32) })).toBe(false);
  });

  it('waits while a peer has a higher justified block, even with less work: lost blocks may be there', () => {
    const node = startDamaged();
    const told = { work: node.own.work - 1n, tipId: new Uint8Array(32) };
    expect(node.tell({ ...told, justifiedHeight: node.own.justifiedHeight + 1 })).toBe(false);
    expect(startDamaged().tell(told)).toBe(true);
  });

  it('resumes after a minute, whatever peers report', () => {
    const node = startDamaged();
    expect(node.tell({ justifiedHeight: 9, tipId: new Uint8Array(32) })).toBe(false);
    expect(node.wait(60 * SECOND - 1)).toBe(false);
    expect(node.wait(60 * SECOND)).toBe(true);
  });
});

describe('a miner whose stored chain is shorter than its final height', () => {
  const { timestampMs } = genesisNode;
  it.each([
    [0, true],
    [1, false],
  ])('signs only above the height it may have signed: %i', (signedUpTo, mines) => {
    const core = createCore({
      rules,
      ...restoreChain(
        genesisAnchorOf({ genesis: rules.genesis, nonce: block.signedHeader.header.nonce }),
        null,
      ),
      snapshotHeights: [],
      miner: { signer: accountSigner(0), ownBlocks: [], signedUpTo },
      mining: true,
      rng: createRng(1n),
    });
    const effects = core.step({ type: 'wake' }, { wallMs: timestampMs + 60 * SECOND, monoMs: 0 });
    expect(effects.some(({ type }) => type === 'mine')).toBe(mines);
  });
});

describe('a miner before its genesis', () => {
  const { spacingMs } = rules.genesis.params;
  const earliestMs = earliestTimestampMs(genesisNode, spacingMs);
  const aheadMs = latestTimestampMs(0, spacingMs);

  it.each([
    ['waits while nobody would take block 1', -1, false],
    ['begins as soon as others would take it', 0, true],
  ])('%s', (_, lateMs, mines) => {
    const core = createCore({
      rules,
      ...restoreChain(
        genesisAnchorOf({ genesis: rules.genesis, nonce: block.signedHeader.header.nonce }),
        null,
      ),
      snapshotHeights: [],
      miner: { signer: accountSigner(0), ownBlocks: [] },
      mining: true,
      rng: createRng(1n),
    });
    const effects = core.step({ type: 'wake' }, { wallMs: earliestMs - aheadMs + lateMs, monoMs: 0 });
    expect(effects.some(({ type }) => type === 'mine')).toBe(mines);
    expect(effects.some((effect) => effect.type === 'wake' && effect.atMonoMs <= 1000)).toBe(true);
  });
});

it('keeps its signature for a parent when the clock is set back during the search', () => {
  const core = createCore({
    rules,
    ...restoreChain(
      genesisAnchorOf({ genesis: rules.genesis, nonce: block.signedHeader.header.nonce }),
      null,
    ),
    snapshotHeights: [],
    miner: { signer: accountSigner(0), ownBlocks: [] },
    mining: true,
    rng: createRng(1n),
  });
  const trueMs = genesisNode.timestampMs + 60 * SECOND;
  const findJob = (effects: Effect[]) => effects.find((effect) => effect.type === 'mine');
  const solve = ({ jobId, body }) => {
    const { nonce } = mineHeader(rules, genesisNode, body).header;
    return { type: 'mined', jobId, timestampMs: body.timestampMs, nonce };
  };

  const ahead = findJob(core.step({ type: 'wake' }, { wallMs: trueMs + 3600 * SECOND, monoMs: 0 }));
  const corrected = findJob(core.step(solve(ahead), { wallMs: trueMs, monoMs: 1 }));
  expect(corrected?.body.timestampMs).toBe(trueMs);

  const { batch } = core
    .step(solve(corrected), { wallMs: trueMs, monoMs: 2 })
    .find(({ type }) => type === 'persist');
  // Nor is the signed block lost if the clock is set back during its write.
  core.step({ type: 'persisted', batch: batch.batch }, { wallMs: trueMs - 3600 * SECOND, monoMs: 3 });
  expect(core.chain.tip()).toMatchObject({ height: 1, timestampMs: trueMs });
});
