import { expect, it } from 'vitest';
import { describeStall, findStall } from './quorum.ts';

const PLAIN = { delayMs: 0, jitterMs: 0, kbitPerSecond: null };
const cut = (name, peers, effect = { drop: true }) => ({ name, peers, ...PLAIN, ...effect });
const nameNodes = (count) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

/** One letter for each node's state. Every node has a seat, unless `seats` says otherwise. */
function examine(states, more = {}) {
  const names = nameNodes(states.length);
  const nodes = names.map((name, i) => ({
    name,
    member: `m-${name}`,
    peerId: states[i] === 's' ? null : name,
    state: { r: 'running', i: 'idle', p: 'paused', d: 'down', s: 'down' }[states[i]],
  }));
  const members = nodes.map(({ member }) => member);

  const facts = {
    nodes,
    seats: members,
    ownMembers: members,
    links: {},
    skewsMs: {},
    bans: [],
    isLocal: true,
  };
  return findStall({ ...facts, ...more });
}

function judge(states, more = {}) {
  const stall = examine(states, more);
  return stall && describeStall(stall).replace('finality has stopped: ', '');
}

function split(...sides) {
  const cutOthers = (side) => [cut('partition', sides.filter((other) => other !== side).flat())];
  return Object.fromEntries(sides.flatMap((side) => side.map((name) => [name, cutOthers(side)])));
}

it.each(['rrrr', 'drrr', 'prrr', 'irrr', 'dddrrrrrrrr'])('says nothing while %s has a quorum', (states) => {
  expect(judge(states)).toBeNull();
});

it.each([
  ['ddddrrrrrrr', '7 miners run, and 8 are needed; to restore it: wattmesh testnet start n1 n2 n3 n4'],
  ['pprr', '2 miners run, and 3 are needed; to restore it: wattmesh testnet resume n1 n2'],
  ['iirr', '2 miners run, and 3 are needed; to restore it: wattmesh mine start --node n1'],
  ['dirr', '2 miners run, and 3 are needed; to restore it: wattmesh testnet start n1'],
  [
    'dpr',
    '1 miner runs, and 3 are needed; to restore it: wattmesh testnet start n1, then wattmesh testnet resume n2',
  ],
])('names the numbers and the commands for %s', (states, sentence) => {
  expect(judge(states)).toBe(sentence);
});

it.each([
  ['iirr', true],
  ['iidr', true],
  ['dirr', undefined],
  ['dprr', undefined],
])('says whether the stall of %s outlasts its faults: %s', (states, outlastsFaults) => {
  expect(examine(states, { links: split(['n1', 'n3'], ['n2', 'n4']) }).outlastsFaults).toBe(outlastsFaults);
});

it('counts the largest connected group', () => {
  const healed =
    '2 miners run in the largest connected group, and 3 are needed; to restore it: wattmesh testnet heal';
  const hole = [cut('black-hole', ['*'], { blackHole: true })];

  expect(judge('rrrr', { links: split(['n1'], ['n2', 'n3', 'n4']) })).toBeNull();
  expect(judge('rrrr', { links: split(['n1', 'n2'], ['n3', 'n4']) })).toBe(healed);
  expect(judge('rrrr', { links: { n1: hole, n2: hole } })).toBe(healed);
  expect(judge('rrrr', { links: { n1: [cut('slow', ['*'], {})], n2: hole } })).toBeNull();
});

it('lets an idle miner relay, but not a dead one', () => {
  const line = { n1: [cut('topology', ['n3', 'n4'])], n4: [cut('topology', ['n2'])] };

  expect(judge('rirr', { links: line })).toBeNull();
  expect(judge('rdrr', { links: line })).toMatch(/^2 miners run in the largest/);
});

it('does not promise that nodes of unknown id reach each other across a partition', () => {
  expect(judge('srrs', { links: split(['n1', 'n2'], ['n3', 'n4']) })).toMatch(/start n1 n4, then .* heal$/);
});

