/** Long faults, injected from outside into nodes in network namespaces. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import {
  type HostedNode,
  matchHost,
  openHostedTestnet,
  startMesh,
  waitForHeight,
  waitForMesh,
  waitForOneTip,
} from './testing/hosted-testnet.ts';
import { countLostPeers, holdBlackHole, listConnections, timeRecovery } from './testing/line-faults.ts';
import { canUseNamespaces, PUBLIC_V4, stopProgram } from './testing/namespaces.ts';
import { waitUntil } from './testing/routed-community.ts';

const readChain = (node: HostedNode) => node.call('chain_getInfo');
const listPeerIds = async (node: HostedNode) =>
  (await node.call('net_peers')).map(({ peerId }) => peerId).sort();

/** Needs the log level `debug`. */
const countSilences = (node: HostedNode) => node.readLog().split('"peer silent"').length - 1;

async function waitForFinality(node: HostedNode): Promise<void> {
  const { height } = await readChain(node);
  await waitUntil('a new block is final', async () => (await readChain(node)).finalHeight > height);
}

/** Samples for that long how many seconds the node takes to reach the height of the reference. */
async function measureLags(reference: HostedNode, node: HostedNode, seconds: number): Promise<number[]> {
  const lags: number[] = [];
  for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await delay(500)) {
    const { height } = await readChain(reference);
    const fromMs = performance.now();
    await waitForHeight(node, height);
    lags.push((performance.now() - fromMs) / 1000);
  }
  return lags;
}

/** Serves the household's other traffic on port 5000. `handler` is code that gets each `socket`. */
async function listen({ machine }: HostedNode, handler: string): Promise<void> {
  machine.start(process.execPath, '-e', `net.createServer((socket) => ${handler}).listen(5000)`);
  await waitUntil('it listens', async () => (await machine.run('ss', '-Htln', 'sport = 5000')) !== '');
}

