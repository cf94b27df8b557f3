/** Plants a fault for every check in the recorded evidence of a sound network: four miners, a light node, four steps. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { createEmptyData } from '../../node/outputs/reports/chain/collect.ts';
import { describeFaults } from '../../node/outputs/reports/chain/faults.ts';
import { judgeObservation } from '../network/invariants.ts';
import { judgeRun } from '../run/checks.ts';
import { countUnjudgedWrites, listDroppedWrites } from './delivery.ts';
import { summariseFaults } from './faults.ts';
import { prepareEvidence } from './judge.ts';
import { describeReadings } from './readings.ts';
import { EDITS, LIVE_FAULTS } from './testing/live-faults.ts';

const RECORDING = gunzipSync(readFileSync(new URL('testing/recording.json.gz', import.meta.url))).toString();
const GENESIS_MS = JSON.parse(RECORDING).manifest.timeMs;

const ORDERS = 'what the agents decided to order reached a block';
const PAUSES = 'agents paused only for gaps in their readings';
const READINGS = 'every undisturbed home reported every step';
const TOTALS = "each home's total energy on the chain equals its meter's";
const FEEDER = "the feeder's meter agrees with the members' in most steps";
const LOST = 'no transaction was lost';
const WRITES = 'every acknowledged transaction is in a block, or has a confirmed reason';
const FINAL_HEIGHTS = 'no node with an intact store takes back a final block';
const BANS = 'no node banned another by itself';
const GOSSIP = 'gossip carries blocks and transactions to every full node';
const INTENTS = 'intents reach their own and the previous neighbourhood';
const LEARNING = "negotiators learn the auction's prices";

/** The chain time at this many seconds after the genesis. */
const at = (seconds) => GENESIS_MS + 1000 * seconds;
const withDetail = (status, text) => ({ status, detail: expect.stringContaining(text) });

/** Each home hears all others, and learns from every auction. */
function inventIntents() {
  const step = { listeningMs: at(0), sentMs: at(1), heard: [0, 1, 2, 3, 4], hasLearnt: true };
  return { steps: [0, 1, 2, 3].map((number) => ({ ...step, step: number })) };
}

function judge(...plants) {
  const seen = JSON.parse(RECORDING);
  // The recording's release served neither bugs nor intents.
  for (const { activity } of seen.nodes)
    Object.assign(activity, { bugs: [], refusedBlocks: [], intents: inventIntents() });
  for (const { activity } of seen.nodes) activity.history.automaticBans = [];
  for (const plant of plants) plant(seen);

  const checks = [...judgeObservation(seen.observation, seen.manifest.nodes).checks, ...judgeRun(seen)];
  const named = (status) => checks.filter((check) => check.status === status).map(({ name }) => name);
  return { seen, checks, named, get: (name) => checks.findLast((check) => check.name === name) };
}

const set = (pick, change) => (seen) => {
  for (const target of [pick(seen)].flat()) Object.assign(target, change);
};
const secondNode = ({ verification }) => verification.nodes[1];
const linesOfN02 = ({ data }) => data.settlements.filter(({ member }) => member === 'p-0001');
const observation = (seen) => seen.observation;
const accounts = (seen) => seen.observation.accounts;

const place = { nodes: ['n02'], heights: [3] };
const violations = [{ invariant: 'planted', detail: 'planted', ...place }];
const lost = [{ id: 'aa', ...place }];

const dropOrders = set(({ data }) => data, { orders: [], trades: [] });
const silenceFirst = set((seen) => linesOfN02(seen)[0], { substituted: true });
const silence = set(linesOfN02, { substituted: true });
const pause = (...pausedSteps) => set(({ nodes }) => nodes[1].activity, { pausedSteps });
const expireReading = (step, receivedMs) => (seen) =>
  seen.nodes[2].expired.push({ id: 'aa', kind: 'reading', step, parties: ['p-0001'], receivedMs });
const omit = expireReading(2);
function swap(seen) {
  for (const line of linesOfN02(seen)) [line.importWh, line.exportWh] = [line.exportWh, line.importWh];
}

const historyOf = ({ nodes }, index) => nodes[index].activity.history;

/** n02 acknowledges an order for step 2 when its window opens, 24 s after the genesis. No block holds it. */
const acknowledge =
  ({ isHeld = true, seconds = 24, slot, ...fate } = {}) =>
  (seen) => {
    const write = { id: 'bb', step: slot?.step ?? 2, acceptedMs: at(seconds) };
    const held = { kind: 'order', account: 'p-0001', sequence: 9, ...slot };
    historyOf(seen, 1).writes.push({ ...write, method: 'market_submitOrder', held: isHeld ? held : null });
    if (fate.status)
      seen.nodes[1].outbox.entries.push({ ...write, ...held, settled: true, code: null, ...fate });
  };

const fall = (isCorrupted) => (seen) =>
  historyOf(seen, 1).rollbacks.push({ atMs: at(0), fromHeight: 54, toHeight: 0, isCorrupted });

/** n02 hears nothing of these accounts. */
const deafen = (topic, accounts) => (seen) => {
  for (const period of historyOf(seen, 1).gossip)
    period[topic] = period[topic].filter((one) => !accounts.includes(one));
};

