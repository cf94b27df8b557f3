import { expect, it, onTestFinished, vi } from 'vitest';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { findAgreedBlock } from './agreement.ts';
import * as parts from './parts.ts';

it.each([
  [2, { height: 40, marketClockMs: 80_000 }],
  [3, null],
])('with a node that is silent %i times, the agreed block is %j', async (times, block) => {
  const { testnet, nodes } = scriptTestnet();
  nodes.n04.isSilent = true;
  const sleep = vi.spyOn(parts, 'sleep').mockImplementation(async () => {
    nodes.n04.isSilent = sleep.mock.calls.length < times;
  });
  onTestFinished(() => sleep.mockRestore());

  expect(await findAgreedBlock({ testnet, start: new AbortController() })).toEqual(block);
});
