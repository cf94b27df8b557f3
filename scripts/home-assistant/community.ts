/** A chain in real time: the guide's home p-0003, and a neighbour who mines and buys from the home's battery. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { GUIDE_HOUSEHOLD, GUIDE_METERING } from '../../node/daemon/roles/metering/testing/guide.ts';
import { genesisFileText, writeNodeFolder } from '../../node/daemon/setup/node-folder.ts';
import { buildGenesis, keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { HOUR_MS, MINUTE_MS } from '../../node/platform/util/time.ts';
import { type Daemon, startDaemon } from '../../testnet/testing/daemon.ts';
import { MQTT_PASSWORD } from './devices.ts';

/** The battery sells this much power in each of the trades' steps, which outlast the checks. */
export const SOLD_W = 1200;
/** The community's price appears once two steps are settled, so they are shorter than a real community's. */
const STEP_MS = 10 * MINUTE_MS;
/** The calendar begins in the past, because a home's prices need a whole quarter of an hour of it. */
const TRADE_STEPS = [3, 4, 5, 6] as const;
/** The first trade begins this long after the nodes are started. They place their orders meanwhile. */
const LEAD_MS = 2 * MINUTE_MS;

export type Community = Awaited<ReturnType<typeof startCommunity>>;

function found(folder: string): void {
  const calendarStartMs = Date.now() + LEAD_MS - TRADE_STEPS[0] * STEP_MS;
  const timeMs = calendarStartMs - HOUR_MS;
  const manifest = createManifest({ preset: 'demo', seed: '131', timeMs, portBase: 1 });
  const demo = buildGenesis(manifest);

  const steps = { stepMs: STEP_MS, stepNominalMs: STEP_MS, calendarStartMs };
  const windows = { firstStepDelayMs: HOUR_MS, orderWindowMs: HOUR_MS, trueUpMs: 24 * HOUR_MS };
  const genesis: Genesis = {
    ...demo,
    params: {
      ...demo.params,
      ...steps,
      ...windows,
      prediction: { ...demo.params.prediction, windowDays: 7 },
    },
    members: demo.members.slice(0, 4).map((member) => ({ ...member, batteryWh: 10_000, connectionW: 6000 })),
    miners: demo.miners.slice(0, 1),
  };

  const household = { seed: '3', ...GUIDE_HOUSEHOLD };
  const nodes = [
    { name: 'neighbour', member: 0, roles: ['miner'], household: null },
    { name: 'home', member: 3, roles: ['prosumer'], household, metering: GUIDE_METERING },
  ];
  for (const node of nodes) {
    const { peer, account, meter } = keySeedsOf(manifest, manifest.nodes[node.member]!);
    const common = { p2p: { port: 0 }, rpc: { port: 0 }, mining: {}, feeds: {}, log: {}, dev: true };
    writeNodeFolder(join(folder, node.name), {
      genesis: genesisFileText(genesis, { development: true }),
      config: NodeConfig.parse({ ...common, ...node }),
      keys: {
        peer: peer.toHex(),
        account: account.toHex(),
        meter: meter.toHex(),
        oracle: null,
        regulator: null,
      },
    });
  }
  writeFileSync(join(folder, 'home', GUIDE_METERING.passwordFile), MQTT_PASSWORD, { mode: 0o600 });
}

async function placeOrders(node: Daemon, side: 'buy' | 'sell'): Promise<void> {
  const isOpen = async () => (await node.call('market_getStep', {})).step === TRADE_STEPS[0] - 1;
  await until('the orders open', async () => (await node.call('node_health')).ready && (await isOpen()));

  const limitMicroEurPerKwh = side === 'buy' ? 200_000 : 150_000;
  const energyWh = (SOLD_W * STEP_MS) / HOUR_MS;
  for (const step of TRADE_STEPS) {
    await node.call('market_submitOrder', { side, energyWh, step, limitMicroEurPerKwh });
  }
}

export async function startCommunity(folder: string) {
  found(folder);

  const neighbour = await startDaemon(join(folder, 'neighbour'));
  const start = () => startDaemon(join(folder, 'home'), { settings: [`p2p.seeds=["${neighbour.address}"]`] });
  const community = {
    home: await start(),
    async startHome(): Promise<void> {
      community.home = await start();
    },
    async stop(): Promise<void> {
      await Promise.all([community.home.stop(), neighbour.stop()]);
    },
  };

  await Promise.all([placeOrders(community.home, 'sell'), placeOrders(neighbour, 'buy')]);
  return community;
}
