/** A scenario on a scripted testnet, whose three miners are all needed for finality. */
import { rmSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { markRunning } from '../../node/cli/testing/fake-node.ts';
import { enterSandbox } from '../../node/cli/testing/sandbox.ts';
import * as clientPool from '../../node/daemon/rpc/client-pool.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { checkThat } from '../../node/outputs/reports/chain/check.ts';
import * as control from '../launcher/control.ts';
import { scriptTestnet } from '../testing/scripted-testnet.ts';
import * as calibration from './calibrate.ts';
import * as preparation from './prepare.ts';
import { runChaos } from './run.ts';

function scriptMiners() {
  const { testnet, addresses, exit } = scriptTestnet();
  for (const { name, url } of addresses) markRunning(nodeFolder(testnet.dir, name), url);

  const results = {
    chain_getInfo: { height: 40 },
    net_peers: [],
    mining_getInfo: { enabled: true, member: null },
    regulator_getAuthorities: {
      miners: [0, 1, 2].map((i) => ({ member: `p-000${i}` })),
      asOf: { height: 40 },
    },
  };
  const batch = async (calls) =>
    calls.map(({ method }) => ({ ok: method in results, result: results[method] }));
  vi.spyOn(clientPool, 'clientOf').mockReturnValue({ batch });

  vi.spyOn(control, 'killNode').mockImplementation(async (_, name) => exit(name));
  vi.spyOn(control, 'startStoppedNode').mockResolvedValue('');

  function crash(name) {
    exit(name);
    rmSync(dataFolder(nodeFolder(testnet.dir, name)).running);
  }
  return { dir: testnet.dir, crash };
}

it('counts the running miners for the timeline: at the start, after each fault, and every five seconds', async () => {
  enterSandbox();
  const { dir, crash } = scriptMiners();
  vi.spyOn(preparation, 'prepareFirstFault').mockResolvedValue(checkThat(preparation.PREPARED, true, ''));
  vi.spyOn(calibration, 'startCalibration').mockReturnValue(() => ({ sane: true }));
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'] });
  onTestFinished(() => vi.useRealTimers());

  async function run(net) {
    vi.advanceTimersByTime(2000);
    await net.kill('n01');

    crash('n02');
    vi.advanceTimersByTime(5000);
    await net.kill('n03');
    vi.advanceTimersByTime(2000);
  }

  const options = { dir, seed: 7n, start: { signal: new AbortController().signal } };
  const { timeline } = await runChaos({ name: 'three losses', run }, options, () => {});

  expect(timeline.miners).toEqual([
    { fromMs: 0, untilMs: 2000, miners: 3, quorum: 3 },
    { fromMs: 2000, untilMs: 5000, miners: 2, quorum: 3 },
    { fromMs: 5000, untilMs: 7000, miners: 1, quorum: 3 },
    { fromMs: 7000, untilMs: 9000, miners: 0, quorum: 3 },
  ]);
  expect(vi.getTimerCount()).toBe(0);
});
