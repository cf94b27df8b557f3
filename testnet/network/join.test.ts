import { expect, it, onTestFinished, vi } from 'vitest';
import * as control from '../launcher/control.ts';
import { markPaced } from '../launcher/paced-mark.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { partition } from './faults.ts';
import { joinAsMember } from './join.ts';

// A manual clock would run on in vain, so there it gives up at once.
it.each([
  { manualClock: false, limitMs: 0 },
  { manualClock: true, limitMs: Infinity },
])(
  'says that the regulator is on another side, and gives up with the remaining commands: %o',
  async ({ manualClock, limitMs }) => {
    const answers = {
      chain_getInfo: { height: 40 },
      node_health: { sync: { state: 'in-sync' } },
      member_register: { registration: 'ab12' },
      regulator_listRegistrations: { items: [] },
    };
    const spy = vi.spyOn(control, 'adminCall').mockReturnValue(async (method) => answers[method]);
    onTestFinished(() => spy.mockRestore());

    const { testnet } = scriptTestnet();
    if (manualClock) markPaced(testnet, { singleProcess: false, manualClock });
    await partition(testnet, [['n01', 'n02']], { oneWay: false });

    const onObstacle = vi.fn();
    const { signal } = new AbortController();
    const joining = { testnet, name: 'n02', regulator: 'n03', miner: false, signal, limitMs };
    const error = await joinAsMember({ ...joining, onCommand() {}, onWait() {}, onObstacle }).catch(
      (thrown) => thrown,
    );

    const obstacle =
      "the regulator's node n03 is on another side of the split than n02; to join them: wattmesh testnet heal";
    expect(onObstacle.mock.calls).toEqual([[obstacle]]);
    expect(error.remedy).toBe(
      `${obstacle}\nThen run the remaining commands:\n  wattmesh regulator admit ab12 --node n03`,
    );
  },
);
