/** What a miner does with a decree that fails with ADMIN_FULL. */
import { expect, it } from 'vitest';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { createTestChain, findNonce, signTransaction } from '../consensus/testing/helpers.ts';
import { entry } from '../market/rules/testing/membership-market.ts';
import { accountSigner, decree, TEST_POLICY } from '../market/testing/helpers.ts';
import { createCore } from './node.ts';
import { rethrowBugs } from './rethrow-bugs.ts';

const { rules, genesisState } = createTestChain({ version: 7, members: 3, miners: 1 });
const { genesis } = rules;

/** A sole miner that has held these decrees for long. */
function startMiner(bodies) {
  const { nonce } = createGenesisBlock(genesis, genesisState).signedHeader.header;
  const core = createCore({
    rules,
    ...restoreChain(genesisAnchorOf({ genesis, nonce }), null),
    snapshotHeights: [],
    miner: { signer: accountSigner(0), ownBlocks: [] },
    mining: false,
    rng: createRng(1n),
  });

  const now = { wallMs: genesis.timeMs, monoMs: 0 };
  const effects = [];
  function step(event) {
    const made = rethrowBugs(core.step(event, { ...now }));
    effects.push(...made);
    for (const { type, batch } of made)
      if (type === 'persist') step({ type: 'persisted', batch: batch.batch });
  }

  for (const body of bodies)
    step({ type: 'submit', requestId: 0, transaction: signTransaction(rules, body) });
  now.wallMs += 3 * genesis.params.spacingMs;
  step({ type: 'setMining', on: true });

  return {
    core,
    listDropped: () =>
      effects.flatMap(({ notice }) => (notice?.type === 'dropped' ? notice.violation.code : [])),
    /** Returns the sequence numbers in the new block. */
    mine() {
      const { jobId, body } = effects.findLast(({ type }) => type === 'mine');
      step({ type: 'mined', jobId, timestampMs: body.timestampMs, nonce: findNonce(body) });
      return core.chain.block(core.chain.tip().idHex).transactions.map(({ body }) => body.sequence);
    },
  };
}

it('keeps postings that find the block full for the next one, and counts no omission', () => {
  const batches = [0, 1, 2, 3, 4, 5].map((sequence) => {
    const entries = Array.from({ length: sequence < 5 ? 1000 : 1 }, (_, i) =>
      entry('payment', 1, 1, 1000 * sequence + i + 1),
    );
    return decree('post', { step: 0, sequence }, { entries });
  });
  const miner = startMiner(batches);

  expect([miner.mine(), miner.mine()]).toEqual([
    [0, 1, 2, 3],
    [4, 5],
  ]);
  expect(miner.listDropped()).toEqual([]);
  expect(miner.core.omissions().authors).toMatchObject([{ blocks: 2, omittedTransactions: 0 }]);
});

it('drops a decree that finds the list of pending changes full', () => {
  const policies = Array.from({ length: 65 }, (_, sequence) =>
    decree('policy', { step: 0, sequence }, { policy: TEST_POLICY, fromStep: 1000 + sequence }),
  );
  const miner = startMiner(policies);

  expect(miner.mine()).toHaveLength(64);
  expect(miner.listDropped()).toEqual(['ADMIN_FULL']);
});
