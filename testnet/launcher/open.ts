/** Serves a stopped testnet as it ended: a temporary copy of one full node, whose clock stands. */
import { existsSync, rmSync } from 'node:fs';
import { withChainCopy } from '../../node/daemon/store/chain/chain-copy.ts';
import { presetOf } from '../../node/inputs/community/configured.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import type { ManifestNode } from '../../node/inputs/community/manifest.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { isPortFree, portBusyError } from '../setup/ports.ts';
import { stopTestnet } from './control.ts';
import { copyTestnet } from './copy.ts';
import { readEnding } from './ending.ts';
import { type StartedNode, type StartOptions, startNode } from './launcher.ts';
import { openedFolder, registerTestnet, requireNode } from './locate.ts';
import { startPacer } from './pacer.ts';
import { ownRecord } from './processes.ts';
import { readClock, type Testnet, writeState } from './state.ts';
import { STOP_GRACE_MS } from './up.ts';

/** The named node, or else the first full node that ran to the end. Throws NODE_UNKNOWN, USAGE. */
function chooseNode(testnet: Testnet, name: string | undefined): ManifestNode {
  const folderOf = (node: ManifestNode) => dataFolder(nodeFolder(testnet.dir, node.name));
  const full = testnet.manifest.nodes.filter((node) => existsSync(folderOf(node).chain));
  if (full.length === 0) {
    throw usageError(`the testnet in ${testnet.dir} has no chain`, 'choose another: wattmesh testnet list');
  }

  // A killed node leaves its running file behind.
  if (name === undefined) return full.find((node) => !existsSync(folderOf(node).running)) ?? full[0]!;

  const node = requireNode(testnet, name);
  if (full.includes(node)) return node;

  throw usageError(
    `node ${name} does not hold the whole chain`,
    `choose one of: ${full.map((one) => one.name).join(', ')}`,
  );
}

/** Configures the copy so that it neither mines nor dials, and needs none of the files outside the testnet's folder. */
function configureReview(root: string, port: number | undefined): void {
  const path = dataFolder(root).config;
  const { policyFile, homePage, ...config } = readJsonFile(path, NodeConfig);
  config.review = true;
  config.rpc.port = port ?? config.rpc.port;
  config.mining.enabled = false;
  config.p2p.seeds = [];
  config.oracle = null;
  if (config.household) config.household.controllerFile = undefined;

  writeFileAtomic(path, JSON.stringify(config));
}

function readChainEnd(root: string): Promise<{ tipMs: number; finalHeight: number }> {
  return withChainCopy(root, async ({ core: { chain } }) => ({
    tipMs: chain.tip().timestampMs,
    finalHeight: chain.finalOnDisk().height,
  }));
}

/** Serves the testnet while `work` runs, and leaves its folder unchanged. Throws NODE_RUNNING, NODE_CRASHED, PORT_BUSY, USAGE. */
export async function serveStopped(
  testnet: Testnet,
  {
    node: name,
    port,
    start,
    onNote,
  }: { node: string | undefined; port?: number | undefined; start: StartOptions; onNote(text: string): void },
  work: (served: StartedNode) => Promise<void>,
): Promise<void> {
  if (port !== undefined && !(await isPortFree(port)))
    throw portBusyError(port, 'choose another --port, or omit it to get a free one');

  const node = chooseNode(testnet, name);
  const { spacingMs, finalityDepth } = presetOf(testnet.manifest).params;
  const { tipMs, finalHeight } = await readChainEnd(nodeFolder(testnet.dir, node.name));
  const ending = await readEnding({ dir: testnet.dir, name: node.name, finalHeight, finalityDepth }, onNote);

  // A node may have been started on its own since the clock was stored.
  const startMs = Math.max(readClock(testnet.dir) ?? 0, tipMs);

  // A killed command leaves its copy behind.
  const dir = openedFolder(testnet.dir);
  rmSync(dir, { recursive: true, force: true });
  registerTestnet(testnet.dir);

  const pacer = startPacer({ startMs, steps: 0, fullNodes: 1, spacingMs, hasFaults: () => false });
  let copy: Testnet | undefined;
  try {
    copy = await copyTestnet(testnet.dir, dir, { only: node.name });
    configureReview(nodeFolder(dir, node.name), port);
    writeFileAtomic(dataFolder(nodeFolder(dir, node.name)).ending, JSON.stringify(ending));
    writeState(dir, { version: 1, startedMs: Date.now(), supervisor: ownRecord(dir) });

    await work(await startNode(copy, node, { ...start, pacer }));
  } finally {
    if (copy !== undefined) await stopTestnet(copy, STOP_GRACE_MS);
    await pacer.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}
