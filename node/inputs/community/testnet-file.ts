/** The file that tells a node on its own machine which testnet it belongs to. A local testnet's nodes have `lab` instead. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Genesis } from '../../chain/protocol/types.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { Manifest, ManifestNode } from './manifest.ts';

export interface TestnetDescription {
  manifest: Manifest;
  /** The JSON-RPC address of each node, in the manifest's order. */
  urls: readonly string[];
  /** Address of `meters simulate --listen`; null if there is none. */
  metersUrl: string | null;
  /** What a report covers by default; undefined: the preset's steps. */
  steps?: number | undefined;
}

export const testnetFilePath = (dataDir: string): string => join(dataDir, 'testnet.json');

/** A light node gets only a marker: a copy of the manifest for each would grow with the square of the size. */
export function writeTestnetFile(dataDir: string, node: ManifestNode, testnet: TestnetDescription): void {
  const content = node.roles.includes('light') ? {} : testnet;
  writeFileAtomic(testnetFilePath(dataDir), `${JSON.stringify(content)}\n`, { mode: 0o600 });
}

/** Never true in a founded community, whatever its folder holds: what its homes do behind the meter is private. */
export function isTestnetNode(dataDir: string, { lab }: Pick<NodeConfig, 'lab'>, genesis: Genesis): boolean {
  return genesis.membersOnly !== true && (lab !== null || existsSync(testnetFilePath(dataDir)));
}

/** Identifies the version of a testnet's policy file: the SHA-256 of the file itself, without what it imports. */
export function hashPolicyFile(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
