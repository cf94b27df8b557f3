import { expect, it } from 'vitest';
import { initialSchedule } from '../../chain/consensus/miner-set.ts';
import { createTestGenesis, createTestMarket, regulatorSigner } from '../../chain/market/testing/helpers.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import { NO_METER_KEY } from '../roles/member/without-node.ts';
import { buildAttentionList } from '../rpc/attention.ts';
import { trackAttention } from './attention.ts';

const EUR = 1_000_000_000n;
const FOUNDERS = 6;
const SETTLED_STEPS = 40;
const params = { calendarStartMs: Date.parse('2027-01-10T00:00+01:00'), stepNominalMs: 900_000 };
const genesis = createTestGenesis({ members: FOUNDERS, miners: 1, params, version: 7 });
const founded = createTestMarket(genesis).state();

/** The warnings of member 0's node at 10:00. `changes` has what differs from a healthy member, by number. */
function listWarnings(
  changes: Record<number, object>,
  { sync = {}, head = { height: 0, timestampMs: 0 }, ...own }: Record<string, object> = {},
) {
  const healthy = { nextMeteredStep: SETTLED_STEPS, creditNanoEur: 0n, debitNanoEur: 0n };
  const state = Object.assign(Object.create(founded), {
    memberCount: () => Math.max(FOUNDERS, ...Object.keys(changes).map((member) => Number(member) + 1)),
    market: () => ({ nextToSettle: SETTLED_STEPS }),
    member: (member: number) => ({ ...founded.member(0), ...changes[member] }),
    account: (member: number) => ({ ...founded.account(0), ...healthy, ...changes[member] }),
  });

  const tip = () => head;
  const chain = {
    rules: { genesis },
    tip,
    bestHeader: tip,
    execution: () => ({ state }),
    miners: () => [{ member: 1 }],
    minerSchedule: () => initialSchedule(genesis.miners),
  };
  const status = () => ({ state: 'in-sync', cause: null, isBehind: false, gap: null, ...sync });
  const config = { roles: ['regulator'], member: 0, chain: {} };
  const store = { waiting: () => null };
  return trackAttention({
    core: { chain, sync: { status } },
    config,
    store,
    refusedBlocks: () => [],
    network: {},
    ...own,
  })();
}

const listRows = (...given: Parameters<typeof listWarnings>) =>
  buildAttentionList(listWarnings(...given))?.rows ?? [];
const STOPPED = { nextMeteredStep: 30 };

it('lists a member from its fourth step without a reading, with the end of its last', () => {
  expect(listWarnings({ 2: { nextMeteredStep: 37 } })).toEqual([]);
  expect(listWarnings({ 2: { nextMeteredStep: 36 } })).toMatchObject([
    {
      code: 'MEMBERS_UNMETERED',
      message: expect.stringContaining('p-0002 (no readings since 2027-01-10 09:00 Europe/Rome)'),
      members: [{ id: 'p-0002', sinceMs: Date.parse('2027-01-10T09:00+01:00') }],
    },
  ]);
});

it('lists a founder and a later member that have never reported', () => {
  expect(listRows({ 1: { nextMeteredStep: 0 }, 6: { nextMeteredStep: 20 } })).toEqual([
    { id: 'p-0001', problems: ['no reading yet, due since 2027-01-10 00:00 Europe/Rome'] },
    { id: 'p-0006', problems: ['no reading yet, due since 2027-01-10 05:00 Europe/Rome'] },
  ]);
});

it.each([
  ['has no node', 1, { ...STOPPED, meterKey: NO_METER_KEY }],
  ['only mines', 1, { ...STOPPED, connectionW: 0 }],
  ['has left', 1, { ...STOPPED, status: STATUS.left }],
  ['was just admitted', 6, { nextMeteredStep: SETTLED_STEPS + 2 }],
  ['runs this node, which has its own warning', 0, STOPPED],
])('leaves out a member that %s', (_, member, change) => {
  expect(listWarnings({ [member]: change })).toEqual([]);
});

it('gives a member one row for all its problems, and keeps the debt of one without a node as a plain warning', () => {
  const changes = {
    2: { ...STOPPED, debitNanoEur: 170n * EUR },
    3: { meterKey: NO_METER_KEY, debitNanoEur: 900n * EUR },
  };

  expect(listWarnings(changes).map(({ code }) => code)).toEqual([
    'MEMBERS_UNMETERED',
    'CREDIT_LOW',
    'CREDIT_EXHAUSTED',
  ]);
  expect(buildAttentionList(listWarnings(changes))).toMatchObject({
    title: '1 member needs attention',
    rows: [
      { id: 'p-0002', problems: [expect.any(String), expect.stringMatching(/170\.00 EUR.*200\.00 EUR/)] },
    ],
  });
});

it.each([
  ['left', 'has left'],
  ['expelled', 'was expelled'],
])('keeps a silent miner listed whose status is %s, because its seat still counts', (status, words) => {
  // Member 0 has the only seat, and none of these blocks.
  let head = null;
  for (let height = 0; height <= 20; height++) head = { height, timestampMs: 0, author: 1, parent: head };

  expect(listWarnings({ 0: { status: STATUS[status] } }, { head })).toMatchObject([
    {
      code: 'MINERS_SILENT',
      members: [{ id: 'p-0000', problem: expect.stringContaining(`${words}, but still has a miner's seat`) }],
      remedy: expect.stringContaining('wattmesh regulator miner replace p-0000 NEW'),
    },
  ]);
});

it('does not take two of three homes for most', () => {
  const left = { status: STATUS.left };

  expect(listRows({ 1: STOPPED, 2: STOPPED, 3: left, 4: left, 5: left })).toHaveLength(2);
});

it('says once that most homes are missing', () => {
  const half = { 1: STOPPED, 2: STOPPED, 3: STOPPED };
  expect(listRows(half)).toHaveLength(3);
  expect(buildAttentionList(listWarnings({ ...half, 4: STOPPED }))).toMatchObject({
    widespread: [{ message: expect.stringMatching(/^4 of 6 homes .* since 2027-01-10 07:30/) }],
    rows: [],
  });
});

it.each([
  { state: 'catching-up', isBehind: true },
  { state: 'stuck', cause: 'no-peers' },
])('says nothing while this node is $state', (sync) => {
  expect(listWarnings({ 2: { ...STOPPED, debitNanoEur: 170n * EUR } }, { sync })).toEqual([]);
});

it('is shown to a regulator that was added later, and to no other member', () => {
  const config = { roles: ['miner'], member: 0, chain: {} };
  expect(listRows({ 2: STOPPED }, { config, regulator: regulatorSigner(0) })).toHaveLength(1);
  // Every founder has a regulator key, whether the chain lists it or not.
  expect(listRows({ 2: STOPPED }, { config, regulator: regulatorSigner(9) })).toEqual([]);
});
