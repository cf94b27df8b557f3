/** Copies a stopped testnet to free ports, so that the copy and the original never meet. */

import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, realpathSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, relative, resolve, sep } from 'node:path';
import { formatResume, readPacedMark } from '../../node/daemon/testnet-support/paced-file.ts';
import { manifestPath, nodeFolder } from '../../node/inputs/community/folder.ts';
import type { Manifest, ManifestNode } from '../../node/inputs/community/manifest.ts';
import { writeManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { readPeersFile, writePeersFile } from '../../node/inputs/config/peers-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { addressesKey } from '../../node/platform/storage/layout.ts';
import { openLevelStore } from '../../node/platform/storage/level-store.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { seedAddresses } from '../setup/folders.ts';
import { reservePorts } from '../setup/ports.ts';
import { inspectTestnet } from './inventory.ts';
import { runningMeters } from './meters.ts';
import { GIT_FILES, makeCopyPrivate } from './saved-folder.ts';
import { scrapeTargetsPath } from './scrape-targets.ts';
import { faultsPath, findTestnet, type Testnet } from './state.ts';

/** Files that describe the original's processes. */
const PROCESS_STATE =
  /^(?:(?:testnet|process|running|paced|build)\.json|process-.*\.lock|token|(?:start|clock)-requests|slots)$/;

/** What a node that is shown on its own reads from the folders of the others. */
const ALWAYS_COPIED = /\.json$|^decisions\.jsonl$/;

function requireStopped({ dir }: Testnet): void {
  if (inspectTestnet(dir).nodesRunning === 0 && runningMeters(dir) === null) return;

  throw new WattmeshError({
    code: 'NODE_RUNNING',
    message: `the testnet in ${dir} is still running`,
    remedy: `stop it first: wattmesh testnet down --dir ${shellWord(dir)}`,
    details: { dir },
  });
}

function createEmptyFolder(dir: string): void {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  if (readdirSync(dir).length === 0) return;

  throw new WattmeshError({
    code: 'TESTNET_EXISTS',
    message: `${dir} is not empty`,
    remedy: 'choose a new or empty directory for the copy',
    details: { dir },
  });
}

async function moveToFreePorts(manifest: Manifest, portBase: number | undefined): Promise<Manifest> {
  const total = manifest.nodes.length;
  const { base, releaseAll } = await reservePorts(3 * total, portBase);
  await releaseAll();

  const nodes = manifest.nodes.map((node, i) => ({
    ...node,
    rpcPort: base + i,
    p2pPort: base + total + i,
    mqttPort: node.mqttPort === null ? null : base + 2 * total + i,
  }));
  return { ...manifest, nodes };
}

function damagedStoreError(original: string, { name }: ManifestNode): WattmeshError {
  return new WattmeshError({
    code: 'STORE_RECORD_DAMAGED',
    message: `the database of node ${name} is damaged`,
    remedy: readPacedMark(original)?.saved
      ? 'get the saved folder again, unchanged, or save the testnet again'
      : `start the original testnet once, so that the node repairs it: ${formatResume(original)}`,
    details: { node: name },
  });
}

/** Gives a node the manifest's ports and seeds, and deletes the peer addresses that it has stored. */
async function readdressNode(
  { dir, manifest }: Testnet,
  node: ManifestNode,
  original: string,
): Promise<void> {
  const folder = dataFolder(nodeFolder(dir, node.name));
  const config = readJsonFile(folder.config, NodeConfig);
  config.rpc.port = node.rpcPort;
  config.p2p.port = node.p2pPort;
  config.p2p.seeds = await seedAddresses(manifest, node);
  if (config.metering !== null && node.mqttPort !== null) config.metering.port = node.mqttPort;

  writeFileAtomic(folder.config, `${JSON.stringify(config, null, 2)}\n`);
  writeFileAtomic(folder.copyId, randomUUID());

  // An added address leads to the original, which has the same keys. Bans name peers by id, and stay.
  if (existsSync(folder.peers)) writePeersFile(folder.peers, { ...readPeersFile(folder.peers), added: [] });

  for (const path of [folder.chain, folder.headers].filter(existsSync)) {
    const store = await openLevelStore(path, { log: { info: () => {}, warn: () => {} } });
    try {
      // Opening a store drops its damaged records, which the node could then no longer notice.
      if (store.losses.length > 0) throw damagedStoreError(original, node);
      await store.write([{ type: 'del', key: addressesKey() }], { sync: false });
    } finally {
      await store.close();
    }
  }
}

/**
 * Copies a stopped testnet, and moves the copy to free ports, or to those from `portBase`.
 *
 * With `only`, the other nodes keep just their JSON files and decisions, and cannot run. Throws TESTNET_MISSING,
 * NODE_RUNNING, TESTNET_EXISTS, PORT_BUSY, PORT_RANGE.
 */
export async function copyTestnet(
  from: string,
  to: string,
  { only, portBase }: { only?: string; portBase?: number | undefined } = {},
): Promise<Testnet> {
  const original = findTestnet(from);
  requireStopped(original);

  const source = realpathSync(original.dir);
  const dir = resolve(to);
  const isWanted = (name: string): boolean => only === undefined || name === only;
  const isCopied = (path: string): boolean => {
    const [top, name, file] = relative(source, path).split(sep);
    // With them, Git would also take a running copy's logs and tokens.
    if (Object.hasOwn(GIT_FILES, top!)) return false;
    // A saved folder may be the root of a repository.
    if (top === '.git') return false;
    if (top === 'nodes' && file !== undefined && !isWanted(name!) && !ALWAYS_COPIED.test(file)) return false;
    // The scrape targets have the original's ports.
    const omitted = [faultsPath(source), scrapeTargetsPath(source), manifestPath(source)];
    return !PROCESS_STATE.test(basename(path)) && !omitted.includes(path);
  };

  const copy = { dir, manifest: await moveToFreePorts(original.manifest, portBase) };
  createEmptyFolder(dir);
  await cp(source, dir, { recursive: true, dereference: true, filter: isCopied });
  makeCopyPrivate(dir);

  for (const node of copy.manifest.nodes)
    if (isWanted(node.name)) await readdressNode(copy, node, original.dir);

  // The manifest comes last, so that it means "complete".
  writeManifest(dir, copy.manifest);
  return copy;
}
