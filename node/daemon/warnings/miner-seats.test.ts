import { expect, it } from 'vitest';
import { createTestGenesis, createTestMarket } from '../../chain/market/testing/helpers.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import { NO_METER_KEY } from '../roles/member/without-node.ts';
import { adviseOnSeats } from './miner-seats.ts';

const LEFT = { status: STATUS.left };

/** The first members mine. `changes` has what differs from an active member with a node, by number. */
function advise(miners, members, changes, silent, version = 7) {
  const founded = createTestMarket(createTestGenesis({ members: 1, miners: 1, version })).state();
  const state = Object.assign(Object.create(founded), {
    miners: () => Array.from({ length: miners }, (_, member) => ({ member })),
    memberCount: () => members,
    member: (member) => ({ status: STATUS.active, meterKey: new Uint8Array(32).fill(7), ...changes[member] }),
  });
  return adviseOnSeats(state, silent);
}

const ADMIT = ['admit REGISTRATION', 'miner replace p-0003 NEW'];

it.each([
  ['ten miners and a spare member', 10, 11, {}, ['miner replace p-0003 NEW']],
  ['ten miners and no other member', 10, 10, {}, ADMIT],
  ['ten miners and a member that was expelled', 10, 11, { 10: { status: STATUS.expelled } }, ADMIT],
  ['ten miners and a member without a node', 10, 11, { 10: { meterKey: NO_METER_KEY } }, ADMIT],
  ['eleven miners and no other member', 11, 11, {}, ['miner remove p-0003']],
  ['eleven miners and a spare member', 11, 12, {}, ['miner replace p-0003 NEW', 'miner remove p-0003']],
  ['a seat that a decree has already ended', 3, 11, {}, ['authorities']],
])('names the commands that the chain accepts with %s', (_, miners, members, changes, commands) => {
  for (const holder of [{}, LEFT]) {
    const remedy = advise(miners, members, { ...changes, 3: holder }, [3]);
    expect(remedy.match(/(?<=wattmesh regulator )[^;]+/g)).toEqual(commands);
  }
});

it('asks only members to mine again', () => {
  expect(advise(10, 11, { 3: LEFT }, [3])).not.toContain('ask');
  expect(advise(10, 11, { 3: LEFT }, [3, 4])).toMatch(/^ask .* former member.* replace OLD NEW$/);
});

it('names the upgrade on a chain whose seats cannot change', () => {
  expect(advise(10, 11, {}, [3], 5).match(/wattmesh .*/g)).toEqual(['wattmesh upgrade create']);
});
