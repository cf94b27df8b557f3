import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { identifyNetwork } from '../../node/daemon/setup/keys/account-key.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest, portsOf } from '../../node/inputs/community/manifest.ts';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { writeDataFolders } from '../setup/folders.ts';
import { holdPorts, reservePorts } from '../setup/ports.ts';
import { copyTestnet } from './copy.ts';
import { addNode, newNodeName, removeNode, updateNode } from './members.ts';
import { findTestnet } from './state.ts';

async function createFolder(portBase) {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-members-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const manifest = createManifest({
    preset: 'demo',
    seed: '7',
    timeMs: 0,
    portBase,
    miners: 3,
    members: 3,
  });
  await writeDataFolders(dir, manifest);
  return { dir, manifest };
}

it("gives an added node the next free ports after the testnet's own", async () => {
  // Other launchers leave a claimed block alone, also once its ports are released.
  const block = await reservePorts(20);
  await block.releaseAll();

  const first = await createFolder(block.base);
  const last = Math.max(...first.manifest.nodes.flatMap(portsOf));
  const { testnet, node } = await addNode(first);
  expect(portsOf(node)).toEqual([last + 1, last + 2]);

  onTestFinished((await holdPorts([last + 4])).releaseAll);
  expect(portsOf((await addNode(testnet)).node)).toEqual([last + 5, last + 6]);
});

it('keeps the genesis when a miner joins and nodes are removed, and reuses no keys', async () => {
  const { dir, manifest } = await createFolder(21_000);

  const { testnet } = await addNode({ dir, manifest }, { hasHome: true });
  updateNode(testnet, 'x01', { member: 3, roles: ['miner', 'prosumer'] });
  expect(buildGenesis(findTestnet(dir).manifest)).toEqual(buildGenesis(manifest));

  for (const name of ['n02', 'x01']) await removeNode(findTestnet(dir), name);
  expect(buildGenesis(findTestnet(dir).manifest)).toEqual(buildGenesis(manifest));
  expect(newNodeName(findTestnet(dir).manifest)).toBe('x02');
});

it("locks the key of a home that joins a copy for that copy's network alone", async () => {
  const original = await createFolder(21_000);
  const copy = await copyTestnet(original.dir, scratchFile().dir);
  for (const testnet of [original, copy]) await addNode(testnet, { hasHome: true });

  const identify = ({ dir }, name) =>
    identifyNetwork(new Uint8Array(32), join(dir, 'nodes', name, 'copy-id'));
  expect(identify(copy, 'x01')).not.toEqual(identify(original, 'x01'));
  expect(identify(original, 'x01')).toEqual(identify(original, 'n01'));
});

it("keeps Prometheus's targets in step with the nodes, and out of a copy", async () => {
  const { dir, manifest } = await createFolder(21_000);
  const readTargets = () => JSON.parse(readFileSync(join(dir, 'prometheus-targets.json'), 'utf8'));
  const describeNode = (instance) => {
    const { rpc } = JSON.parse(readFileSync(join(dir, 'nodes', instance, 'node.json'), 'utf8'));
    return { targets: [`127.0.0.1:${rpc.port}`], labels: { instance } };
  };

  const { testnet } = await addNode({ dir, manifest });
  expect(readTargets()).toEqual(['n01', 'n02', 'n03', 'x01'].map(describeNode));

  await removeNode(testnet, 'n02');
  expect(readTargets()).toEqual(['n01', 'n03', 'x01'].map(describeNode));

  const copy = await copyTestnet(dir, scratchFile().dir);
  const isCopied = (name) => existsSync(join(copy.dir, name));
  expect(['nodes/x01/node.json', 'prometheus-targets.json'].map(isCopied)).toEqual([true, false]);
});
