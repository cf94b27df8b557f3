/** Plants a fault for every check in the recorded evidence of a sound network: four miners, a light node, four steps. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { judgeObservation } from '../network/invariants.ts';
import { judgeRun } from '../run/checks.ts';
import { prepareEvidence } from './judge.ts';
import { describeReadings } from './readings.ts';
import { EDITS, LIVE_FAULTS } from './testing/live-faults.ts';

const RECORDING = gunzipSync(readFileSync(new URL('testing/recording.json.gz', import.meta.url))).toString();

const ORDERS = 'what the agents decided to order reached a block';
const READINGS = 'every undisturbed home reported every step';
const TOTALS = "each home's total energy on the chain equals its meter's";
const FEEDER = "the feeder's meter agrees with the members' in most steps";
const LOST = 'no transaction was lost';

function judge(...plants) {
  const seen = JSON.parse(RECORDING);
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
const silence = set(linesOfN02, { substituted: true });
const omit = ({ missing }) => missing.push({ id: 'aa', kind: 'reading', step: 2, parties: ['p-0001'] });
function swap(seen) {
  for (const line of linesOfN02(seen)) [line.importWh, line.exportWh] = [line.exportWh, line.importWh];
}

const PLANTS = {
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
  [READINGS]: silence,
  [TOTALS]: (seen) => linesOfN02(seen)[1].importWh++,
  [FEEDER]: set(({ data }) => data.feederChecks, { outside: true }),
  'load, sun and battery of the homes agree with their meters in most steps': swap,
  [LOST]: omit,
  'the final blocks settle every step': (seen) => seen.steps++,
  'nodes and meters were up for the first step': ({ nodes, manifest }) =>
    nodes[1].startsMs.fill(manifest.timeMs + 25_000),
  'proofs hold without a node, changed ones do not': ({ audit }) => audit.detected--,
  'no more stale blocks than their delay explains': set(({ nodes }) => nodes, {
    blocksMined: 20,
    blocksStale: 15,
  }),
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
  /** Step 0 is delivered from 24 s after the genesis, and each step takes 12 s. */
  const disturb =
    (index, cause, untilSeconds = 200) =>
    ({ nodes, manifest: { timeMs } }) =>
      nodes[index].activity.disturbances.push({
        cause,
        fromMs: timeMs,
        untilMs: timeMs + 1000 * untilSeconds,
      });

  it.each([
    [disturb(1, 'down'), 'n02 was down'],
    [disturb(1, 'stalled'), 'the machine lagged'],
    [disturb(2, 'links'), 'links were cut'],
    [({ stopped }) => stopped.push('n02'), 'n02 was stopped'],
  ])('is stated with its observed cause, and fails nothing: %#', (cause, text) => {
    const { named, get } = judge(silence, omit, cause);
    expect(named('failed')).toEqual([]);
    for (const name of [READINGS, LOST]) expect(get(name).detail).toContain(text);
  });

  it("is not excused by another node's restart, nor after the recovery", () => {
    expect(judge(silence, disturb(2, 'down')).named('failed')).toEqual([READINGS]);
    expect(judge(silence, disturb(1, 'down', 59)).get(READINGS).detail).toMatch(/cause: n02 in step 3$/);
  });

  it("is excused by a miner's restart if it was sent", () => {
    expect(judge(omit, disturb(2, 'down')).get(LOST)).toMatchObject({
      ok: true,
      detail: expect.stringContaining('n03 was down'),
    });
  });

  it('is excused by a gap between blocks, and otherwise gets no invented cause', () => {
    const gap = ({ data }) => data.blocks.splice(1, data.blocks.length - 2);
    expect(judge(silence, gap).get(READINGS)).toMatchObject({
      ok: true,
      detail: expect.stringContaining('by chance'),
    });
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

describe('evidence that could not be read', () => {
  it.each([
    [set(observation, { accounts: null }), 'no final transaction is lost'],
    [set(secondNode, { isRead: false, verified: false, hash: null }), 'same final block'],
    [set(({ finality }) => finality.nodes[1], { state: null }), 'finality returns'],
    [({ problems }) => problems.push('n02: no response'), READINGS],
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
