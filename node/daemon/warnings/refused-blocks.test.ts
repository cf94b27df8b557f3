/** What a node says once its core has refused a block. */
import { expect, it } from 'vitest';
import { createVictim, trunk, wrong } from '../../chain/core/testing/victim.ts';
import { reportSync } from '../access/sync-report.ts';
import { listUnreadyReasons } from '../api/readiness.ts';
import { describeRefusedBlock, listRefusedBlocks } from '../api/refused-blocks.ts';
import { createHistory } from '../store/chain/history.ts';
import { finalityWarnings } from './finality.ts';
import { explainNoPeers, trackNetwork } from './network.ts';
import { checkRefusals } from './refused-blocks.ts';

const HOUR = 3_600_000;
const BAN = { by: 'node', reason: 'BLOCK_PARENT_INVALID: invalid ancestor' };
const stateRoot = new Uint8Array(32).fill(1);

/** A node of ten miners at block 5. Block `h` of the trunk is by member `(h - 1) % 10`. */
function startNode({ hasPeer = true } = {}) {
  const victim = createVictim();
  const history = createHistory();
  let told = 0;
  victim.grow(5);
  if (hasPeer) victim.meet('alice', trunk[4].node);

  const peers = hasPeer ? [{}] : [];
  const seeds = [{ address: '/ip4/127.0.0.1/tcp/1', result: 'blocked' }];
  const access = {
    core: victim.core,
    config: { name: 'n01', lab: '../..', member: null, roles: [], chain: {} },
    store: { waiting: () => null },
    miner: null,
    nowMs: () => victim.clock.wallMs,
    network: {
      peers: () => peers,
      meshPeers: () => peers,
      bans: () => (hasPeer || history.refusedBlocks().length === 0 ? [] : [BAN]),
      diagnose: () => ({ seeds, peers: peers.length }),
    },
    refusedBlocks() {
      for (const notice of victim.notices().slice(told))
        history.onNotice(victim.core, notice, access.nowMs());
      told = victim.notices().length;
      return history.refusedBlocks();
    },
  };

  const warn = () => checkRefusals(access, finalityWarnings(access).length > 0);
  return { victim, access, warn };
}

it('names the height, the miner and the rule, and clears when that miner is back', () => {
  const { victim, warn } = startNode();
  expect(warn()).toEqual([]);

  // Member 4 mined block 5, and mines block 15 next.
  victim.block(wrong(5, { stateRoot, author: 4 }));
  expect(warn()).toEqual([
    {
      code: 'BLOCK_REFUSED',
      message: expect.stringMatching(
        /^this node refused block 6 \(000\w{7}\) of miner p-0004, which breaks the rule BLOCK_STATE_ROOT; it is too early/,
      ),
      remedy: expect.stringContaining('wattmesh chain compare n01 p-0004'),
    },
  ]);

  // Seven of ten miners are a quorum.
  victim.grow(11);
  expect(warn()[0].message).toContain('too early to tell');
  victim.grow(12);
  expect(warn()[0].message).toMatch(/; this node's chain still finalises$/);

  victim.grow(15);
  expect(warn()).toEqual([]);
});

it('replaces the advice about connections on a node that the refusal has cut off', () => {
  const { victim, access, warn } = startNode({ hasPeer: false });
  const listAdvice = () => {
    const health = trackNetwork(access).health();
    const stall = finalityWarnings(access)[0];
    return [reportSync(access).remedy, explainNoPeers(health).remedy, health.seeds[0].remedy, stall.remedy];
  };

  victim.wait(HOUR);
  for (const advice of listAdvice()) expect(advice).toMatch(/^check|: check/);

  victim.block(wrong(5, { stateRoot }));
  for (const advice of listAdvice()) expect(advice).toContain('BLOCK_REFUSED');

  // It lasts for as long as the node is stuck.
  victim.wait(48 * HOUR);
  expect(warn()).toMatchObject([
    {
      message: expect.stringContaining(
        'stopped finalising at block 0: it has since been extended by 0 of 10 miners',
      ),
      remedy: expect.stringContaining('wattmesh peers unban'),
    },
  ]);
});

it('blames no later outage on a refusal that finality has passed, and ends after a day', () => {
  const { victim, access, warn } = startNode({ hasPeer: false });
  victim.grow(39);
  const refusal = { height: 6, hash: 'ab', author: 3, violation: {}, source: 'peer', isResolved: false };
  const refusedAtMs = access.nowMs();
  access.refusedBlocks = () => [{ ...refusal, refusedAtMs }];

  expect(victim.core.chain.final().height).toBeGreaterThan(6);
  expect(reportSync(access).remedy).toContain('internet connection');

  victim.wait(24 * HOUR - 1);
  expect(warn()).toHaveLength(1);
  victim.wait(1);
  expect(warn()).toEqual([]);
});

it('stays ready, and keeps three blocks, while a miner floods it with invalid ones', () => {
  const { victim, access } = startNode();
  for (let i = 1; i <= 12; i++) victim.block(wrong(5, { stateRoot: new Uint8Array(32).fill(i) }));

  expect(victim.notices().filter(({ type }) => type === 'invalid')).toHaveLength(12);
  expect(access.refusedBlocks()).toHaveLength(3);
  expect(listUnreadyReasons(access)).toEqual([]);
});

it('keeps nothing of a block whose header is invalid, which any peer can send', () => {
  const { victim, warn } = startNode();
  const { signedHeader } = wrong(5, { stateRoot }).block;
  const forged = { signedHeader: { ...signedHeader, signature: new Uint8Array(64) }, transactions: [] };

  expect(victim.block({ block: forged }).reason).toBe('BLOCK_SIGNATURE');
  expect(warn()).toEqual([]);
});

it('serves a refused block after the tree has dropped it', () => {
  const { victim, access } = startNode();
  victim.block(wrong(5, { stateRoot }));
  victim.grow(39);

  const [row] = listRefusedBlocks(access);
  expect(row).toMatchObject({ height: 6, parentHash: trunk[4].node.idHex, author: 'p-0005', warns: false });
  expect(victim.core.chain.node(row.hash)).toBeUndefined();
  expect(describeRefusedBlock(access, { hash: row.hash, transactions: 'ids' })).toMatchObject({
    height: 6,
    hash: row.hash,
    stateRoot: stateRoot.toHex(),
    work: trunk[5].node.work.toString(16),
    mainChain: false,
    refusal: { rule: 'BLOCK_STATE_ROOT', source: 'peer' },
  });
});
