import { beforeAll, describe, expect, it } from 'vitest';
import { checkExecution, executeBody, isViolation } from '../../node/chain/consensus/apply-block.ts';
import { createGenesisBlock, createGenesisState } from '../../node/chain/consensus/genesis.ts';
import { checkHeader } from '../../node/chain/consensus/header.ts';
import { linkHeader, marketClockMs } from '../../node/chain/consensus/header-chain.ts';
import { createTestGenesis, testVerifier } from '../../node/chain/market/testing/helpers.ts';
import { deriveKeySeed, publicKeyOf } from '../../node/inputs/community/keys.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { loadBatchHasher } from '../../node/platform/miner/native-hash.ts';
import { createSearcher } from '../../node/platform/miner/search.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { createForge, type Forge, type ForgeOptions } from './forge.ts';

const MINER = 3;
const seed = deriveKeySeed('1', 'forge test');
const genesis = createTestGenesis();
let forge: Forge;
let options: ForgeOptions;

beforeAll(async () => {
  const key = publicKeyOf(seed);
  genesis.members[MINER] = { ...genesis.members[MINER]!, key };
  genesis.miners[MINER] = { member: MINER, key };
  const block = createGenesisBlock(genesis, createGenesisState(genesis));
  const document = { genesis, nonce: block.signedHeader.header.nonce };
  const now = () => genesis.timeMs + 60_000;
  const searcher = createSearcher((await loadBatchHasher()).hashInto);
  const { signal } = new AbortController();
  options = { document, minerSeed: seed, rng: createRng(1n), now, searcher, signal };
  forge = createForge(options);
});

it('stops mining when it is interrupted', async () => {
  const controller = new AbortController();
  const { seal } = createForge({ ...options, signal: controller.signal });
  const endless = seal(forge.rightBody(forge.tip()), { within: 0n });

  controller.abort(new Error('interrupted'));
  await expect(endless).rejects.toThrow('interrupted');
});

const check = (signed: Parameters<typeof checkHeader>[2], parent = forge.tip().node) =>
  checkHeader({ ...forge.rules, verifier: testVerifier }, parent, signed)?.code ?? null;

describe('the forge', () => {
  it('identifies the owner of its key and builds valid blocks', async () => {
    expect(forge.miner?.member).toBe(MINER);
    const block = await forge.blockOn(forge.tip());
    expect(check(block.signedHeader)).toBeNull();
    const node = linkHeader(forge.tip().node, block.signedHeader);
    const input = {
      parentState: forge.tip().state,
      clockMs: marketClockMs(node.parent!),
      height: node.height,
      author: node.author,
    };
    const result = executeBody(forge.rules, input, { transactions: [], isKnown: () => false });
    expect(isViolation(result) ? result : checkExecution(block, result)).toBeNull();
  });

  it('builds a private chain with the minimum spacing allowed', async () => {
    const { spacingMs } = genesis.params;
    let last = forge.tip();
    for (let i = 1; i <= 5; i++) {
      const parent = last;
      last = await forge.next(parent, parent.node.timestampMs + spacingMs / 2);
      expect(check(last.block.signedHeader, parent.node)).toBeNull();
      expect(last.node).toMatchObject({ height: i, parent: parent.node });
      expect(last.node.work).toBeGreaterThan(parent.node.work);
      const { body } = last.block.signedHeader.header;
      expect(last.state.root().toHex()).toBe(body.stateRoot.toHex());
    }
  });

  it('violates one header rule at a time', async () => {
    const right = forge.rightBody(forge.tip());
    const cases = {
      BLOCK_HEIGHT: { height: right.height + 1 },
      BLOCK_TARGET: { target: 2n * right.target + 1n },
      BLOCK_TIME_TOO_OLD: { timestampMs: forge.tip().node.timestampMs - 1 },
    };
    for (const [code, change] of Object.entries(cases)) {
      expect(check(await forge.seal({ ...right, ...change }, { within: right.target }))).toBe(code);
    }
    expect(check(forge.unsealed(right))).toBe('BLOCK_WORK');
    expect(check(await forge.seal({ ...right, author: 77 }))).toBe('BLOCK_AUTHOR');
    expect(check(await forge.seal(right, { signer: signerFromSeed(new Uint8Array(32).fill(9)) }))).toBe(
      'BLOCK_SIGNATURE',
    );
  });

  it('rejects a key that belongs to no miner', () => {
    const document = { genesis, nonce: forge.genesisTip.block.signedHeader.header.nonce };
    const minerSeed = new Uint8Array(32).fill(8);
    expect(() => createForge({ document, minerSeed, rng: createRng(1n), now: Date.now })).toThrow(/miner/);
  });
});
