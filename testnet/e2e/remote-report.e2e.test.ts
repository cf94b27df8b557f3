/** `testnet report` against nodes and meters that run as in containers. It gets an address, and none of their folders. */
import { cpSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { createMosquitto, MOSQUITTO } from '../../node/home/metering/testing/mosquitto.ts';
import type { Summary } from '../../node/outputs/reports/chain/summary.ts';
import { freePort } from '../../node/platform/util/testing/port.ts';
import { build, launchWattmesh, startDaemon, wattmesh } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { ask } from '../testing/testnet.ts';
import { untilChain } from '../testing/until-chain.ts';

const STEPS = 2;
const MINERS = 4;
/** The miners and a light node. */
const NODES = MINERS + 1;
/** The demo's first orders close 20 s later. */
const GENESIS_MARGIN_MS = 30_000;
const EVERYWHERE = '0.0.0.0';

/** Starts a broker and the meters, and returns the function that starts node `n` on a loopback address of its own. */
async function createMachines(root: string) {
  const broker = await createMosquitto(root);
  await broker.start();
  onTestFinished(broker.kill);

  const [p2pPort, rpcPort] = [await freePort(EVERYWHERE), await freePort(EVERYWHERE)];
  const listen = `127.0.0.1:${await freePort()}`;
  const genesis = new Date(Date.now() + GENESIS_MARGIN_MS).toISOString();
  const net = join(root, 'net');
  await ask(
    ...['testnet', 'folder', '--all', '--out', net, '--genesis-time', genesis, '--prosumers', '1'],
    ...['--miners', String(MINERS), '--seed', '90911'],
    ...['--hosts', '127.0.0.{n}', '--p2p-port', String(p2pPort), '--rpc-port', String(rpcPort)],
    ...['--broker', broker.url, '--meters-url', `http://${listen}`, '--steps', String(STEPS)],
  );

  const meters = launchWattmesh(
    ...['meters', 'simulate', '--testnet', net, '--state', join(root, 'meters'), '--listen', listen],
    ...['--confirm', 'stored', '--interval', '1s'],
  );
  onTestFinished(async () => {
    meters.child.kill();
    await meters.exit;
  });

  const startMachine = async (n: number) => {
    const name = `n${String(n).padStart(2, '0')}`;
    const dir = join(root, name);
    if (!existsSync(dir)) cpSync(join(net, 'nodes', name), dir, { recursive: true });
    const daemon = await startDaemon(dir, { settings: [`p2p.host=127.0.0.${n}`, `rpc.host=127.0.0.${n}`] });
    onTestFinished(async () => void (await daemon.kill()));
    return daemon;
  };
  return { url: `http://127.0.0.1:${rpcPort}`, startMachine };
}

it.skipIf(MOSQUITTO === null)('reports a testnet across machines, one of which restarts', async () => {
  await build();
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-remote-'));
  onTestFinished(() => removeNetworkFolder(root));
  const { url, startMachine } = await createMachines(root);
  const out = join(root, 'out');
  const read = (name: string) => readFileSync(join(out, name), 'utf8');

  const reported = wattmesh('testnet', 'report', '--url', url, '--out', out);
  const nodes = await Promise.all(Array.from({ length: NODES }, (_, i) => startMachine(i + 1)));

  // A miner is killed while the command waits.
  await untilChain(
    nodes[0]!,
    'the end of the run',
    async () => (await nodes[0]!.call('chain_getInfo')).step > STEPS,
  );
  const mined = await Promise.all(nodes.map(({ call }) => call('lab_getRecord', { steps: STEPS })));
  const busiest = mined.findIndex((a) => mined.every((b) => a.blocksMined >= b.blocksMined));
  await nodes[busiest]!.kill();
  const restarted = await startMachine(busiest + 1);
  const record = await restarted.call('lab_getRecord', { steps: STEPS });
  expect(record.startsMs).toHaveLength(2);
  expect(record.blocksMined).toBeGreaterThan(mined[busiest]!.blocksMined / 2);

  const { code, out: printed, err } = await reported;
  expect(code, printed + err).toBe(0);
  expect(printed).toMatch(/^Waiting for the end of step \d/m);
  const summary = JSON.parse(read('summary.json')) as Summary;
  expect(summary.nodes.filter(({ verified }) => verified)).toHaveLength(NODES);
  const rows = parse<Record<string, string>>(read('prosumer_stats.csv'), { columns: true });
  expect(rows.filter(({ load_wh }) => Number(load_wh) > 0)).toHaveLength(NODES * STEPS);
  expect(read('report.html')).toContain('<svg');

  const { nodes: surveyed, groups } = await restarted.call('lab_getNodes');
  expect(surveyed.filter(({ state }) => state === 'up')).toHaveLength(NODES);
  expect(groups).toHaveLength(1);
});
