import { expect, it, onTestFinished, vi } from 'vitest';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import * as control from './control.ts';
import { releaseMiners } from './first-start.ts';
import { markPaced } from './paced-mark.ts';
import * as warmUp from './warm-up.ts';

// Step 0 begins at 24 s. After a crash, the start goes on from a later time.
it.each([
  [true, 0, [6000, 'turns', 12_000]],
  [true, 16_000, [18_000, 'turns', 20_000]],
  [false, 0, ['turns']],
])(
  'with a manual clock: %s, a start at %i ms limits the clock to %j',
  async (manualClock, nowMs, expected) => {
    const { testnet } = scriptTestnet();
    markPaced(testnet, { singleProcess: false, manualClock });
    const events = [];
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(control, 'adminCall').mockReturnValue(null);
    vi.spyOn(warmUp, 'startMining').mockImplementation(async () => void events.push('turns'));

    const pacer = { nowMs: () => nowMs, setMaxRate() {}, setLimit: (ms) => events.push(ms) };
    await releaseMiners(testnet, { pacer });
    expect(events).toEqual(expected);
  },
);
