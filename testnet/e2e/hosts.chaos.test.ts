/** The demo on twelve virtual hosts: one network namespace each, joined by a bridge with links that can be cut. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findPreset } from '../../node/chain/protocol/presets/presets.ts';
import { clientOf } from '../../node/daemon/rpc/client-pool.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const LIMIT_MS = 600_000;
const HOSTS = findPreset('demo')!.community.prosumers;
const NETWORK = '10.77.0';
const RPC_PORT = 8645;
const SCRIPT = fileURLToPath(new URL('../../dist/node.mjs', import.meta.url));

function ip(...words: string[]): void {
  execFileSync('ip', words, { stdio: 'pipe' });
}

/** Namespaces need root and the program `ip`. */
const isPossible = (() => {
  try {
    ip('netns', 'add', 'wattmesh-try');
    ip('netns', 'del', 'wattmesh-try');
    return true;
  } catch {
    return false;
  }
})();

const all = Array.from({ length: HOSTS }, (_, i) => i + 1);
const SWITCH = 'wattmesh';
const hostOf = (n: number) => `wattmesh-${n}`;
/** The bridge end of a host's link. */
const cableOf = (n: number) => `wattmesh${n}`;

function plugIn(n: number): void {
  const [host, cable] = [hostOf(n), cableOf(n)];
  ip('netns', 'add', host);
  ip('link', 'add', cable, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', host);
  ip('link', 'set', cable, 'master', SWITCH, 'up');
  ip('-n', host, 'addr', 'add', `${NETWORK}.${n}/24`, 'dev', 'eth0');
  ip('-n', host, 'link', 'set', 'lo', 'up');
  ip('-n', host, 'link', 'set', 'eth0', 'up');
}

const root = mkdtempSync(join(tmpdir(), 'wattmesh-hosts-'));
const running: ReturnType<typeof spawn>[] = [];

function startNode(n: number): void {
  const dir = join(root, 'nodes', `n${String(n).padStart(2, '0')}`);
  const node = [process.execPath, SCRIPT, 'start', '--data-dir', dir, '--die-with-parent'];
  const argv = ['netns', 'exec', hostOf(n), ...node];
  running.push(spawn('ip', argv, { stdio: ['pipe', 'ignore', 'inherit'] }));
}

const nodes = all.map((n) => clientOf({ url: `http://${NETWORK}.${n}:${RPC_PORT}` }).call);
const heightOf = async (n: number) => (await nodes[n - 1]!('chain_getInfo')).height;
/** The hash of a block on each of the given nodes; null if a node does not have it yet. */
const hashesAt = (height: number, some: readonly number[]) =>
  Promise.all(
    some.map((n) =>
      nodes[n - 1]!('chain_getBlock', { height }).then(
        ({ hash }) => hash,
        () => null,
      ),
    ),
  );
const agreeAt = async (height: number, some: readonly number[]): Promise<boolean> => {
  const found = new Set(await hashesAt(height, some));
  return found.size === 1 && !found.has(null);
};

beforeAll(async () => {
  if (!isPossible) return;
  await build();
  ip('link', 'add', SWITCH, 'type', 'bridge');
  ip('addr', 'add', `${NETWORK}.254/24`, 'dev', SWITCH);
  ip('link', 'set', SWITCH, 'up');
  all.forEach(plugIn);
  const places = ['--hosts', `${NETWORK}.{n}`, '--rpc-host', '0.0.0.0', '--insecure-rpc', '--out', root];
  const made = await wattmesh('testnet', 'folder', '--all', '--genesis-time', GENESIS, ...places);
  expect(made).toMatchObject({ code: 0 });
  all.forEach(startNode);
}, LIMIT_MS);
afterAll(async () => {
  for (const child of running) {
    if (child.exitCode !== null || child.signalCode !== null) continue;
    child.kill('SIGTERM');
    await once(child, 'exit');
  }
  if (isPossible) {
    for (const n of all) ip('netns', 'del', hostOf(n));
    ip('link', 'del', SWITCH);
  }
  removeNetworkFolder(root);
}, LIMIT_MS);

const GENESIS = new Date(Math.floor(Date.now() / 1000) * 1000).toISOString();

describe.skipIf(!isPossible)('twelve hosts (skipped: needs root and the program ip)', () => {
  it(
    'are one chain, whose peers have the addresses of their hosts',
    async () => {
      await until('everybody answers', async () => {
        const heights = await Promise.allSettled(all.map(heightOf));
        return heights.every(({ status }) => status === 'fulfilled');
      });
      await untilChain({ call: nodes[0]! }, 'a common block', () => agreeAt(5, all));
      const peers = await nodes[0]!('net_peers');
      const addresses = peers.map(({ address }) => address.split('/')[2]);
      expect(addresses.length).toBeGreaterThanOrEqual(3);
      for (const address of addresses) expect(address).toMatch(new RegExp(`^${NETWORK}\\.\\d+$`));
    },
    LIMIT_MS,
  );

  it(
    'go on without the one whose cable is pulled, and it follows when it is back',
    async () => {
      const away = 5;
      const others = all.filter((n) => n !== away);
      ip('link', 'set', cableOf(away), 'down');
      const before = Math.max(...(await Promise.all(others.map(heightOf))));
      await untilChain({ call: nodes[0]! }, 'five more blocks', () => agreeAt(before + 5, others));
      ip('link', 'set', cableOf(away), 'up');
      await untilChain({ call: nodes[0]! }, 'it has them, too', () => agreeAt(before + 5, all));
    },
    LIMIT_MS,
  );
});
