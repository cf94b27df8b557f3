/** Homes that live in the real thread. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleWorker } from '../../services/member/testing/worker.ts';
import { studyCommunity } from './community.ts';
import { createNatureThread, type NatureThread } from './exogenous-thread.ts';

const CHOICE = { preset: 'demo', config: null, seed: '5', steps: 700 };

let bundle: Awaited<ReturnType<typeof bundleWorker>>;
let thread: NatureThread;
beforeAll(async () => {
  bundle = await bundleWorker('simulation/market-only/exogenous-worker.ts');
  thread = createNatureThread(bundle.workerUrl);
});
afterAll(() => {
  thread?.close();
  bundle?.remove();
});

describe('nature in a thread of its own', () => {
  it('is the same as in this one, to a step that was waited for and to the end', async () => {
    const whole = studyCommunity(CHOICE);
    const growing = studyCommunity(CHOICE, thread.draw);
    expect(growing.genesis).toEqual(whole.genesis);
    await thread.reached(100);
    const first = ({ nature }: typeof whole) => [
      nature.past,
      nature.loadWh.slice(0, 100),
      nature.pvWh.slice(0, 100),
    ];
    expect(first(growing)).toEqual(first(whole));
    await thread.reached(CHOICE.steps + 72);
    expect(growing.nature).toEqual(whole.nature);
  });

  it('says what stopped it', async () => {
    const broken = createNatureThread(new URL('missing.mjs', bundle.workerUrl));
    studyCommunity(CHOICE, broken.draw);
    await expect(broken.reached(1)).rejects.toThrow('missing.mjs');
  });
});
