/** Finds a testnet, by default the one started last, and its nodes. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import type { ZodType } from 'zod';
import { findHome, type HomeNames } from '../../node/chain/protocol/home-names.ts';
import { manifestPath, nodeFolder, readManifestAs } from '../../node/inputs/community/folder.ts';
import { deriveNames } from '../../node/inputs/community/node-names.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

/** The directory for state kept between commands (XDG base directories). */
export function stateHome(env: NodeJS.ProcessEnv = process.env): string {
  const home = env.XDG_STATE_HOME;
  const base = home !== undefined && isAbsolute(home) ? home : join(homedir(), '.local', 'state');
  return join(base, 'wattmesh');
}

const pointerPath = (env?: NodeJS.ProcessEnv): string => join(stateHome(env), 'current-testnet');

/** Holds the testnets that were created without `--dir`. */
export const defaultTestnetsFolder = (): string => join(stateHome(), 'testnets');
/** Holds a pointer file for each testnet that was started. */
const registerFolder = (env?: NodeJS.ProcessEnv): string => join(stateHome(env), 'known-testnets');

export const resolveLinks = (dir: string): string => (existsSync(dir) ? realpathSync(dir) : resolve(dir));
export const listFolder = (dir: string): string[] => (existsSync(dir) ? readdirSync(dir) : []);

function hashPath(dir: string): string {
  return createHash('sha256').update(resolveLinks(dir)).digest('hex').slice(0, 16);
}

/** Where `testnet open` keeps its temporary copy of the testnet in `dir`. */
export const openedFolder = (dir: string): string => join(stateHome(), 'opened', hashPath(dir));

function writePointer(path: string, dir: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileAtomic(path, `${dir}\n`);
}

function readPointer(path: string): string | null {
  try {
    const dir = readFileSync(path, 'utf8').trim();
    return dir === '' ? null : dir;
  } catch {
    return null;
  }
}

/** Makes a testnet known to `testnet list` and `testnet down`. */
export function registerTestnet(dir: string, env?: NodeJS.ProcessEnv): void {
  writePointer(join(registerFolder(env), hashPath(dir)), dir);
}

/** Makes `dir` the default testnet of commands without `--dir`. */
export function rememberTestnet(dir: string, env?: NodeJS.ProcessEnv): void {
  // The previous one may have been started by a release without the register.
  registerTestnet(currentTestnet(env) ?? dir, env);
  registerTestnet(dir, env);
  writePointer(pointerPath(env), dir);
}

/** Removes a testnet from the register. Call it before its folder is deleted. */
export function forgetTestnet(dir: string): void {
  const recent = currentTestnet();
  if (recent !== null && resolveLinks(recent) === resolveLinks(dir)) rmSync(pointerPath(), { force: true });
  rmSync(join(registerFolder(), hashPath(dir)), { force: true });
  rmSync(openedFolder(dir), { recursive: true, force: true });
}

export function currentTestnet(env?: NodeJS.ProcessEnv): string | null {
  return readPointer(pointerPath(env));
}

/** The real paths of the known testnets that still exist. */
export function listTestnetFolders(): string[] {
  const listPaths = (folder: string): string[] => listFolder(folder).map((name) => join(folder, name));
  const named = [pointerPath(), ...listPaths(registerFolder())].flatMap((path) => readPointer(path) ?? []);

  const existing = [...named, ...listPaths(defaultTestnetsFolder())].filter((dir) =>
    existsSync(manifestPath(dir)),
  );
  return [...new Set(existing.map(resolveLinks))].sort();
}

/** The testnet in `dir`, or the one started last; throws TESTNET_NONE, TESTNET_MISSING, MANIFEST_DAMAGED. */
export function locateTestnet<T>(schema: ZodType<T>, dir: string | undefined): { dir: string; manifest: T } {
  const chosen = dir === undefined ? currentTestnet() : resolve(dir);
  if (chosen === null) {
    throw new WattmeshError({
      code: 'TESTNET_NONE',
      message: 'no testnet has been started yet',
      remedy: 'start one: wattmesh testnet up',
    });
  }

  const manifest = readManifestAs(schema, chosen);
  if (manifest === null) {
    const report = join(chosen, 'report.html');
    throw new WattmeshError({
      code: 'TESTNET_MISSING',
      message: `no testnet found in ${chosen}`,
      remedy: existsSync(report)
        ? `this folder holds only results; open ${report} in a browser`
        : 'start one: wattmesh testnet up, or specify its directory with --dir',
      details: { dir: chosen },
    });
  }

  return { dir: chosen, manifest };
}

interface NamedNodes<Node> {
  dir: string;
  manifest: { seed: string; nodes: readonly Node[] };
}
type NamedNode = { name: string; member: number | null };

/** The names of every node, in manifest order. A node that was added later has its peer id only while it runs. */
export function listHomes({ dir, manifest }: NamedNodes<NamedNode>): HomeNames[] {
  return manifest.nodes.map((node) => {
    const names = deriveNames(manifest.seed, node);
    return { ...names, peerId: names.peerId ?? readRunningFile(nodeFolder(dir, node.name))?.peerId ?? null };
  });
}

/** Finds a node by its name, member id or peer id. Throws NODE_UNKNOWN, listing the valid names. */
export function requireNode<Node extends NamedNode>(testnet: NamedNodes<Node>, name: string): Node {
  const { nodes } = testnet.manifest;
  const named = (wanted: string | undefined) => nodes.find((candidate) => candidate.name === wanted);
  const node = named(name) ?? named(findHome(listHomes(testnet), name)?.node);
  if (node !== undefined) return node;

  const names = nodes.map((candidate) => candidate.name);
  throw new WattmeshError({
    code: 'NODE_UNKNOWN',
    message: `unknown testnet node "${name}"`,
    remedy: `choose one of: ${names.join(', ')}`,
    details: { node: name, nodes: names },
  });
}
