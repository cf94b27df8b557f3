/** A light node whose final block the miners have abandoned, on real nodes. */
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { startTestnet } from './index.ts';

const MAJORITY = ['n01', 'n02', 'n03'];
const LIGHT = 'n05';

beforeAll(() => build());

it('is stuck, says so everywhere, and rejoins by the command that it prints', async () => {
  const net = await startTestnet({ miners: 4, prosumers: 1, warmUpDays: 0 });
  onTestFinished(async () => {
    await net.close();
    removeNetworkFolder(net.dir);
  });
  const folderOf = (name) => net.nodes.find((node) => node.name === name).dataDir;
  const call = (name, method) => net.node(name).call(method);

  await net.advance({ blocks: 5 });
  await net.partition([['n04'], [...MAJORITY, LIGHT]]);
  await net.advance({ blocks: 30, by: MAJORITY });
  expect((await call(LIGHT, 'chain_getInfo')).finalHeight).toBeGreaterThan(10);

  for (const name of MAJORITY) await net.stop(name);
  await net.heal();
  for (const name of MAJORITY) {
    expect((await wattmesh('data', 'resync', '--data-dir', folderOf(name))).code).toBe(0);
    await net.start(name);
  }

  const readRemedy = async () => (await call(LIGHT, 'node_health')).sync.remedy ?? '';
  for (let i = 0; i < 20 && !(await readRemedy()).includes('data resync'); i++)
    await net.advance({ seconds: 10 });

  const { ready, sync, warnings } = await call(LIGHT, 'node_health');
  expect({ ready, cause: sync.cause }).toEqual({ ready: false, cause: 'stranded' });
  await net.advance({ blocks: 2 });
  expect(warnings.map(({ code }) => code)).not.toContain('FINALITY_STALLED');
  expect(await (await fetch(`${net.node(LIGHT).url}/metrics`)).text()).toMatch(
    /^wattmesh_warning\{code="SYNC_STRANDED"\} 1$/m,
  );
  expect((await wattmesh('doctor', '--data-dir', folderOf(LIGHT))).code).not.toBe(0);
  expect((await wattmesh('testnet', 'status', '--dir', net.dir)).out).toContain('another branch');

  await net.stop(LIGHT);
  const [, printed] = /wattmesh (data resync --data-dir \S+)/.exec(sync.remedy);
  expect((await wattmesh(...printed.split(' '))).code).toBe(0);
  await net.start(LIGHT);
  await net.advance({ steps: 2 });
  expect(await call(LIGHT, 'node_health')).toMatchObject({ ready: true });

  const { events } = await net.history();
  expect(events.filter(({ type }) => type === 'stranded').map(({ nodes }) => nodes)).toEqual([[LIGHT]]);
  expect((await net.check()).checks).toContainEqual(
    expect.objectContaining({
      name: 'no node was stranded',
      status: 'failed',
      detail: expect.stringContaining(`of ${LIGHT} `),
    }),
  );
});
