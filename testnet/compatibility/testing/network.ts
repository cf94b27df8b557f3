/** Restarts nodes of an unpacked fixture as a live network on free ports. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identityFromSeed } from '../../../node/platform/p2p/identity.ts';
import { type Daemon, startDaemon } from '../../testing/daemon.ts';
import type { Program } from './program.ts';

export interface Network {
  start(...names: string[]): Promise<void>;
  /**
   * Makes the nodes mine, also after restarts. Miners without a database must synchronise first, or they sign a second
   * history.
   */
  mine(...names: string[]): Promise<void>;
  node(name: string): Daemon;
  kill(...names: string[]): Promise<void>;
}

/**
 * Prepares a network of the data folders in `names`. The nodes get new peer ids and admit only each other, so none
 * dials a port from a recorded address book.
 */
export function createNetwork(program: Program, names: readonly string[]): Network {
  const peerIds = names.map((name) => {
    const seed = randomBytes(32);
    const path = `${name}/keys.json`;
    const keys = { ...JSON.parse(program.read(path)), peer: seed.toString('hex') };
    writeFileSync(join(program.folder, path), JSON.stringify(keys));
    return identityFromSeed(seed).peerId;
  });
  const miners = new Set<string>();
  const running = new Map<string, Daemon>();

  async function start(name: string): Promise<void> {
    const settings = [
      'p2p.port=0',
      'rpc.port=0',
      'p2p.announce=[]',
      'metering.broker=embedded',
      'metering.port=0',
      // Finality waits for the slowest miner of a quorum.
      'mining.hashPower=1',
      `mining.enabled=${miners.has(name)}`,
      `p2p.seeds=${JSON.stringify([...running.values()].map(({ address }) => address))}`,
      `p2p.allowedPeers=${JSON.stringify(peerIds)}`,
    ];
    running.set(name, await startDaemon(join(program.folder, name), { settings, env: program.env }));
  }

  return {
    start: async (...given) => void (await Promise.all(given.map(start))),
    async mine(...given) {
      for (const name of given) miners.add(name);
      await Promise.all(given.map((name) => running.get(name)!.call('mining_start')));
    },
    node: (name) => running.get(name)!,
    async kill(...given) {
      await Promise.all(given.map((name) => running.get(name)?.kill()));
      for (const name of given) running.delete(name);
    },
  };
}
