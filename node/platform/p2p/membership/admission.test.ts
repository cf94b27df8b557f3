import { afterEach, expect, test } from 'vitest';
import { until } from '../../util/testing/until.ts';
import type { KeyStatus } from '../interface.ts';
import { testMembership } from '../testing/membership.ts';
import { bytesOf, createTestCluster } from '../testing/nodes.ts';
import { frameStream } from '../transport/frames.ts';
import { listProvenKeys, proveKeys } from './credentials.ts';
import { fetchGenesis } from './fetch-genesis.ts';

const cluster = createTestCluster();
afterEach(() => cluster.stopAll());

const both = (): Record<string, KeyStatus> => ({ a: 'current', b: 'current' });

test('a proof holds for one chain and one ordered pair of peers', () => {
  const member = testMembership('a', {});
  const pair = { from: 'A', to: 'B' };
  const proofs = proveKeys(member.signers, member.genesisRoot, pair);
  expect(listProvenKeys(member, proofs, pair)).toEqual([member.signers[0]!.publicKey]);
  for (const other of [
    { from: 'C', to: 'B' },
    { from: 'A', to: 'C' },
    { from: 'B', to: 'A' },
  ])
    expect(listProvenKeys(member, proofs, other)).toEqual([]);
  expect(listProvenKeys({ ...member, genesisRoot: bytesOf('other', 32) }, proofs, pair)).toEqual([]);
});

test('without a handshake only the applicant protocol answers', async () => {
  const a = await cluster.node({
    membership: testMembership('a', both()),
    servesRelay: true,
    agent: 'household',
  });
  const { connection } = await cluster.raw(a);
  const protocols = [
    '/wattmesh/test/echo/2',
    '/wattmesh/test/peers/2',
    '/wattmesh/test/channel/2',
    '/meshsub/1.2.0',
    '/meshsub/1.1.0',
    '/ipfs/id/1.0.0',
    '/libp2p/circuit/relay/0.2.0/hop',
    '/libp2p/circuit/relay/0.2.0/stop',
  ];
  for (const protocol of protocols) {
    const exchange = async () => {
      const frames = frameStream(await connection.newStream(protocol), 10_000);
      await frames.write(bytesOf('hi'));
      return frames.read();
    };
    await expect(exchange(), protocol).rejects.toThrow(/reset|closed/);
  }
  expect(await fetchGenesis(a.address())).toMatchObject({ bytes: bytesOf('terms'), agent: '' });
  expect(a.ups).toEqual([]);
});

test.each([
  ['a copy of the genesis', testMembership('x', both())],
  ['a longer chain but no genesis', { ...testMembership('x', both(), 9n), genesisBytes: bytesOf('guess') }],
])('a non-member with %s is refused', async (_, membership) => {
  const a = await cluster.node({ membership: testMembership('a', both()) });
  const stranger = await cluster.node({ membership, seeds: [a.address()] });
  await until('refused', () => stranger.network.isRefused!());
  expect([...a.ups, ...stranger.ups]).toEqual([]);
});
