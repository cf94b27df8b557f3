/** The one test of `npm test` with real node processes, which talk over TCP. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { type Daemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';

const root = mkdtempSync(join(tmpdir(), 'wattmesh-catch-up-'));
const daemons: Daemon[] = [];

afterAll(async () => {
  for (const daemon of daemons) await daemon.kill();
  removeNetworkFolder(root);
});

async function init(name: string, ...options: string[]): Promise<void> {
  const { code, err } = await wattmesh('init', '--data-dir', join(root, name), ...options);
  expect(code, err).toBe(0);
}

async function start(name: string): Promise<Daemon> {
  const daemon = await startDaemon(join(root, name));
  daemons.push(daemon);
  return daemon;
}

const reachHeight = (node: Daemon, height: number) =>
  untilChain(node, `height ${height}`, async () => (await node.call('chain_getInfo')).height >= height);

it('catches up with the blocks that were mined while it was killed', { timeout: 600_000 }, async () => {
  await init('miner');
  const miner = await start('miner');
  await init('home', '--join', miner.address, '--dev');
  const home = await start('home');
  await reachHeight(home, 1);

  await home.kill();
  await reachHeight(miner, (await miner.call('chain_getInfo')).height + 2);
  const { height, hash } = await miner.call('chain_getInfo');

  const restarted = await start('home');
  await reachHeight(restarted, height);

  expect(await restarted.call('chain_getBlock', { height })).toMatchObject({ hash });
  expect(await restarted.call('chain_verify', {})).toMatchObject({ ok: true });
});
