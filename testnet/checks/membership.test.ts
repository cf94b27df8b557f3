/** What the checks ask of guests, and of members that left, in the recorded evidence of a sound network. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { describeFaults, findGuests } from '../../node/daemon/testnet-support/topology.ts';
import { isMemberIn } from './causes.ts';
import { auditFeeder } from './energy.ts';
import { checkFinality } from './finality.ts';
import { auditLosses } from './history.ts';
import { prepareEvidence } from './judge.ts';

const RECORDING = gunzipSync(readFileSync(new URL('testing/recording.json.gz', import.meta.url))).toString();

function record(change) {
  const seen = JSON.parse(RECORDING);
  change(seen);
  return prepareEvidence(seen);
}

it.each([
  ['p-0001', [], true],
  ['p-0005', [], false],
  ['p-0001', [{ member: 'p-0001', kind: 'left', step: 2 }], false],
  ['p-0001', [{ member: 'p-0001', kind: 'left', step: 3 }], true],
])('an expired reading of %s in step 2, after %j, is lost: %s', (member, memberChanges, isLost) => {
  const evidence = record(({ nodes, data }) => {
    nodes[2].expired.push({ id: 'aa', kind: 'reading', step: 2, parties: [member] });
    data.memberChanges = memberChanges;
  });
  expect(Boolean(auditLosses(evidence).failure)).toBe(isLost);
});

it('a home owes readings from its admission until it leaves', () => {
  const evidence = record(({ data }) => {
    data.memberChanges = [
      { member: 'p-0005', kind: 'joined', step: 1 },
      { member: 'p-0005', kind: 'left', step: 3 },
    ];
  });
  expect([0, 1, 2, 3].filter((step) => isMemberIn(evidence, 'p-0005', step))).toEqual([1, 2]);
});

it.each([
  [{ guestMiners: 1, isUnawaited: true }, 'skipped'],
  [{ guestMiners: 0, isUnawaited: true }, 'failed'],
  [{ guestMiners: 1 }, 'failed'],
])('without new finality, one own miner and a quorum of two, %j gives %s', (given, status) => {
  const nodes = [{ name: 'n01', state: { height: 9, finalHeight: 3, quorum: 2, isMining: true } }];
  expect(checkFinality({ afterHeight: 9, nodes, waitedMs: 0, ...given }).status).toBe(status);
});

it('names guests, and a partition that the connections do not show', () => {
  const nodes = ['n01', 'n02'].map((name) => ({
    name,
    peerId: name,
    state: 'up',
    peers: [{ peerId: 'mine' }],
  }));
  const cutFrom = (peer) => [{ name: 'partition', drop: true, peers: [peer] }];

  expect(findGuests(nodes)).toEqual([{ peerId: 'mine', nodes: ['n01', 'n02'] }]);
  expect(
    describeFaults(nodes, { links: { n01: cutFrom('n02'), n02: cutFrom('n01') }, skewsMs: {}, bans: [] }),
  ).toEqual(['partition in force: n01; n02']);
});

it('a feeder check that passes says where it stopped', () => {
  const evidence = record(({ data }) => {
    data.memberChanges = [{ member: 'p-0005', kind: 'joined', step: 3 }];
  });
  expect(auditFeeder(evidence)).toMatchObject({
    failure: false,
    evidence: expect.stringContaining('none from step 3, when a home joined or left'),
  });
});
