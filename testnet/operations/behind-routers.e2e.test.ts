/** Founded communities behind NAT routers, in network namespaces, with names as seeds. */
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it, type TestContext } from 'vitest';
import { GATEWAY_URL, listForwards, PUBLIC_LINE, startUpnp } from './testing/miniupnpd.ts';
import {
  canUseNamespaces,
  changeAddress,
  forwardPort,
  LAN,
  type Machine,
  PUBLIC_V4,
  PUBLIC_V6,
} from './testing/namespaces.ts';
import { createHome, foundCommunity, type Home, openLab, waitUntil } from './testing/routed-community.ts';

const publicAddress = (n: number): string => `${PUBLIC_V4}.${10 + n}`;
const NAMES = {
  'home0.homes.test': [publicAddress(0), `${PUBLIC_V6}:10`],
  'home1.homes.test': [publicAddress(1)],
};
const ADDRESSES = Object.keys(NAMES).map((name) => `/dns4/${name}/tcp/4001`);

type Lab = Awaited<ReturnType<typeof openLab>>;
type RoutedHome = Home & { router: Machine };

const startMs = performance.now();
const report = (text: string) =>
  console.log(`${Math.round((performance.now() - startMs) / 1000)} s: ${text}`);

/** Home 0 is a public host. The others are behind routers of their own. */
async function buildStreet({ dir, internet }: Lab, count: number) {
  const hub = createHome(dir, 0, await internet.addHost('home0', NAMES['home0.homes.test']));
  const homes: RoutedHome[] = [];
  for (let n = 1; n < count; n++) {
    const { home, router } = await internet.addHome(`home${n}`, publicAddress(n));
    homes.push({ ...createHome(dir, n, home), router });
  }
  return { hub, homes };
}

const findPeer = async (at: Home, peer: Home) =>
  (await at.call('net_peers')).find(({ peerId }) => peerId === peer.peerId());

async function waitForMesh(homes: Home[], hub: Home): Promise<void> {
  for (const home of homes) {
    await waitUntil(`${home.member} gossips directly with ${hub.member}`, async () => {
      const peer = await findPeer(home, hub);
      return (
        peer !== undefined && !peer.address.includes('/p2p-circuit') && peer.meshTopics.includes('block')
      );
    });
  }
}

/** Waits for a contract of a later step between two homes that can reach each other only through `relay`. */
async function waitForRelayedContract(homes: Home[], relay: Home): Promise<void> {
  const listContracts = async () => (await relay.call('market_listTrades', { kind: 'P2P', limit: 50 })).items;
  const lastStep = Math.max(-1, ...(await listContracts()).map(({ step }) => step));

  await waitUntil(`a contract through ${relay.member}`, async () => {
    for (const { step, seller, buyer } of await listContracts()) {
      const [one, other] = [seller, buyer].map((id) => homes.find(({ member }) => member === id));
      if (step <= lastStep || one === undefined || other === undefined) continue;
      if ((await findPeer(one, other))?.address.includes(`${relay.peerId()}/p2p-circuit/`)) return true;
    }
    return false;
  });
}

/** Gives the home a new address, and returns the seconds until both ends of the new connection carry gossip. */
async function timeNewAddress(home: RoutedHome, hub: Home, address: string): Promise<number> {
  const fromMs = performance.now();
  await changeAddress(home.router, address);

  await waitUntil(
    `${home.member} gossips from ${address}`,
    async () => {
      const atHub = await findPeer(hub, home);
      if (!atHub?.address.includes(`/${address}/`) || !atHub.meshTopics.includes('block')) return false;
      return (await findPeer(home, hub))?.meshTopics.includes('block') === true;
    },
    500,
  );

  const seconds = (performance.now() - fromMs) / 1000;
  report(`gossip resumed ${seconds.toFixed(1)} s after a new address`);
  return seconds;
}

/** A busy machine can only add time, so another home gets a try. */
async function expectQuickReturn(homes: RoutedHome[], hub: Home): Promise<void> {
  let seconds = Number.POSITIVE_INFINITY;
  for (const [n, home] of homes.slice(0, 4).entries()) {
    seconds = await timeNewAddress(home, hub, publicAddress(100 + n));
    if (seconds <= 15) break;
  }
  expect(seconds).toBeLessThanOrEqual(15);
}

/** The node's own port differs from the announced one. */
const UPNP = ['p2p.host=*', 'p2p.port=4002', `p2p.announce=["${ADDRESSES[1]}"]`, 'p2p.upnp=true'];
const FORWARD = `4001 to ${LAN.home}:4002`;