describe.skipIf(!canUseNamespaces())('nodes on bad lines (need root)', { timeout: 900_000 }, () => {
  it('return after a black hole that outlasts their connections', async (context) => {
    const net = await openHostedTestnet(context, { miners: 3, lightNodes: 1 });
    const [reference, , ...victims] = net.nodes;
    await startMesh(net.nodes);

    await holdBlackHole(net, victims, 100);
    for (const victim of victims) expect(countLostPeers(victim)).toBeGreaterThanOrEqual(3);

    const seconds = await timeRecovery(reference, victims);
    console.log(`in sync ${seconds} s after a long black hole`);
    expect(seconds).toBeLessThanOrEqual(20);
    await waitForFinality(reference);
  });

  it('keep their peers and finality at 20 % packet loss, and avoid a silent miner', async (context) => {
    const { nodes, internet } = await openHostedTestnet(context, { miners: 3, lightNodes: 1 });
    const [reference, silent, , home] = nodes;
    await startMesh(nodes);

    const before = new Set((await Promise.all(nodes.map(listConnections))).flat());
    await internet.drop('meta l4proto tcp numgen random mod 100 < 20');
    await Promise.all([delay(60_000), waitForFinality(home)]);
    await internet.drop();
    await waitForOneTip(nodes);

    // TCP's back-off can stall a connection for many seconds, and a new one then rightly takes over.
    const after = new Set((await Promise.all(nodes.map(listConnections))).flat());
    const added = [...after].filter((end) => !before.has(end));
    console.log(`${added.length} new connections beside ${before.size} at 20 % loss`);
    expect(added.length).toBeLessThanOrEqual(before.size);
    expect(nodes.map(countLostPeers)).toEqual([0, 0, 0, 0]);

    // Each request to the silent miner stalls the light node for more than ten seconds.
    await internet.drop(...matchHost(silent));
    const stalls = (await measureLags(reference, home, 55)).filter((seconds) => seconds > 6);
    console.log(`stalls beside a silent miner: ${stalls.map(Math.round)} s`);
    expect(stalls.length).toBeLessThanOrEqual(1);
  });

  it('keep their connections on a full line of 56 kbit/s that stalls, but loses nothing', async (context) => {
    const { nodes, internet } = await openHostedTestnet(context, { miners: 3, lightNodes: 1 });
    const [reference, , ...slow] = nodes;
    await startMesh(nodes, 'log.level=debug');
    const before = new Set((await Promise.all(slow.map(listConnections))).flat());
    const throttle = (kbitPerSecond: number) =>
      Promise.all(slow.map(({ machine }) => internet.throttle(machine, kbitPerSecond, 3_600)));

    // An echo keeps two seconds' worth of bytes in each queue. BBR would hold some of them back.
    const server = await internet.addHost('server', [`${PUBLIC_V4}.201`]);
    await server.shell(`ip route replace ${PUBLIC_V4}.0/24 dev wan congctl reno`);
    await throttle(56);
    for (const node of slow) {
      await listen(node, 'socket.pipe(socket)');
      const echo = `const s = net.connect(5000, '${node.address}'); s.write(Buffer.alloc(14_000)); s.pipe(s)`;
      server.start(process.execPath, '-e', echo);
    }
    await delay(90_000);
    for (const node of slow) await waitForHeight(node, (await readChain(reference)).height);

    // The line can deliver 630 kB in that time.
    for (const { machine } of slow)
      expect((await internet.readThrottle(machine)).bytes).toBeGreaterThan(500_000);

    // A stall makes connections silent, but is no reason to close them.
    const silences = slow.map(countSilences);
    await throttle(1);
    await waitUntil('peers fall silent', () => slow.every((node, i) => countSilences(node) > silences[i]));
    await throttle(1_000);
    await waitForOneTip(nodes);
    await waitForFinality(reference);
    for (const { machine } of slow) expect((await internet.readThrottle(machine)).drops).toBe(0);

    const after = new Set((await Promise.all(slow.map(listConnections))).flat());
    expect([...before.difference(after)]).toEqual([]);
    expect(after.difference(before).size).toBeLessThanOrEqual(2);
    expect(nodes.map(countLostPeers)).toEqual([0, 0, 0, 0]);
  });

  // The flood costs a fifth of all packets. TCP's back-off then stalls connections for so long that they are rightly
  // replaced or closed, any number of them.
  it('catch up while a flood overflows the queue at 56 kbit/s, and regain their peers', async (context) => {
    const { nodes, internet } = await openHostedTestnet(context, { miners: 3, lightNodes: 1 });
    const [reference, , ...slow] = nodes;
    await startMesh(nodes);

    const floods = [];
    for (const node of slow) {
      await internet.throttle(node.machine, 56, 2);
      await listen(node, 'socket.resume()');
      floods.push(reference.machine.start('bash', '-c', `exec cat /dev/zero >/dev/tcp/${node.address}/5000`));
    }
    await delay(90_000);
    for (const node of slow) await waitForHeight(node, (await readChain(reference)).height);
    for (const { machine } of slow) expect((await internet.readThrottle(machine)).drops).toBeGreaterThan(0);

    for (const flood of floods) await stopProgram(flood, 'SIGKILL');
    await waitForMesh(nodes);
    await waitForOneTip(nodes);
    await waitForFinality(reference);
  });

  it('form a line that carries an order, rejoins after its middle dies, and passes silent seeds', async (context) => {
    const { nodes, internet } = await openHostedTestnet(context, { miners: 4, lightNodes: 1 });
    const [first, , middle, last, home] = nodes;
    const listNeighbours = (node) => nodes.filter((_, i) => Math.abs(i - nodes.indexOf(node)) === 1);
    const start = (node, seeds = listNeighbours(node).map((other) => other.seed())) =>
      node.start(
        `p2p.seeds=${JSON.stringify(seeds)}`,
        `p2p.allowedPeers=${JSON.stringify(listNeighbours(node).map((other) => other.peerId()))}`,
      );

    // An agent's own orders could conflict with the test's.
    for (const { dataDir } of nodes) {
      const path = join(dataDir, 'node.json');
      writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), household: null }));
    }

    // The light node's seed is down at first.
    await start(home);
    await Promise.all(nodes.slice(0, 4).map((node) => start(node)));
    await waitForHeight(home, 8);
    for (const node of nodes) {
      expect(await listPeerIds(node)).toEqual(
        listNeighbours(node)
          .map((other) => other.peerId())
          .sort(),
      );
    }

    const { id } = await home.call('market_submitOrder', {
      side: 'buy',
      energyWh: 300,
      limitMicroEurPerKwh: 200_000,
    });
    await expect.poll(() => first.call('tx_get', { id }), { interval: 500 }).toMatchObject({ id });

    await middle.stop('SIGKILL');
    await delay(25_000);
    expect((await readChain(first)).hash).not.toBe((await readChain(home)).hash);
    await start(middle);
    await waitForOneTip(nodes);
    await waitForFinality(home);

    const silent = [201, 202, 203].map((host) => `${PUBLIC_V4}.${host}`);
    for (const [i, address] of silent.entries()) await internet.addHost(`silent${i}`, [address]);
    await internet.drop(`ip daddr { ${silent} }`);
    await start(
      home,
      silent.map((address) => last.seed(address)),
    );
    await waitForHeight(home, (await readChain(last)).height + 1);
  });
});
