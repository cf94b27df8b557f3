/** Homes that live in the real thread. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleWorker } from '../../services/member/testing/worker.ts';
import { studyCommunity } from './community.ts';
import { createExogenousThread, type ExogenousThread } from './exogenous-thread.ts';

const CHOICE = { preset: 'demo', config: null, seed: '5', steps: 700 };

let bundle: Awaited<ReturnType<typeof bundleWorker>>;
let thread: ExogenousThread;
beforeAll(async () => {
  bundle = await bundleWorker('../../studies/market/exogenous-worker.ts');
  thread = createExogenousThread(bundle.workerUrl);
});
afterAll(() => {
  thread?.close();
  bundle?.remove();
});

describe('exogenous series in a worker thread', () => {
  it('is the same as in this one, to a step that was waited for and to the end', async () => {
    const whole = studyCommunity(CHOICE);
    const growing = studyCommunity(CHOICE, thread.draw);
    expect(growing.genesis).toEqual(whole.genesis);
    await thread.reached(100);
    const first = ({ exogenous }: typeof whole) => [
      exogenous.past,
      exogenous.loadWh.slice(0, 100),
      exogenous.pvWh.slice(0, 100),
    ];
    expect(first(growing)).toEqual(first(whole));
    await thread.reached(CHOICE.steps + 72);
    expect(growing.exogenous).toEqual(whole.exogenous);
  });

  it('says what stopped it', async () => {
    const broken = createExogenousThread(new URL('missing.mjs', bundle.workerUrl));
    studyCommunity(CHOICE, broken.draw);
    await expect(broken.reached(1)).rejects.toThrow('missing.mjs');
  });
});
