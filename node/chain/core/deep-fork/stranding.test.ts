import { describe, expect, it } from 'vitest';
import { ancestorAt } from '../../consensus/header-chain.ts';
import { meterSigner } from '../../market/testing/helpers.ts';
import { NO_KEY } from '../../protocol/authorities.ts';
import { MAX_HEADERS } from '../../protocol/wire.ts';
import {
  addHeader,
  addSignal,
  archiveHeaders,
  extend,
  genesisNode,
  miners,
  startAmong,
} from '../testing/forked-peers.ts';

const ALL = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];
const QUORUM = ALL.slice(3);
const FORK = 20;
const common = extend(genesisNode, ALL, FORK);
const own = extend(common, ALL, 30);

/** A branch that has reached this node's height, and is extended from now on. */
const leave = (authors, past = authors) => ({ tip: extend(common, past, 30), authors });

const rekey = (parent, member) =>
  addSignal(parent, 0, {
    kind: 'change',
    member,
    oldKey: miners[member].key,
    newKey: meterSigner(member).publicKey,
  });

/** Four miners are lost, and the others recover without them. */
function recover(parent) {
  let checkpoint = parent;
  for (const member of [6, 7, 8, 9]) {
    checkpoint = addSignal(checkpoint, 0, {
      kind: 'change',
      member,
      oldKey: miners[member].key,
      newKey: NO_KEY,
    });
  }
  return { checkpoint, tip: addSignal(checkpoint, 0, { kind: 'recovery', checkpoint: checkpoint.id }) };
}
const SURVIVORS = ALL.slice(0, 6);

