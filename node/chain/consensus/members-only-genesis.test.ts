import { expect, test } from 'vitest';
import { createTestGenesis } from '../market/testing/helpers.ts';
import { Genesis } from '../protocol/types.ts';
import { checkGenesis, genesisRoot } from './genesis.ts';

const open = createTestGenesis({ version: 6 });
const closed = { ...open, membersOnly: true };

test('membersOnly is part of the chain identity and survives both encodings', () => {
  expect(genesisRoot(closed)).not.toEqual(genesisRoot(open));
  expect(genesisRoot({ ...open, membersOnly: false })).toEqual(genesisRoot(open));
  for (const genesis of [open, closed]) {
    expect(Genesis.deserialize(Genesis.serialize(genesis))).toEqual(genesis);
    expect(Genesis.fromJson(Genesis.toJson(genesis))).toEqual(genesis);
  }
});

test('a protocol 5 genesis cannot be members-only', () => {
  const options = { development: true };
  expect(checkGenesis(closed, options)).toBeNull();
  expect(checkGenesis({ ...createTestGenesis({}), membersOnly: true }, options)?.code).toBe(
    'GENESIS_VERSION',
  );
});