it("counts the chain's seats: a guest's as running, on its side, and a removed node's as lost", () => {
  const seats = ['m-n1', 'm-n2', 'm-n3', 'other'];
  const links = split(['n1', 'n2'], ['n3']);
  links.n3.push(cut('guests', []));

  expect(judge('rrrdd', { seats: seats.slice(0, 3) })).toBeNull();
  expect(judge('drr', { seats })).toBeNull();
  expect(judge('rrr', { seats, links })).toBeNull();
  expect(judge('drr', { seats, links })).toMatch(/^2 miners run in the largest/);
  expect(judge('rr', { seats, ownMembers: seats })).toMatch(/^2 miners run, and 3 .* were removed/);
});

it('offers no command for nodes on other machines', () => {
  expect(judge('ddrr', { isLocal: false })).toMatch(/to restore it: start n1, n2$/);
});

it.each([
  ['rrrr', [0, 60, 0, 0], null],
  ['rrrr', [0, 10, 10, 0], null],
  ['rrrr', [0, 60, 60, 60], null],
  ['rrrr', [0, 8, 16, 24], null],
  ['rrrr', [0, 10.001, 10.001, 0], 'skew n2 0'],
  ['rrrr', [0, 60, -90, 0], 'skew n3 0'],
  ['rrrr', [8, 8, -8, -8], 'skew n1 0'],
  ['rrrr', [0, 20, 40, 60], 'skew n4 0, then skew n3 0'],
  ['rrdr', [60, 60, 60, 0], 'start n3'],
  ['rdrr', [0, 0, 60, 60], 'start n2, then skew n3 0'],
])('with %s and clocks ahead by %j s, the remedy is %s', (states, seconds, remedy) => {
  const skewsMs = Object.fromEntries(seconds.map((offset, i) => [`n${i + 1}`, 1000 * offset]));
  const sentence = judge(states, { skewsMs });

  expect(sentence?.replace(/.*to (restore|secure) it: |wattmesh testnet /g, '') ?? null).toBe(remedy);
});

it('says "may stop" where only clocks or slow links are in the way, and counts them as connected otherwise', () => {
  const skewsMs = { n1: 14_000, n2: 14_000 };
  const slow = (effect) => ({ n3: [cut('slow', ['*'], effect)], n4: [cut('slow', ['*'], effect)] });

  expect(judge('rrrr', { skewsMs })).toBe(
    'finality may stop: only 2 of 4 connected miners have clocks within 10 s, and 3 are needed; to secure it: wattmesh testnet skew n1 0',
  );
  expect(judge('rrdd', { skewsMs: { n1: 14_000 } })).toMatch(/^2 miners run, and 3 are needed; to restore/);

  expect(judge('rrrr', { links: slow({ delayMs: 4999 }) })).toBeNull();
  expect(judge('rrrr', { links: slow({ downloadKbitPerSecond: 52 }) })).toBeNull();
  for (const effect of [{ delayMs: 5000 }, { downloadKbitPerSecond: 51 }])
    expect(judge('rrrr', { links: slow(effect) })).toMatch(
      /may stop: only 2 of 4 .* fast enough links.* heal$/,
    );
});

const ban = (by, ...pairs) => pairs.map(([node, peer]) => ({ node: `n${node}`, peer: `n${peer}`, by }));
const TWO = '2 miners run in the largest connected group, and 3 are needed';

it.each([
  ['rrrr', ban('owner', '13', '14', '23'), null],
  [
    'rrrr',
    ban('node', '13', '14', '23', '24'),
    `${TWO} (bans keep the others apart); to restore it: wattmesh testnet heal`,
  ],
  [
    'rrrd',
    ban('owner', '31', '32', '34'),
    `${TWO} (bans keep the others apart); to restore it: wattmesh testnet start n4`,
  ],
  [
    'rrr',
    [...ban('owner', '13', '23'), ...ban('node', '13')],
    `${TWO} (bans keep the others apart); to restore it: wattmesh peers unban n3 --node n1`,
  ],
  [
    'rrd',
    ban('owner', '31', '32'),
    '2 miners run, and 3 are needed; to restore it: wattmesh testnet start n3, then wattmesh peers unban n1 --node n3',
  ],
])('counts a ban as a cut link: %s with %j', (states, bans, sentence) => {
  expect(judge(states, { bans })).toBe(sentence);
});

it("says that an owner's ban outlasts the banner's buttons, and an automatic one does not", () => {
  const outlasts = (by) => examine('rr', { bans: ban(by, '12') }).outlastsFaults;
  expect([outlasts('owner'), outlasts('node')]).toEqual([true, undefined]);
});