describe.each(['full', 'light'])('a %s node', (kind) => {
  it('is stranded once four of ten miners extend a branch that lacks its final block', () => {
    const branch = leave([6, 7, 8, 9]);
    const node = startAmong(kind, own, [branch, branch]);

    expect(node.run(12)).toMatchObject({
      state: 'stuck',
      cause: 'stranded',
      stranding: { forkHeight: FORK, author: 6, hasHigherFinal: false, lacksRecovery: false },
    });
    expect(node.core.chain.tip().idHex).toBe(own.idHex);
    expect(node.core.chain.safeMode()).toBeNull();
    expect(node.effects.filter(({ type }) => type === 'penalise')).toEqual([]);

    // A quorum follows, after the peers have replaced their last blocks.
    Object.assign(branch, { tip: branch.tip.parent.parent.parent.parent.parent, authors: QUORUM });
    expect(node.run(24).stranding.hasHigherFinal).toBe(true);
    expect(node.listStrandings()).toEqual([FORK]);
  });

  it.each([
    ['three miners, as in the minority of a partition', () => leave([7, 8, 9])],
    [
      'a leftover faulty miner, although its branch has a higher final block',
      () => ({ tip: extend(common, ALL, 30), authors: [9] }),
    ],
    ['three miners, on a branch that the others have left', () => leave([7, 8, 9], ALL.slice(4))],
    [
      'a quorum, if the branch holds the final block',
      () => ({ tip: extend(own.parent, ALL, 2), authors: ALL }),
    ],
    ['a quorum that has pruned the fork', () => ({ ...leave(ALL), floor: FORK + 1 })],
  ])('is not stranded by %s', (_, create) => {
    const branch = create();
    const node = startAmong(kind, own, [branch, branch]);

    node.run(20);
    expect(node.effects.filter(({ type }) => type === 'penalise')).toEqual([]);
    expect(node.listStrandings()).toEqual([]);
  });

  it('needs most of its peers there, stays stranded beside a new one, and recovers when they return', () => {
    const [branch, home] = [leave(ALL), { tip: own }];
    const node = startAmong(kind, own, [branch, home]);
    expect(node.run(12).cause).not.toBe('stranded');

    node.connect(branch);
    expect(node.run(10).cause).toBe('stranded');
    node.connect(branch);
    node.run(10);
    expect(node.listStrandings()).toEqual([FORK]);

    Object.assign(branch, { tip: own, authors: undefined });
    expect(node.run(8).state).toBe('in-sync');
    expect(node.listStrandings()).toEqual([FORK, null]);
  });

  it('finds a fork that lies deep in a gap of its locator, and downloads the branch only once', () => {
    const long = extend(own, ALL, 250);
    const branch = { tip: extend(ancestorAt(long, 150), ALL, 150), authors: ALL };
    const node = startAmong(kind, long, [branch]);
    expect(node.run(30).stranding).toMatchObject({ forkHeight: 150, hasHigherFinal: true });

    const countRequests = () => node.effects.filter(({ requestId }) => requestId < 0).length;
    const before = countRequests();
    node.run(6);
    expect(countRequests()).toBe(before);
  });

  it('finds a fork between its oldest header and the last one of an ordinary locator', async () => {
    const long = extend(own, ALL, 910);
    const archive = await archiveHeaders(ancestorAt(long, 896), 128);
    const branch = { tip: extend(ancestorAt(long, 300), ALL, 660), authors: ALL };

    const node = startAmong(kind, long, [branch], archive);
    expect(node.run(30).stranding).toMatchObject({ forkHeight: 300, hasHigherFinal: true });
  });

  it('follows the branch with eight peers at most, and counts the others', () => {
    const home = { tip: own };
    const node = startAmong(kind, own, [...Array(10).fill(leave([6, 7, 8, 9])), ...Array(9).fill(home)]);
    expect(node.run(40).cause).toBe('stranded');

    node.effects.length = 0;
    node.run(12);
    expect(new Set(node.effects.flatMap(({ requestId, peer }) => (requestId < 0 ? peer : []))).size).toBe(8);
  });

  it('examines the others although one peer answers with the same fork for ever', () => {
    const liar = { tip: extend(common, [9], MAX_HEADERS), authors: [9], repeats: true };
    const branch = { tip: extend(common.parent, ALL, 30), authors: ALL };

    expect(startAmong(kind, own, [liar, branch, branch]).run(12).cause).toBe('stranded');
  });

  it('does not take a higher final block from keys that it has retired', () => {
    // Four keys are replaced after the fork, so six of this node's miners are left there: too few for a quorum.
    let rekeyed = common;
    for (const member of [6, 7, 8, 9]) rekeyed = extend(rekey(rekeyed, member), ALL, 35);
    const branch = { tip: extend(common, ALL, 200), authors: ALL };

    const { stranding } = startAmong(kind, extend(rekeyed, ALL, 30), [branch]).run(12);
    expect(stranding).toMatchObject({ forkHeight: FORK, hasHigherFinal: false });
  });

  it('knows whether the other branch lacks a recovery that its operator has accepted', () => {
    const { checkpoint, tip } = recover(common);
    const judge = (fork, authors) => {
      const node = startAmong(kind, extend(tip, SURVIVORS, 40), [
        { tip: extend(fork, authors, 60), authors },
      ]);
      node.core.chain.checkpoints.accept(checkpoint.id);
      return node.run(12).stranding;
    };

    expect(judge(checkpoint, SURVIVORS)).toMatchObject({ lacksRecovery: true });
    expect(judge(tip, SURVIVORS)).toMatchObject({ lacksRecovery: false, hasHigherFinal: true });
    // The lost miners no longer count.
    expect(judge(checkpoint, [6, 7, 8, 9])).toBeUndefined();
  });

  it('bans a peer whose branch breaks a rule of headers', () => {
    const branch = {
      tip: addHeader(extend(common, ALL, 3), 0, { target: common.target - 1n }),
      authors: ALL,
    };
    const node = startAmong(kind, own, [branch]);

    node.run(12);
    expect(node.effects.find(({ type }) => type === 'penalise')).toMatchObject({
      code: 'BLOCK_TARGET',
      points: 100,
    });
    expect(node.listStrandings()).toEqual([]);
  });

  it('asks nothing more of peers that are on its chain', () => {
    const node = startAmong(kind, own, [{ tip: own }, { tip: common, authors: undefined }]);

    expect(node.run(12).state).toBe('in-sync');
    expect(node.effects.filter(({ protocol }) => protocol === 'headers')).toEqual([]);
  });
});