/** The member announces a name, and its node searches for the router. */
async function becomeReachable({ dir }: Lab, home: RoutedHome, ...routerSettings: string[]): Promise<void> {
  await startUpnp(dir, home.router, PUBLIC_LINE, ...routerSettings);
  await home.start(...UPNP);

  await waitUntil('the port is mapped', () => home.readLog().includes('port mapped by the router'));
  expect(await listForwards(home.router)).toEqual([FORWARD]);
}

/** Waits until the warning about port mapping, with its remedy, matches. No warning is an empty text. */
async function waitForMappingWarning(home: Home, pattern: RegExp): Promise<void> {
  await waitUntil(`a warning like ${pattern}`, async () => {
    const { warnings } = await home.call('node_health');
    return pattern.test(JSON.stringify(warnings.find(({ code }) => code === 'PORT_MAPPING_FAILED')) ?? '');
  });
}

/** A public host and one home, neither started. */
async function foundPair(context: TestContext) {
  const lab = await openLab(context, NAMES);
  const { hub, homes } = await buildStreet(lab, 2);
  await foundCommunity(lab.dir, ADDRESSES.slice(0, 1), {});
  return { lab, hub, home: homes[0] };
}

/**
 * Returns the megabytes an hour of an average home. Blocks come at random, and faster on a new chain, so the seconds
 * around them are counted apart and scaled to 120 blocks an hour.
 */
async function measureTraffic(homes: Home[], hub: Home): Promise<number> {
  const takeSample = async () => ({
    height: (await hub.call('chain_getInfo')).height,
    bytes: homes.reduce((sum, { machine }) => sum + machine.countBytes(), 0) / homes.length,
    ms: performance.now(),
  });
  const samples = [await takeSample()];
  const quiet = { ms: 0, bytes: 0 };

  await waitUntil(
    'two quiet minutes and two blocks',
    async () => {
      samples.unshift(await takeSample());
      const [latest, to, from, , earlier] = samples;
      if (earlier?.height === latest.height) {
        quiet.ms += to.ms - from.ms;
        quiet.bytes += to.bytes - from.bytes;
      }
      return quiet.ms >= 120_000 && latest.height - samples.at(-1).height >= 2;
    },
    1_000,
  );

  const [ms, bytes, blocks] = (['ms', 'bytes', 'height'] as const).map(
    (field) => samples[0][field] - samples.at(-1)[field],
  );
  const bytesPerMs = quiet.bytes / quiet.ms;
  const bytesPerBlock = (bytes - bytesPerMs * ms) / blocks;
  report(
    `${Math.round(bytesPerMs * 1000)} bytes a second, and ${Math.round(bytesPerBlock)} for each of ${blocks} blocks`,
  );
  return (bytesPerMs * 3_600_000 + bytesPerBlock * 120) / 1e6;
}

