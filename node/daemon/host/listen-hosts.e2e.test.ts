import { networkInterfaces } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../home/metering/broker.ts';
import { connect } from '../../home/metering/connection.ts';
import { brokerPassword } from '../../home/metering/credentials.ts';
import { silentLog as log } from '../../home/metering/testing/helpers.ts';
import { listenHost } from '../../inputs/config/fields.ts';
import { resolveListenAddress } from '../../platform/p2p/addresses/listen-address.ts';
import { createTestCluster } from '../../platform/p2p/testing/nodes.ts';
import { listenerUrl } from '../../platform/util/hosts.ts';
import { until } from '../../platform/util/testing/until.ts';
import { createRpcClient } from '../rpc/client.ts';
import { startTestServer } from '../rpc/testing/server.ts';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((entry) => entry?.address === '::1');

describe.each([
  ['localhost', '127.0.0.1'],
  ['LocalHost', '127.0.0.1'],
  ['::1', '[::1]'],
  ['[::1]', '[::1]'],
  ['0:0:0:0:0:0:0:1', '[::1]'],
])('listening on %s', (host, inUrl) => {
  const test = it.runIf(hasIpv6 || !host.includes(':'));

  test('connects two peers', async () => {
    const cluster = createTestCluster();
    onTestFinished(() => cluster.stopAll());
    const listen = await resolveListenAddress(host, 0);
    const first = await cluster.node({ listen });
    const second = await cluster.node({ listen, seeds: [first.address()] });
    await until('connected', () => first.upPeers().length === 1 && second.upPeers().length === 1);
  });

  test('serves JSON-RPC at the reported URL', async () => {
    const { url, port } = await startTestServer({ host });
    expect(url).toBe(`http://${inUrl}:${port}`);
    expect(await createRpcClient({ url }).call('node_info', {})).toMatchObject({ name: 'node-03' });
  });

  test('serves MQTT at the reported URL', async () => {
    const secret = new Uint8Array(32);
    const broker = await startBroker({
      host,
      port: 0,
      meters: [],
      meterOf: () => null,
      secret,
      receive: async () => {},
      log,
    });
    onTestFinished(() => broker.close());
    expect(broker.url).toBe(`mqtt://${inUrl}:${broker.port}`);
    const client = { username: 'reader', password: brokerPassword(secret, 'reader') };
    const connection = await connect({ url: broker.url, client, onUp() {}, log });
    onTestFinished(() => connection.close());
    await until('connected', connection.isUp);
  });
});

it.each([
  ['0.0.0.0', '/ip4/0.0.0.0/tcp/7', 'http://127.0.0.1:7'],
  ['::', '/ip6/::/tcp/7', 'http://[::1]:7'],
  ['2001:DB8:0::1', '/ip6/2001:db8::1/tcp/7', 'http://[2001:db8::1]:7'],
])('formats %s as %s and %s', async (host, multiaddress, url) => {
  expect(await resolveListenAddress(listenHost.parse(host), 7)).toBe(multiaddress);
  expect(listenerUrl('http', host, 7)).toBe(url);
});

it('resolves a name in p2p.host, or reports why it cannot', async () => {
  expect(
    await resolveListenAddress('pi.example', 7, async () => ({ address: '2001:db8::2', family: 6 })),
  ).toBe('/ip6/2001:db8::2/tcp/7');
  await expect(
    resolveListenAddress('pi.example', 7, () => Promise.reject(new Error('ENOTFOUND'))),
  ).rejects.toMatchObject({
    code: 'P2P_LISTEN_FAILED',
    message: expect.stringContaining('"pi.example": ENOTFOUND'),
  });
});

it.each(['http://localhost', 'localhost:4001', '[::1]:4001', '/ip4/0.0.0.0', '192.168.1.300', 'a b'])(
  'rejects the host setting %s',
  (host) => expect(listenHost.safeParse(host).success).toBe(false),
);
