/** Runs last on the shared testnet, and stops it. */
import { expect, it } from 'vitest';
import { birthOf } from '../launcher/processes.ts';
import { wattmesh } from '../testing/daemon.ts';
import { pidsOf, sharedTestnet } from '../testing/testnet.ts';

it('leaves nothing running after kills and restarts', async () => {
  const { dir, up } = sharedTestnet();
  await up();
  const pids = pidsOf(dir);
  expect(pids).toHaveLength(12);
  const end = await wattmesh('testnet', 'down', '--dir', dir);
  expect(end).toMatchObject({ code: 0, out: expect.stringContaining('nothing left running') });
  expect(pids.map(birthOf)).toEqual(pids.map(() => null));
  expect((await wattmesh('status', '--dir', dir)).code).toBe(3);
});
