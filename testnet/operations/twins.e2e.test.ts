/** A copy of a miner's folder runs in another network namespace, where the key's lock does not reach. */
import { expect, it } from 'vitest';
import { BUILT_COMMAND } from '../testing/daemon.ts';
import { openHostedTestnet } from './testing/hosted-testnet.ts';
import { canUseNamespaces } from './testing/namespaces.ts';
import { waitUntil } from './testing/routed-community.ts';

const run = ({ machine, dataDir }, ...argv) =>
  machine.run(process.execPath, BUILT_COMMAND, ...argv, '--data-dir', dataDir);

async function findWarning(node, code) {
  const { warnings } = await node.call('node_health');
  return warnings.find((warning) => warning.code === code);
}

it.skipIf(!canUseNamespaces())('both holders of one miner key notice it (needs root)', async (context) => {
  const { nodes, addCopy } = await openHostedTestnet(context, { miners: 2, lightNodes: 0 });
  const [other, original] = nodes;
  const twin = await addCopy(original, 'twin');
  await Promise.all([other, original, twin].map((node) => node.start()));

  for (const node of [original, twin]) {
    await waitUntil(`${node.name} warns`, async () => Boolean(await findWarning(node, 'MINER_KEY_SHARED')));
    expect((await findWarning(node, 'MINER_KEY_SHARED')).message).toContain('p-0001');
  }

  await waitUntil('a third node warns', async () => Boolean(await findWarning(other, 'MINER_SIGNED_TWICE')));
  expect((await findWarning(other, 'MINER_SIGNED_TWICE')).message).toContain('p-0001');
  expect(await findWarning(other, 'MINER_KEY_SHARED')).toBeUndefined();

  const failed = { code: 7, stdout: expect.stringContaining("signs blocks with this node's key") };
  for (const node of [original, twin]) await expect(run(node, 'doctor')).rejects.toMatchObject(failed);
  expect(await run(other, 'doctor')).toContain('p-0001');

  await run(other, 'member', 'report', 'p-0001');
  await waitUntil('the evidence is on the chain', async () => {
    const { items } = await original.call('regulator_listActions');
    return items.some(({ kind }) => kind === 'equivocation');
  });
});
