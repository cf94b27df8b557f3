import { expect, it, onTestFinished, vi } from 'vitest';
import * as waiting from '../setup/wait.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { findAgreedBlock } from './agreement.ts';

it.each([
  [2, { height: 40, marketClockMs: 80_000 }],
  [3, null],
])('with a node that is silent %i times, the agreed block is %j', async (times, block) => {
  const { testnet, nodes } = scriptTestnet();
  nodes.n04.isSilent = true;
  const pause = vi.fn(async () => {
    nodes.n04.isSilent = pause.mock.calls.length < times;
  });
  const { waitUntil } = waiting;
  const spy = vi
    .spyOn(waiting, 'waitUntil')
    .mockImplementation((ask, wait) => waitUntil(ask, { ...wait, pause }));
  onTestFinished(() => spy.mockRestore());

  expect(await findAgreedBlock({ testnet, start: new AbortController() })).toEqual(block);
});
