import { expect, it } from 'vitest';
import { genesisAnchorOf, restoreChain } from '../../daemon/store/chain/restore.ts';
import { createRng } from '../../platform/util/rng.ts';
import { checkExecution } from '../consensus/apply-block.ts';
import { checkHeader } from '../consensus/header.ts';
import { createTestChain, mineBlock, mineHeader, signTransaction } from '../consensus/testing/helpers.ts';
import { accountSigner, regulatorSigner } from '../market/testing/helpers.ts';
import { upgradeFileBody } from '../market/upgrade.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { encode } from '../protocol/codec.ts';
import { exportStateParts, readState } from '../protocol/state-parts.ts';
import { deserializeState } from '../protocol/state-store.ts';
import type { Block } from '../protocol/types.ts';
import { stateVersion } from '../protocol/versions.ts';
import type { CoreEvent } from './events.ts';
import { createCore } from './node.ts';

const { rules, genesisNode, genesisState } = createTestChain({
  members: 4,
  miners: 3,
  regulators: 3,
  threshold: 2,
});
const transaction = signTransaction(rules, upgradeFileBody({ version: 6, fromStep: 1 }));
const onGenesis = { parent: genesisNode, state: genesisState };
const activation = mineBlock(rules, { ...onGenesis, author: 1 }, [transaction]);
const SCHEDULE = { activated: [{ version: 6, fromStep: 1 }], pending: [] };

function start(blocks: Block[] = []) {
  const beginning = genesisAnchorOf({ genesis: rules.genesis, nonce: genesisNode.signed.header.nonce });
  const core = createCore({
    rules,
    ...restoreChain(beginning, { headers: [], blocks, finalHeight: 0, snapshot: null, baseHeight: 0 }),
    snapshotHeights: [],
    miner: { signer: accountSigner(0), ownBlocks: [] },
    mining: true,
    rng: createRng(1n),
  });
  const step = (event: CoreEvent) => core.step(event, { wallMs: rules.genesis.timeMs + 60_000, monoMs: 0 });
  const gossip = (block: Block) =>
    step({
      type: 'gossip',
      topic: 'block',
      messageId: 'm',
      from: 'a',
      bytes: encode(BlockAnnouncement, announce(block)),
    });
  return { step, gossip, version: () => stateVersion(core.chain.execution(core.chain.tip()).state) };
}

it('a node without the file follows the upgrade, by gossip and after a restart', () => {
  const node = start();
  node.gossip(activation.block);
  expect([node.version(), start([activation.block]).version()]).toEqual([6, 6]);
});

it('a miner activates again after a reorganisation to a version 5 branch', () => {
  const node = start([activation.block]);
  node.step({ type: 'upgradeFile', requestId: 1, transaction });
  const first = mineBlock(rules, { ...onGenesis, author: 2 });
  node.gossip(first.block);
  const effects = node.gossip(
    mineBlock(rules, { parent: first.node, state: first.execution.state, author: 2 }).block,
  );
  expect(node.version()).toBe(5);
  expect(effects.find(({ type }) => type === 'mine')).toMatchObject({ body: { height: 3, version: 6 } });
});

it('refuses a file without the quorum, and keeps a valid one out of gossip', () => {
  const alone = signTransaction(rules, transaction.body, [regulatorSigner(0)]);
  expect(start().step({ type: 'upgradeFile', requestId: 1, transaction: alone })[0]).toMatchObject({
    violation: { code: 'TX_SIGNATURE' },
  });
  expect(start().step({ type: 'submit', requestId: 1, transaction })[0]).toMatchObject({
    violation: { code: 'TX_VERSION' },
  });
});

it('refuses a header that raises the version without the file, or lowers it', () => {
  const { block, execution } = mineBlock(rules, onGenesis);
  const signedHeader = mineHeader(rules, genesisNode, { ...block.signedHeader.header.body, version: 6 });
  expect(checkExecution({ ...block, signedHeader }, execution)?.code).toBe('BLOCK_VERSION');
  const lowered = mineHeader(rules, activation.node, { version: 5 });
  expect(checkHeader(rules, activation.node, lowered)?.code).toBe('BLOCK_VERSION');
});

it('snapshots and light nodes get the schedule with the state', () => {
  const { state, stateRoot } = activation.execution;
  expect(deserializeState(state.serialize())!.schedule()).toEqual(SCHEDULE);
  const scope = { account: 0, steps: { first: 0, end: 1 } };
  const members = { members: [], root: new Uint8Array(32) };
  const facts = exportStateParts(state.tree(), scope, {
    block: activation.node.id,
    membersRoot: members.root,
  });
  expect(readState(facts, scope, { version: 6, stateRoot, members })!.get('extension', 'schedule')).toEqual(
    SCHEDULE,
  );
});
