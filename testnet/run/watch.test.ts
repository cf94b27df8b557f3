import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { presetOf } from '../../node/inputs/community/configured.ts';
import * as observer from '../launcher/observe.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { watchUntilFinal } from './watch.ts';

const VIEW = { nodes: [], community: null };

/** Step 1 becomes final at the first wait. */
function watchLastBlocks(firstView) {
  const net = scriptTestnet();
  net.setAll({ height: 35, finalHeight: 25 });
  const observe = vi.spyOn(observer, 'observe').mockReturnValueOnce(firstView).mockResolvedValue(VIEW);
  onTestFinished(() => observe.mockRestore());

  const output = { frame: vi.fn() };
  const startOptions = { signal: new AbortController().signal };
  const watch = { ...net, steps: 2, preset: presetOf(net.testnet.manifest), startOptions, output };
  const runTo = () => nextTurn().then(() => net.setAll({ height: 41, finalHeight: 31 }));
  return { finished: watchUntilFinal(watch, { runTo, stand: async () => {} }), output };
}

it('finds the end of a run while the live view waits for a paused node, and drops that frame', async () => {
  const slow = Promise.withResolvers();
  const { finished, output } = watchLastBlocks(slow.promise);
  expect(await finished).toMatchObject({ ok: true });

  slow.resolve(VIEW);
  await nextTurn();
  expect(output.frame).toHaveBeenCalledOnce();
});

it('fails with the live view', async () => {
  await expect(watchLastBlocks(Promise.reject(new Error('planted'))).finished).rejects.toThrow('planted');
});