describe
  .skipIf(!canUseNamespaces())
  .concurrent('homes behind routers (needs root, nftables, conntrack, dnsmasq and miniupnpd)', () => {
    it('negotiate through a relay, survive a new address, and follow a new reachable node', async (context) => {
      const lab = await openLab(context, NAMES);
      const { hub, homes } = await buildStreet(lab, 9);
      const [successor, ...others] = homes;
      const onIpv6 = createHome(lab.dir, 9, await lab.internet.addHost('home9', [`${PUBLIC_V6}:19`]));
      const schedule = {
        rehearsal: true,
        start: '2027-06-15T07:00',
        blockSeconds: 3,
        stepSeconds: 18,
        startIn: 50,
      };
      await foundCommunity(lab.dir, ADDRESSES.slice(0, 1), schedule);

      // These homes have no meters, which would pause their agents.
      await hub.start();
      await Promise.all([...homes, onIpv6].map((home) => home.start('household.tradeWithoutReadings=true')));
      await waitForMesh([...homes, onIpv6], hub);
      expect((await findPeer(hub, onIpv6))?.address).toMatch(/^\/ip6\//);
      report('all connected');

      await waitForRelayedContract(others, hub);
      report('a contract through the relay');
      // The idle community below holds this time to its limit, because it hardly depends on the machine's load.
      await timeNewAddress(others[0], hub, publicAddress(100));

      await becomeReachable(lab, successor);
      report('the port is mapped');
      for (const home of others) {
        const isDirect = async () => (await findPeer(home, successor))?.address.startsWith(ADDRESSES[1]);
        await waitUntil(`${home.member} dials the new name`, async () => (await isDirect()) === true);
      }
      report('the homes found the new reachable node');

      await lab.internet.unplug(hub.machine);
      const { height } = await successor.call('chain_getInfo');
      await waitForRelayedContract(others, successor);
      for (const home of homes) {
        await waitUntil(
          `a later block is final at ${home.member}`,
          async () => (await home.call('chain_getInfo')).finalHeight > height,
        );
      }
      report('trading and finality without the first host');
    });

    it('use at most 0.4 MB an hour while idle, and notice a new address even then', async (context) => {
      const lab = await openLab(context, NAMES);
      const { hub, homes } = await buildStreet(lab, 7);
      const [forwarded, ...others] = homes;
      await forwardPort(forwarded.router, 4001);
      // The default pace; trading starts tomorrow.
      await foundCommunity(lab.dir, ADDRESSES, {});

      for (const home of [hub, ...homes]) await home.start();
      for (const reachable of [hub, forwarded]) await waitForMesh(others, reachable);
      // Idle begins when the peer requests of a new node have backed off.
      await delay(60_000);

      const megabytes = await measureTraffic(others, hub);
      report(`an idle home uses ${megabytes.toFixed(2)} MB an hour`);
      expect(megabytes).toBeGreaterThan(0.05);
      expect(megabytes).toBeLessThanOrEqual(0.4);

      await expectQuickReturn(others, hub);
    });

    it('map a port with IGD 1 on a crowded machine, and leave no other port open', async (context) => {
      const { lab, home } = await foundPair(context);
      // Another program holds SSDP's port, and an IPv6 address cannot be bound yet.
      home.machine.start(process.execPath, '--eval', "dgram.createSocket('udp4').bind(1900)");
      await home.machine.shell(`
        echo 1000 > /proc/sys/net/ipv6/conf/wan/dad_transmits
        echo 0 > /proc/sys/net/ipv6/conf/wan/disable_ipv6
        ip addr add fd00::10/64 dev wan`);
      await becomeReachable(lab, home, 'force_igd_desc_v1=yes');

      const restartAt = async (address: string): Promise<void> => {
        await home.machine.shell(`ip -4 addr flush dev wan; ip addr add ${address}/24 dev wan`);
        await home.start(...UPNP);
      };

      // After a power cut, the machine has another address.
      await home.stop('SIGKILL');
      await restartAt('192.168.1.11');
      await waitForMappingWarning(home, /forwards port 4001 to 192.168.1.10:4002.*reserve a fixed address/);
      await home.stop('SIGTERM');
      expect(await listForwards(home.router)).toEqual([FORWARD]);

      await restartAt(LAN.home);
      await waitUntil(
        'the port is mapped again',
        () => home.readLog().match(/port mapped by/g)?.length === 2,
      );
      await home.stop('SIGTERM');
      expect(await listForwards(home.router)).toEqual([]);
    });

    it("learn why a port is not mapped: no UPnP, a provider's NAT, a refusal", async (context) => {
      const { lab, home } = await foundPair(context);
      await home.start(...UPNP);
      await waitForMappingWarning(home, /no router answered the search.*allow UPnP/);

      const stopBehindNat = await startUpnp(lab.dir, home.router);
      await waitForMappingWarning(home, /behind another NAT.*ask the provider/);
      await stopBehindNat();

      const stopRefusing = await startUpnp(
        lab.dir,
        home.router,
        PUBLIC_LINE,
        'deny 0-65535 0.0.0.0/0 0-65535',
      );
      await home.start(...UPNP, `p2p.gateways=["${GATEWAY_URL}"]`);
      await waitForMappingWarning(home, /Action not authorized.*allow UPnP/);
      await stopRefusing();

      await startUpnp(lab.dir, home.router, PUBLIC_LINE);
      await waitForMappingWarning(home, /^$/);
      expect(await listForwards(home.router)).toEqual([FORWARD]);
    });

    it('are refused by a node at its connection limit, which says so', async (context) => {
      const { hub, home } = await foundPair(context);
      await hub.start('p2p.maxConnections=1', 'p2p.targetPeers=1');
      await home.start();
      await waitForMesh([home], hub);

      await expect(home.machine.run('curl', '--silent', `http://${publicAddress(0)}:4001`)).rejects.toThrow();
      await waitUntil('the warning', () => hub.readLog().includes('raise p2p.maxConnections'));
    });
  });