/** Step 0 is delivered from 24 s after the genesis, and each step takes 12 s. */
const disturb =
  (index, cause, { fromSeconds = 0, untilSeconds = 200, ...size } = {}) =>
  ({ nodes }) => {
    for (const each of [index].flat())
      nodes[each].activity.disturbances.push({
        cause,
        fromMs: at(fromSeconds),
        untilMs: at(untilSeconds),
        ...size,
      });
  };

/** Of a stopped node, only the journal is read. */
const stop = (index, seconds) => (seen) => {
  const [{ node, activity }] = seen.nodes.splice(index, 1);
  activity.disturbances.push({ cause: 'down', fromMs: at(seconds), untilMs: null });
  seen.absent.push({ node, activity });
  seen.stopped.push(node.name);
};

/** Gives the nodes the tips that the recording's release lacked. n02 gets the blocks of a period only at its end. */
const follow =
  (fromSeconds = 0, untilSeconds = 0) =>
  (seen) => {
    const [fromMs, untilMs] = [fromSeconds, untilSeconds].map(at);
    for (const index of seen.nodes.keys())
      historyOf(seen, index).tips = seen.data.blocks.map(({ hash, timestampMs }) => ({
        hash,
        atMs: index === 1 && timestampMs >= fromMs ? Math.max(timestampMs, untilMs) : timestampMs,
      }));
  };

/** n01 bans n02 by itself, or another peer. */
const ban = (fromSeconds, untilSeconds, peerId) => (seen) =>
  historyOf(seen, 0).automaticBans.push({
    peerId: peerId ?? secondNode(seen).peerId,
    reason: 'planted',
    fromMs: at(fromSeconds),
    untilMs: at(untilSeconds),
  });

const FULL = [0, 1, 2, 3];
const BYPASSED = { sizeMs: 0, isBypassed: true };
const UNRELATED = {
  'beside a slow miner': [disturb(2, 'links', { sizeMs: 25 })],
  'beside a light node that is down': [disturb(4, 'down')],
  'beside a light node that is cut off': [disturb(4, 'links'), disturb(FULL, 'links', BYPASSED)],
  'while all nodes follow the chain': [follow()],
  'before a split': [disturb(FULL, 'links', { fromSeconds: 900, untilSeconds: 990 })],
  'before a stop of its node': [stop(1, 900)],
};

const PLANTS = {
  'no node refused a block, except during an attack': set(({ nodes }) => nodes[1].activity, {
    refusedBlocks: [{ height: 3, hash: 'aa', author: 'p-0002', rule: 'BLOCK_STATE_ROOT', atMs: at(9) }],
  }),
  'final blocks never conflict or change': set(observation, { conflicts: violations }),
  'no node dies by itself': set(observation, { exits: violations }),
  'all nodes share one tip': set(observation, { splits: violations }),
  'no final transaction is lost': set(accounts, { finalLost: lost }),
  'no confirmed transaction is lost': set(accounts, { confirmedLost: lost }),
  'every transaction is in the chain or known to have expired': set(observation, {
    questions: [{ transaction: { ...lost[0], account: 'p-0001', wasIncluded: true }, outcome: 'silent' }],
  }),
  // Finality has risen, but only to a block from before the fault.
  'finality returns': ({ finality }) =>
    Object.assign(finality.nodes[1].state, { finalHeight: finality.afterHeight }),
  'no node met a bug': ({ nodes }) =>
    nodes[1].activity.bugs.push({ context: 'handler failed', error: 'planted', location: null }),
  'every node answers': set(secondNode, { finalHeight: null }),
  'some block is final': set(secondNode, { finalHeight: 0 }),
  'every block executed again on every full node, proofs checked on every light one': set(secondNode, {
    verified: false,
  }),
  'same final block': set(secondNode, { hash: 'aa' }),
  'same state root': set(secondNode, { stateRoot: 'aa' }),
  'energy and money balance': set(({ verification }) => verification.ledger, { residualWh: 1 }),
  'the records of all nodes and homes are complete': ({ lines }) => lines.pop(),
  [ORDERS]: dropOrders,
  [PAUSES]: pause(2),
  [READINGS]: silence,
  [TOTALS]: (seen) => linesOfN02(seen)[1].importWh++,
  [FEEDER]: set(({ data }) => data.feederChecks, { outside: true }),
  'load, sun and battery of the homes agree with their meters in most steps': swap,
  [LOST]: omit,
  [WRITES]: acknowledge({ isHeld: false }),
  [FINAL_HEIGHTS]: fall(false),
  [BANS]: ban(1, 2),
  [GOSSIP]: deafen('authors', [0, 2, 3]),
  [INTENTS]: set(({ nodes }) => nodes[1].activity.intents.steps, { heard: [] }),
  [LEARNING]: set(({ nodes }) => nodes[1].activity.intents.steps, { hasLearnt: false }),
  'the final blocks settle every step': (seen) => seen.steps++,
  'nodes and meters were up for the first step': ({ nodes }) => nodes[1].startsMs.fill(at(25)),
  'proofs hold without a node, changed ones do not': ({ audit }) => audit.detected--,
  'no more stale blocks than their delay explains': set(({ nodes }) => nodes, {
    blocksMined: 20,
    blocksStale: 15,
  }),
};

