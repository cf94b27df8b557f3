import { expect, it } from 'vitest';
import { describeAdvance } from './advance-hint.ts';
import { failWith } from './testing/fake-node.ts';

const answering = (info) => ({ call: async () => info });
const manual = answering({ pacedClock: { testnet: { manualClock: true } } });

it('names the advance on a manual clock', async () => {
  expect(await describeAdvance({ client: manual, json: false, steps: 2 })).toEqual([
    expect.stringMatching(/: wattmesh testnet advance --steps 2$/),
  ]);
});

it.each([
  ['in real time', answering({})],
  ['on a clock that runs by itself', answering({ pacedClock: { testnet: {} } })],
  ['if the node has stopped since the write', { call: () => Promise.reject(failWith('NODE_UNREACHABLE')) }],
])('says nothing %s', async (_, client) => {
  expect(await describeAdvance({ client, json: false })).toEqual([]);
});
