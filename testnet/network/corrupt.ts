/** Corrupts the database of a stopped node. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { listFolder, requireNode } from '../launcher/locate.ts';
import type { Testnet } from '../launcher/state.ts';

/** Each flip reads and writes a file. */
export const MAX_FLIPS = 1000;

export interface Flip {
  file: string;
  offset: number;
}

/** Draws bytes from a seed, uniformly over all files. None is drawn twice, because a second flip would repair it. */
export function drawFlips(
  files: readonly { name: string; bytes: number }[],
  options: { seed: bigint; count: number },
): Flip[] {
  const total = files.reduce((sum, { bytes }) => sum + bytes, 0);
  const rng = createRng(options.seed);

  const positions = new Set<number>();
  while (positions.size < Math.min(options.count, total)) positions.add(Math.floor(rng.next() * total));

  return [...positions].map((position) => {
    let offset = position;
    const file = files.find(({ bytes }) => {
      if (offset < bytes) return true;
      offset -= bytes;
      return false;
    })!;
    return { file: file.name, offset };
  });
}

function locateDatabase(testnet: Testnet, name: string): string {
  const { chain, headers } = dataFolder(nodeFolder(testnet.dir, name));
  return requireNode(testnet, name).roles.includes('light') ? headers : chain;
}

/** Flips one bit of each of `count` bytes in the node's tables and log; throws NODE_EMPTY. The node must be down. */
export function corruptFiles(
  testnet: Testnet,
  name: string,
  options: { seed: bigint; count: number },
): Flip[] {
  const folder = join(locateDatabase(testnet, name), 'data');
  const files = listDatabaseFiles(folder);
  const flips = drawFlips(files, options);
  if (flips.length === 0) {
    throw new WattmeshError({
      code: 'NODE_EMPTY',
      message: `node ${name} has no stored data to corrupt`,
      remedy: `start it and let it follow the chain: wattmesh testnet start ${name}`,
      details: { node: name },
    });
  }

  for (const { file, offset } of flips) {
    const path = join(folder, file);
    const bytes = readFileSync(path);
    bytes[offset]! ^= 0x10;
    writeFileSync(path, bytes);
  }

  return flips;
}

function listDatabaseFiles(folder: string): { name: string; bytes: number }[] {
  return listFolder(folder)
    .filter((name) => /\.(?:ldb|log)$/.test(name))
    .sort()
    .map((name) => ({ name, bytes: readFileSync(join(folder, name)).length }));
}

/** Moves a node's database aside, as the STORE_DAMAGED remedy advises; returns the new path. */
export function moveDatabaseAway(testnet: Testnet, name: string): string {
  const database = locateDatabase(testnet, name);
  const away = `${database}-damaged-${Date.now()}`;
  renameSync(database, away);
  return away;
}