/** The feeder is compared with all homes together, and only a running node serves its home's model and its starts. */
const UNOBSERVABLE = {
  'beside a light node that is down': [FEEDER],
  'before a stop of its node': [
    'load, sun and battery of the homes agree with their meters in most steps',
    'nodes and meters were up for the first step',
  ],
};

describe('planted faults', () => {
  it('exist for every check, recorded and live, and every check passes without them', () => {
    const { checks, named } = judge();
    expect(checks.filter(({ status }) => status !== 'passed')).toEqual([]);
    expect(new Set(Object.keys(PLANTS))).toEqual(new Set(named('passed')));

    const live = LIVE_FAULTS.flatMap(({ fails }) => fails);
    expect(named('passed').filter((name) => !live.some((part) => name.includes(part)))).toEqual([]);
  });

  it.each(Object.entries(PLANTS))('fail "%s"', (name, plant) => {
    expect(judge(plant).get(name)).toMatchObject({ status: 'failed', ok: false });
  });

  it('add a failed check for a node that was stranded', () => {
    const stranding = { forkHeight: 3, finalHeight: 9, atMs: at(9) };
    const { named } = judge(set(({ nodes }) => nodes[1].activity, { stranding }));
    expect(named('failed')).toEqual(['no node was stranded']);
  });

  it.each(Object.entries(UNRELATED))('fail %s too', (when, faults) => {
    expect(judge(...faults).named('failed')).toEqual([]);

    const passed = Object.entries(PLANTS).flatMap(([name, plant]) =>
      judge(plant, ...faults).get(name).status === 'failed' ? [] : name,
    );
    expect(passed).toEqual(UNOBSERVABLE[when] ?? []);
  });

  it.each(EDITS)('still fit %s', (path, from) => {
    expect(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')).toContain(from);
  });

  it('do not hide each other', () => {
    expect(judge(swap, dropOrders).named('failed')).toEqual(expect.arrayContaining([ORDERS, TOTALS]));
    expect(judge(silence).get(FEEDER).status).toBe('skipped');
  });

  it('include a market so dead that the chain closes its steps as empty', () => {
    const close = set(({ data }) => data, { settlements: [], emptyRanges: [{ firstStep: 0, endStep: 9 }] });
    expect(judge(dropOrders, close).named('failed')).toEqual([ORDERS, READINGS]);
  });

  it('include a feeder that never reports, and an agent that throws', () => {
    expect(judge(set(({ data }) => data, { feederChecks: [] })).named('failed')).toEqual([FEEDER]);

    const refused = [{ kind: 'order', step: 1, code: 'AGENT_FAILED' }];
    expect(judge(set(({ nodes }) => nodes[1].activity, { refused })).named('failed')).toEqual([ORDERS]);
  });
});

describe('a loss', () => {
  it.each([
    [disturb(1, 'down'), 'n02 was down'],
    [(seen) => disturb(1, 'stalled')(Object.assign(seen, { interrupted: ['n02'] })), 'n02 was paused'],
    [disturb(FULL, 'links'), 'links were cut'],
    [stop(1, 10), 'n02 was stopped'],
  ])('is stated with its observed cause, and fails nothing: %#', (cause, text) => {
    const { named, get } = judge(silence, omit, cause);
    expect(named('failed')).toEqual([]);
    for (const name of [READINGS, LOST]) expect(get(name).detail).toContain(text);
  });

  // Step 3 is delivered from 60 s.
  it.each([
    ['a restart', 'down', { endedMs: at(45) }, 49, [READINGS]],
    ['a restart', 'down', { endedMs: at(45) }, 51, []],
    ['a later restart', 'down', { endedMs: at(50) }, 49, []],
    ['a partition', 'links', { endedMs: at(45), isClosed: true }, 49, [READINGS]],
    ['a black hole', 'links', { endedMs: at(45) }, 49, []],
  ])('after %s is judged by the time of one tip (%#)', (_, cause, fault, seconds, failed) => {
    const unite = set((seen) => seen, { oneTipMs: at(seconds) });
    expect(judge(silence, disturb(1, cause, fault), unite).named('failed')).toEqual(failed);
  });

  it("is not excused by another node's restart, nor after the recovery", () => {
    expect(judge(silence, disturb(2, 'down')).named('failed')).toEqual([READINGS]);
    expect(judge(silence, disturb(1, 'down', { untilSeconds: 59 })).get(READINGS).detail).toMatch(
      /cause: n02 in step 3$/,
    );
  });

  it.each([
    ['a small delay of its node', disturb(1, 'links', { sizeMs: 25 }), 'failed'],
    [
      'a meter that was late for less than a step',
      disturb(1, 'meter', { fromSeconds: 40, untilSeconds: 48 }),
      'failed',
    ],
    ['a topology that connects everybody', disturb(FULL, 'links', BYPASSED), 'failed'],
    ['a large delay of a miner', disturb(2, 'links', { sizeMs: 4000 }), 'inconclusive'],
    ['a machine that lags', disturb(1, 'stalled'), 'inconclusive'],
  ])('of every reading does not pass because of %s', (_, cause, status) => {
    expect(judge(silence, cause).get(READINGS).status).toBe(status);
  });

  // Step 0 ends at 36 s. The last blocks of its window are mined at 46.5, 48.6, 49.0 and 50.7 s.
  it.each([
    [35, 46.9, 'passed', 46.9],
    [35, 46.5, 'failed', 46.5],
    [37, 48, 'failed', 36],
  ])('with a meter that was silent from %d to %d s has %s', (fromSeconds, untilSeconds, status, sent) => {
    const plants = [silenceFirst, disturb(1, 'meter', { fromSeconds, untilSeconds })];
    expect(judge(...plants).get(READINGS).status).toBe(status);
    expect(judge(...plants, expireReading(0, at(sent))).get(LOST).status).toBe(status);
  });

  it('before a stop is not excused by it', () => {
    const closing = JSON.parse(RECORDING).data.blocks.find(({ marketClockMs }) => marketClockMs >= at(48));
    const seconds = (closing.timestampMs - GENESIS_MS) / 1000;

    expect(judge(silenceFirst, stop(1, seconds + 0.5)).get(READINGS).status).toBe('failed');
    expect(judge(silenceFirst, stop(1, seconds - 0.5)).get(READINGS).status).toBe('passed');
  });

  it('of a light home is excused by a killed full node only until it has found another', () => {
    const silenceLight = set(({ data }) => data.settlements.filter(({ member }) => member === 'p-0004'), {
      substituted: true,
    });
    expect(judge(silenceLight, stop(2, 0)).get(READINGS)).toMatchObject(
      withDetail('failed', 'n05 in step 3'),
    );
    expect(judge(silenceLight, follow(), stop(2, 0)).get(READINGS).status).toBe('failed');
  });

  it('is excused by a gap between blocks, and otherwise gets no invented cause', () => {
    const gap = ({ data }) => data.blocks.splice(1, data.blocks.length - 2);
    expect(judge(silence, gap).get(READINGS)).toMatchObject(withDetail('passed', 'too few blocks'));
    expect(describeReadings(prepareEvidence(judge(silence).seen))).toBe(
      'Readings: 20 in 4 steps, 4 estimated: 4 (cause unknown)',
    );
  });

  it.each([
    ['ORDER_CREDIT', 'passed'],
    ['TX_SIGNATURE', 'failed'],
  ])('of an order that was refused with %s has %s', (code, status) => {
    const refuse = ({ nodes: [{ activity }] }) => {
      activity.decided.push({ kind: 'order', step: 2, energyWh: 77_777 });
      activity.refused.push({ kind: 'order', step: 2, code });
    };
    expect(judge(refuse).get(ORDERS)).toMatchObject({ status, detail: expect.stringContaining(code) });
  });
});

// The window of step 2 holds blocks 26 to 38, mined at 31.6, 31.8, 34.6, 38.2, 40.6, 41.5, 43.8, 45.1 ... 50.7 s.
describe('an acknowledged write that is in no block', () => {
  const expired = acknowledge({ status: 'expired' });
  const cancel = acknowledge({ status: 'expired', slot: { kind: 'cancel' } });
  const payment = acknowledge({ status: 'waiting', slot: { kind: 'post', account: 'regulator', step: 96 } });

  const refuse = (code, id) => (seen) =>
    seen.nodes[2].activity.refused.push({ id, kind: 'order', step: 2, code, parties: ['p-0001'] });
  const mine = ({ inclusions }) => inclusions.mined.push('bb');
  const fill = set(({ inclusions }) => inclusions, { full: [26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36] });
  const take = (slot, height) => set(({ inclusions }) => inclusions.slots, { [slot]: height });
  const receive = set((seen) => seen, { received: [{ id: 'bb', node: 'n02', acceptedMs: 1 }] });
  const cut = (untilSeconds) => [expired, follow(20, untilSeconds), disturb(1, 'links', { isClosed: true })];
  const mute = (seconds) => [expired, follow(), disturb(1, 'links', { endedMs: at(seconds) })];
  const late = acknowledge({ status: 'expired', seconds: 46 });
  const restart = (seconds) => [late, follow(), disturb(2, 'down', { endedMs: at(seconds) })];

  it.each([
    ['was never stored', [acknowledge({ isHeld: false }), disturb(1, 'links')], 'never stored'],
    ['is known only to the kit', [receive], 'never stored'],
    ['left the outbox, although in a restart', [acknowledge(), disturb(1, 'down')], 'lost it'],
    [
      'expired',
      [expired],
      "n02 had enough time to deliver p-0001's order bb (step 2, window from block 26 to 38)",
    ],
    ['was sent just in time', [late], 'recorded nothing'],
    ['was sent after a fault, while finality was still out', restart(35), 'had enough time'],
    ['had time on a slow link', [expired, disturb(1, 'links', { sizeMs: 500 })], 'had enough time'],
    ['expired before its node was stopped', [expired, stop(1, 900)], 'had enough time'],
    ['had time after a cut', cut(38), 'had enough time'],
    ['had time after a black hole', mute(25), 'had enough time'],
    ["had time beside a miner's restart", [expired, follow(), disturb(2, 'down')], 'had enough time'],
    [
      'is invalid only by its own word',
      [acknowledge({ status: 'invalid', code: 'ORDER_CREDIT' })],
      'nothing',
    ],
    ['was refused for a defect', [expired, refuse('TX_SIGNATURE', 'bb')], 'recorded TX_SIGNATURE on n03'],
    ['resembles a refused one', [expired, refuse('ORDER_CREDIT', 'cc')], 'recorded nothing'],
    [
      'overtook its order',
      [cancel, refuse('ORDER_NOT_OPEN', 'bb'), take('order 2 p-0001 9', 28)],
      'cancel bb',
    ],
    ['is a payment whose turn has come', [payment, take('decree 8', 30)], "regulator's post bb"],
    ['is reported as final', [acknowledge({ status: 'final' }), disturb(1, 'links')], 'reports as final'],
    ['waits for ever', [acknowledge({ status: 'waiting' }), disturb(1, 'links')], 'still reports as waiting'],
    ['is in a block after all, but reported as expired', [expired, mine], 'reports as expired'],
  ])('fails if it %s', (_, plants, text) => {
    expect(judge(...plants).get(WRITES)).toMatchObject(withDetail('failed', text));
  });

  it.each([
    ['links were cut', cut(46)],
    ['links were cut', mute(35)],
    ['n03 was down', restart(37)],
    ['links were cut', [expired, disturb(1, 'links')]],
    ['blocks reached n02 late', [expired, follow(20, 60)]],
    ['n02 was stopped', [expired, stop(1, 25)]],
    ['ORDER_CREDIT', [expired, refuse('ORDER_CREDIT', 'bb')]],
    ['ORDER_CREDIT', [expired, refuse('ORDER_CREDIT', undefined)]],
    ['ORDER_BOTH_SIDES', [omit, refuse('ORDER_BOTH_SIDES', 'aa')]],
    ['took its slot', [expired, take('order 2 p-0001 9', 30)]],
    ['too few blocks', [acknowledge({ status: 'expired', seconds: 47 })]],
    ['too few blocks', [expired, fill]],
    ['too few blocks', [cancel, take('order 2 p-0001 9', 37)]],
    ['that it follows', [payment]],
  ])('passes with "%s" (%#)', (text, plants) => {
    const { get } = judge(...plants);
    expect([get(WRITES).status, get(LOST).status]).toEqual(['passed', 'passed']);
    expect(get(LOST).detail).toContain(text);
  });

  it.each([
    [/^no fair chance: .*links were cut/, cut(46)],
    [/^no fair chance: n02 was stopped/, [expired, stop(1, 25)]],
    [
      /^its block was orphaned \(height 21, 00ab\); no fair chance: .*links were cut/,
      [acknowledge({ status: 'expired', orphanedBlock: { height: 21, hash: '00ab' } }), ...cut(46).slice(1)],
    ],
    [/^refused: ORDER_CREDIT$/, [expired, refuse('ORDER_CREDIT', 'bb')]],
    [/^displaced: .*took its slot/, [expired, take('order 2 p-0001 9', 30)]],
    [/^lost, although it had a fair chance$/, [expired]],
    [/^lost: it is not in the outbox of n02$/, [receive]],
  ])('is named as dropped with %s', (reason, plants) => {
    const dropped = listDroppedWrites(prepareEvidence(judge(...plants).seen));
    expect(dropped).toEqual([{ id: 'bb', node: 'n02', reason: expect.stringMatching(reason) }]);
  });

  it.each([
    ['a block holds it after all', [expired, receive, mine]],
    ['it is still open', [payment]],
    ['an agent sent it', [expired, (seen) => historyOf(seen, 1).writes.pop()]],
  ])('is not named as dropped if %s', (_, plants) => {
    expect(listDroppedWrites(prepareEvidence(judge(...plants).seen))).toEqual([]);
  });

  it('is named in the report, with its reason', () => {
    const { detail } = judge(expired, refuse('ORDER_CREDIT', 'bb')).get(WRITES);
    expect(detail).toContain('are in no block: bb on n02 (refused: ORDER_CREDIT)');
  });

  it.each([
    [undefined, 'passed'],
    [50, 'failed'],
  ])('is judged above the final block, if it is a payment and the nodes agreed on %s', (height, status) => {
    const delayFinality = set(({ verification }) => verification, { height: 30 });
    const agree = set((seen) => seen, { height });
    expect(judge(payment, take('decree 8', 30), delayFinality, agree).get(WRITES).status).toBe(status);
  });

  it.each([
    [46, 'failed'],
    [47, 'passed'],
  ])('is judged alike if an agent sent it at %d s', (seconds, status) => {
    const decide = (seen) => {
      seen.nodes[1].activity.decided.push({ kind: 'order', step: 2, energyWh: 7777 });
      historyOf(seen, 1).writes = [];
    };
    const { get } = judge(acknowledge({ status: 'expired', seconds }), decide);
    expect([ORDERS, WRITES, LOST].map((name) => get(name).status)).toEqual([status, status, status]);
  });
});

// Block 39 closes the orders of step 2 and the readings of step 0. Block 25 is final.
describe("a test's last write, whose step has not settled,", () => {
  const take = (slot) => set(({ inclusions }) => inclusions.slots, { [slot]: 24 });
  const expire = (slot, seconds) => acknowledge({ status: 'expired', slot, seconds });
  const decree = (status, seconds) =>
    acknowledge({ status, seconds, slot: { kind: 'policy', account: 'regulator', step: 26, sequence: 0 } });

  /** The leader's chain was read up to block 45, and all nodes hold `height`. */
  const end = (height, change) => (seen) => {
    Object.assign(seen, { height, steps: 0, ...change });
    seen.verification.height = 25;
    seen.data.blocks.length = 45;

    // The recording's own last transactions would be open too.
    for (const { outbox } of seen.nodes)
      outbox.entries = outbox.entries.filter(({ id }) => id === 'bb' || seen.inclusions.mined.includes(id));
  };
  const countUnjudged = ({ seen }) => countUnjudgedWrites(prepareEvidence(seen));

  const LOSSES = {
    order: [expire({})],
    'negotiated trade': [expire({ kind: 'contract' })],
    cancel: [expire({ kind: 'cancel' }), take('order 2 p-0001 9')],
    reading: [expire({ kind: 'reading', step: 0 }, 36)],
  };

  it.each(Object.entries(LOSSES))('fails as a lost %s once all nodes hold the closing block', (_, plants) => {
    const verdict = judge(...plants, end(39));
    expect(verdict.named('failed')).toEqual(expect.arrayContaining([LOST, WRITES]));
    expect(countUnjudged(verdict)).toBe(0);
  });

  it.each(Object.entries(LOSSES))(
    'convicts nobody of a lost %s while that block is contested',
    (_, plants) => {
      const verdict = judge(...plants, end(38));
      expect([verdict.get(LOST).ok, verdict.get(WRITES).ok]).toEqual([true, true]);
      expect(verdict.get(WRITES).detail).toContain('1 still pending (awaiting finality), 0 lost');
      expect(countUnjudged(verdict)).toBe(1);
    },
  );

  // Blocks 26 to 28 are mined at 31.6, 31.8 and 34.6 s.
  it.each([
    ['waiting', 28, withDetail('failed', "regulator's policy bb (in no block up to 45)"), 0],
    ['waiting', 27, withDetail('passed', '1 still pending (not yet due)'), 1],
    ['included', 39, withDetail('passed', '1 still pending (awaiting finality)'), 1],
  ])('is a policy decree that is %s at block %i', (status, height, expected, unjudged) => {
    const verdict = judge(decree(status, 30), end(height));
    expect([verdict.get(WRITES), countUnjudged(verdict)]).toMatchObject([expected, unjudged]);
  });

  it('is not judged by blocks that came after the records were read', () => {
    const readEarly = (seen) => historyOf(seen, 2).tips.splice(38);
    expect(judge(...LOSSES.order, follow(), end(39)).get(LOST).status).toBe('failed');
    expect(countUnjudged(judge(...LOSSES.order, follow(), readEarly, end(39)))).toBe(1);
  });

  it('is not judged as a decree whose predecessor is in no block yet', () => {
    const slot = { kind: 'post', account: 'regulator', step: 96 };
    expect(countUnjudged(judge(acknowledge({ status: 'waiting', slot }), end(39)))).toBe(1);
  });

  it.each([
    [[], 38, 1],
    [[], 39, 0],
    [[take('reveal 2 p-0001 9')], 38, 0],
  ])(
    'is judged as a sealed order only with its reveal, or the end of that window (%#)',
    (plants, height, count) => {
      const commit = acknowledge({ status: 'final', slot: { kind: 'sealedOrder' } });
      const mine = ({ inclusions }) => inclusions.mined.push('bb');
      expect(countUnjudged(judge(commit, mine, ...plants, end(height)))).toBe(count);
    },
  );

  it('is not held against a member that leaves with that step', () => {
    const laterMemberChanges = [{ member: 'p-0001', kind: 'left', step: 2 }];
    const { get } = judge(
      ...LOSSES.order,
      set(({ data }) => data, { laterMemberChanges }),
      end(39),
    );
    expect(get(LOST)).toMatchObject(withDetail('passed', 'its member had left'));
  });

  it('is left out of a report of fewer steps', () => {
    const { get } = judge(...LOSSES.order, end(39, { isPartial: true }));
    expect(get(LOST).ok).toBe(true);
    expect(get(WRITES).detail).toContain('1 still pending (for later steps)');
  });
});

it.each([
  [[disturb(1, 'stalled', { sizeMs: 4000 }), disturb(1, 'meter', { untilSeconds: 8 })], []],
  [[disturb(1, 'down', { fromSeconds: 90 }), set((seen) => seen, { isPartial: true })], []],
  [
    [disturb(1, 'meter'), set((seen) => historyOf(seen, 2), { miningStopsMs: [at(30)] })],
    ['Faults during this run: n03 was not mining; n02 was without meter readings.'],
  ],
  [
    [silence, disturb([1, 0], 'down'), disturb(0, 'meter'), disturb(FULL, 'links'), disturb(2, 'clock')],
    [
      'Faults during this run: n01, n02 were down; links were cut; n03 was on a skewed clock.',
      '4 of 20 readings were estimated: 4 (n02 was down).',
    ],
  ],
])('names the faults of a run, and its estimated readings (%#)', (plants, sentences) => {
  const { seen } = judge(...plants);
  expect(describeFaults(summariseFaults(prepareEvidence(seen), seen.finality))).toEqual(sentences);
});

it('lets only a corrupted node lose final blocks', () => {
  expect(judge(fall(true)).get(FINAL_HEIGHTS).status).toBe('passed');
  expect(judge(fall(false), disturb(1, 'down')).get(FINAL_HEIGHTS).detail).toBe(
    'n02 fell from final block 54 to 0',
  );
});

it.each([
  ['in a line', disturb(FULL, 'links', BYPASSED), 'failed'],
  ['while it is cut off', disturb(1, 'links'), 'passed'],
])('judges a node that hears no transaction %s', (_, cause, status) => {
  // The recorded periods may begin after the first reading, so they are made one from the genesis on.
  const hearNone = (seen) => {
    historyOf(seen, 1).gossip = [{ fromMs: 0, untilMs: Infinity, authors: FULL, senders: [4] }];
  };
  expect(judge(hearNone, cause).get(GOSSIP).status).toBe(status);
});

it.each([
  ['during an attack on another node', 'passed', 0],
  ['long before an attack', 'failed', 900],
])('a node that hears no block %s has %s', (_, status, seconds) => {
  const attacks = [{ fromMs: at(seconds), untilMs: at(seconds + 200) }];
  const attack = set((seen) => historyOf(seen, 2), { attacks });
  expect(judge(PLANTS[GOSSIP], attack).get(GOSSIP).status).toBe(status);
});

it('a stopped full node that cuts nobody off excuses nobody else', () => {
  const deadLeaf = [disturb(FULL, 'links', BYPASSED), stop(2, 0)];
  expect(judge(silence, ...deadLeaf).get(READINGS).status).toBe('failed');
  expect(judge(deafen('authors', [0, 3]), ...deadLeaf).get(GOSSIP).status).toBe('failed');

  expect(judge(silence, disturb(1, 'links'), ...deadLeaf).get(READINGS).status).toBe('passed');
});

it('a slow link does not hide one home whose orders or writes all fail, unless it has ended', () => {
  const slow = (untilMs) => disturb(1, 'links', { sizeMs: 3000, untilMs });
  const fail = (seen) => {
    seen.nodes[1].activity.decided = [1, 2, 3].map((step) => ({ kind: 'order', step, energyWh: 77_777 }));
    acknowledge({ status: 'expired' })(seen);
    const { entries } = seen.nodes[1].outbox;
    seen.nodes[1].outbox.entries = [entries.at(-1), { ...entries.at(-1), id: 'cc' }];
  };

  for (const name of [ORDERS, WRITES]) {
    expect(judge(slow(null)).get(name).status).toBe('passed');
    expect(judge(fail, slow(Number.MAX_SAFE_INTEGER)).get(name).status).toBe('passed');
    expect(judge(fail, slow(null)).get(name)).toMatchObject(withDetail('inconclusive', 'of n02'));
  }
});

it('leaves out the steps before the whole network was started again, but not before a restart of one node', () => {
  const silenceEarly = set((seen) => linesOfN02(seen).slice(0, 2), { substituted: true });
  const restart = (indexes) => (seen) => {
    seen.sinceMs = at(50);
    for (const index of indexes) seen.nodes[index].startsMs.push(seen.sinceMs);
  };

  expect(judge(silenceEarly, restart([...FULL, 4])).get(READINGS).status).toBe('passed');
  expect(judge(silenceEarly, restart([1])).get(READINGS).status).toBe('failed');

  const expire = expireReading(0);
  expect(judge(expire, restart([...FULL, 4])).get(LOST).status).toBe('passed');
  expect(judge(expire).get(LOST).status).toBe('failed');
});

it('skips the checks of the chain only if every full node has pruned it', () => {
  const prune = (indexes) => (seen) => {
    for (const index of indexes) seen.verification.nodes[index].fromHeight = 20;
    seen.data = createEmptyData();
    seen.audit = null;
  };

  const { checks, get } = judge(prune(FULL));
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(get(WRITES)).toMatchObject({ status: 'skipped', detail: expect.stringContaining('pruned') });
  expect(judge(prune([0, 1, 2])).get(WRITES).status).toBe('inconclusive');
});

describe('a pause', () => {
  /** Repeats n02's last line in step 4. */
  function addStep(seen) {
    seen.data.settlements.push({ ...linesOfN02(seen).at(-1), step: 4 });
    seen.steps++;
  }

  it('fails without a gap, even in the first step or after a restart', () => {
    const failed = withDetail('failed', 'n02 paused in step 0 without a gap');
    expect(judge(pause(0)).get(PAUSES)).toMatchObject({ ...failed, nodes: ['n02'] });
    expect(judge(pause(0), disturb(1, 'down')).get(PAUSES)).toMatchObject(failed);
  });

  it('may last for three exact steps after a gap, and no longer', () => {
    expect(judge(silenceFirst, addStep, pause(1, 2, 3)).get(PAUSES).status).toBe('passed');
    expect(judge(silenceFirst, addStep, pause(1, 2, 3, 4)).get(PAUSES)).toMatchObject(
      withDetail('failed', 'n02 was still paused in step 4'),
    );
  });

  it.each([
    [1, 18, 'passed'],
    [1, 12, 'failed'],
    [2, 18, 'failed'],
  ])('beside meter %i, which was %i s late for exact steps, has %s', (index, seconds, status) => {
    const late = disturb(index, 'meter', { fromSeconds: 30, untilSeconds: 30 + seconds });
    expect(judge(pause(2), late).get(PAUSES).status).toBe(status);
  });

  it.each([
    ['the chain shows no energy', {}, 'passed'],
    ['the chain shows a tenth of the energy', { importWh: 120, countedWh: 120 }, 'passed'],
    ['the chain shows more than the node says', { importWh: 1 }, 'failed'],
    ['the node itself counted half', { countedWh: 600 }, 'failed'],
    ['the node found it in another step', { step: 1 }, 'failed'],
    ['the home is simulated', { hasDevice: false }, 'failed'],
  ])('for a register that misses energy is judged when %s', (_, given, status) => {
    const { importWh = 0, hasDevice = true, ...claim } = given;
    const shortfalls = [{ step: 3, register: 'importWh', countedWh: 0, shownWh: 1200, ...claim }];
    const claimed = set(({ nodes }) => nodes[1].activity, { shortfalls, hasDevice });

    expect(judge(pause(3), claimed, set(linesOfN02, { importWh })).get(PAUSES).status).toBe(status);
  });
});

describe('evidence that could not be read', () => {
  it.each([
    [set(observation, { accounts: null }), 'no final transaction is lost'],
    [set(secondNode, { isRead: false, verified: false, hash: null }), 'same final block'],
    [set(({ finality }) => finality.nodes[1], { state: null }), 'finality returns'],
    [({ problems }) => problems.push('n02: no response'), READINGS],
    [({ problems }) => problems.push('n02: no response'), WRITES],
    [set(({ data }) => data, { complete: false, blocks: [], settlements: [] }), LOST],
  ])('is inconclusive, not a failure: %#', (plant, name) => {
    const { named, get } = judge(plant);
    expect(named('failed')).toEqual([]);
    expect(get(name)).toMatchObject({ status: 'inconclusive', ok: false });
  });
});

it('does not pass "no final transaction is lost" if none was final before the fault', () => {
  expect(judge(set(observation, { finalBeforeFault: 0 })).named('skipped')).toEqual([
    'no final transaction is lost',
  ]);
});

describe('what an agent withheld', () => {
  const withhold =
    (code) =>
    ({ nodes, data }) => {
      nodes[1].activity.decided = [];
      nodes[1].activity.refused = [0, 1, 2, 3].map((step) => ({ kind: 'withheld', step, code }));
      data.orders = data.orders.filter(({ account }) => account !== 'p-0001');
      data.trades = [];
      for (const { activity } of nodes)
        activity.decided = activity.decided.filter(({ kind }) => kind === 'order');
    };
  const idle = set(({ nodes }) => nodes.map(({ activity }) => activity), { decided: [] });
  const orderByHand = ({ data }) => data.orders.push({ ...data.orders[0], account: 'p-0001' });
  const loseContract = ({ nodes }) =>
    nodes[1].activity.decided.push({ kind: 'contract', step: 2, energyWh: 7 });

  it.each([
    ['for its owner', 'passed', [withhold('ORDER_BOTH_SIDES'), orderByHand]],
    ['for lack of credit', 'passed', [withhold('ORDER_CREDIT')]],
    ['for a trade that does not exist', 'failed', [withhold('ORDER_BOTH_SIDES')]],
    ['in a market without any trade', 'failed', [withhold('ORDER_CREDIT'), idle, dropOrders]],
    ['beside a lost contract', 'failed', [withhold('ORDER_CREDIT'), loseContract]],
  ])('%s has %s', (_, status, plants) => {
    expect(judge(...plants).get(ORDERS).status).toBe(status);
  });
});

describe('an automatic ban', () => {
  it('fails no check if it is of a guest, or ended before the watch began', () => {
    const watchFrom = (seconds) => set((seen) => seen, { sinceMs: at(seconds) });

    expect(judge(ban(1, 2, 'guest')).get(BANS).status).toBe('passed');
    expect(judge(ban(1, 2), watchFrom(3)).get(BANS).status).toBe('passed');
    expect(judge(ban(1, 2), watchFrom(2)).get(BANS)).toMatchObject({
      status: 'failed',
      detail: 'n01 banned n02 (planted)',
    });
  });

  it('is no excuse for the blocks that it held up', () => {
    const late = [omit, follow(0, 200)];

    expect(judge(...late).get(LOST).status).not.toBe('failed');
    expect(judge(...late, ban(0, 200)).get(LOST).status).toBe('failed');
  });
});
