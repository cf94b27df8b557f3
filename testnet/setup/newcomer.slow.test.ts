import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { pastOf } from '../../node/daemon/roles/member/household-history.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { readHomeModel } from '../../node/inputs/community/model-file.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { loadDescription } from '../kit/options.ts';
import { addNode } from '../launcher/members.ts';
import { planTestnet } from './description.ts';
import { writeDataFolders } from './folders.ts';

it("gives a home that joins a community file's testnet a load of its own, and panels that yield", async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-newcomer-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const options = { community: 'docs/examples/street.json5', miners: 1, steps: 24 };
  const description = await loadDescription(options, new AbortController().signal);
  const manifest = await planTestnet(description, { timeMs: 0 });
  await writeDataFolders(dir, manifest, description.community);

  const { node } = await addNode({ dir, manifest }, { hasHome: true });
  const root = nodeFolder(dir, node.name);
  const config = readJsonFile(join(root, 'node.json'), NodeConfig);
  const home = { config, genesis: buildGenesis(manifest), member: { ...node.home, pvWp: 3000 } };
  const noon = pastOf({ ...home, model: readHomeModel(root, config.feeds) }, 13).at(-1);

  expect(noon.loadWh).toBeGreaterThan(0);
  expect(noon.pvWh).toBeGreaterThan(0);
});
