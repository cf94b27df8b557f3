import { expect, it, vi } from 'vitest';
import * as control from '../launcher/control.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import { partition } from './faults.ts';
import { joinAsMember } from './join.ts';

it('says that the regulator is on another side, and gives up with the remaining commands', async ({
  onTestFinished,
}) => {
  const answers = {
    chain_getInfo: { height: 40 },
    node_health: { sync: { state: 'in-sync' } },
    member_register: { registration: 'ab12' },
    regulator_listRegistrations: { items: [] },
  };
  const spy = vi.spyOn(control, 'adminCall').mockReturnValue(async (method) => answers[method]);
  onTestFinished(() => spy.mockRestore());

  const { testnet } = scriptTestnet();
  await partition(testnet, [['n01', 'n02']], { oneWay: false });

  const onObstacle = vi.fn();
  const { signal } = new AbortController();
  const joining = { testnet, name: 'n02', regulator: 'n03', miner: false, signal, limitMs: 0 };
  const error = await joinAsMember({ ...joining, onCommand() {}, onWait() {}, onObstacle }).catch(
    (thrown) => thrown,
  );

  const obstacle =
    "the regulator's node n03 is on another side of the split than n02; to join them: wattmesh testnet heal";
  expect(onObstacle.mock.calls).toEqual([[obstacle]]);
  expect(error.remedy).toBe(`${obstacle}\nThen send the rest:\n  wattmesh regulator admit ab12 --node n03`);
});
