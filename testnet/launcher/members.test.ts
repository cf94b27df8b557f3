import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { writeDataFolders } from '../setup/folders.ts';
import { addNode, newNodeName, removeNode, updateNode } from './members.ts';
import { findTestnet } from './state.ts';

it('keeps the genesis when a miner joins and nodes are removed, and reuses no keys', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-members-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const manifest = createManifest({
    preset: 'demo',
    seed: '7',
    timeMs: 0,
    portBase: 21_000,
    miners: 3,
    members: 3,
  });
  await writeDataFolders(dir, manifest);

  const { testnet } = await addNode({ dir, manifest }, { hasHome: true });
  updateNode(testnet, 'x01', { member: 3, roles: ['miner', 'prosumer'] });
  expect(buildGenesis(findTestnet(dir).manifest)).toEqual(buildGenesis(manifest));

  for (const name of ['n02', 'x01']) await removeNode(findTestnet(dir), name);
  expect(buildGenesis(findTestnet(dir).manifest)).toEqual(buildGenesis(manifest));
  expect(newNodeName(findTestnet(dir).manifest)).toBe('x02');
});
