/** A regulator changes the policy of a running community, and all nodes agree on its first step. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { startTestnet } from '../kit/index.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { ask } from '../testing/testnet.ts';

it('changes at its step, not before', async () => {
  await build();
  const net = await startTestnet({
    miners: 2,
    prosumers: 0,
    agents: false,
    warmUpDays: 0,
    singleProcess: true,
  });
  onTestFinished(net.close);
  const [home, regulator] = [net.node('n01'), net.node('n02')];
  expect(await regulator.call('regulator_getPolicy')).toMatchObject({ objective: 'maximise-p2p' });

  const change = ['regulator', 'set-policy', '--data-dir', join(net.dir, 'nodes/n02'), '--objective', 'none'];
  expect(await wattmesh(...change, '--from-step', '0')).toMatchObject({
    code: 5,
    err: expect.stringContaining('omit --from-step'),
  });
  const { fromStep } = await ask<Result<'regulator_propose'>>(...change);

  for (let isInForce = false; !isInForce; await net.advance({ blocks: 1 })) {
    const { objective, nextStep } = await regulator.call('regulator_getPolicy');
    isInForce = nextStep > fromStep!;
    expect(objective).toBe(isInForce ? 'none' : 'maximise-p2p');
  }

  const { items } = await regulator.call('regulator_listActions', { kind: 'policy-in-force' });
  expect(items).toMatchObject([{ fromStep }]);
  expect(await home.call('regulator_getPolicy')).toMatchObject({ objective: 'none', pending: [] });
});

it('announces rush-hours again after a restart, and every node names it', async () => {
  await build();
  const small = { miners: 2, prosumers: 0, agents: false, warmUpDays: 0, singleProcess: true };
  const net = await startTestnet({ ...small, policy: 'rush-hours', startHour: 11 });
  onTestFinished(net.close);
  const findLastLevy = async () =>
    (await net.node('n01').call('regulator_listIncentives')).items.at(-1)?.step;

  // Step 45 is 08:00 on the third day, and step 52 is 15:00.
  await net.advance({ steps: 2 });
  expect(await findLastLevy()).toBe(45);

  await net.kill('n02');
  await net.start('n02');

  // An advance ends on the block that settles its step, and the announcement that follows needs another.
  await net.advance({ steps: 2 });
  expect(await findLastLevy()).toBe(52);

  for (const name of ['n01', 'n02']) {
    const policy = await net.node(name).call('regulator_getPolicy');
    expect(policy).toMatchObject({ objective: 'none', nodePolicy: 'rush-hours' });
  }
});
