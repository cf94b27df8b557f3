/** The findings of `wattmesh doctor` about the ports of a stopped node. */
import { once } from 'node:events';
import { createServer, type ListenOptions, type Server } from 'node:net';
import { requireLoopback, rpcListenError } from '../../../daemon/rpc/listen-rules.ts';
import { checkNeed } from '../../../daemon/setup/start/access.ts';
import { brokerListenError } from '../../../home/metering/broker-port.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { choosePorts, type Listener } from '../../../inputs/config/kept-ports.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { READ } from '../../../platform/files/path-access.ts';
import { p2pListenError, resolveAddressOptions } from '../../../platform/p2p/addresses/listen-address.ts';
import { bindHost, hostAndPort } from '../../../platform/util/hosts.ts';
import { type Finding, finding, toBadFinding } from './checks.ts';

/** Resolves to the system's error, or to null once it holds the port. */
type Listen = (options: ListenOptions) => Promise<NodeJS.ErrnoException | null>;

function describeFree(name: string, { host, port }: Listener): Finding {
  const where = port === 0 ? `any free port on ${host}` : hostAndPort(host, port);
  return finding(`port ${name}`, 'ok', `${where} is free`);
}

async function checkBroker({ metering }: NodeConfig, listen: Listen): Promise<Finding[]> {
  if (metering?.broker !== 'embedded') return [];

  const error = await listen({ host: bindHost(metering.host), port: metering.port });
  return [
    error ? toBadFinding('port mqtt', brokerListenError(error, metering)) : describeFree('mqtt', metering),
  ];
}

async function checkP2p({ p2p }: NodeConfig, listen: Listen): Promise<Finding> {
  try {
    const addresses = (await resolveAddressOptions(p2p)).listen;
    if (addresses === null) return finding('port p2p', 'ok', 'none is needed: this node only dials out');

    // Of several addresses the first is IPv4, and the network starts without the others.
    const [, family, host = ''] = [addresses].flat()[0]!.split('/');
    const error = await listen({ host, port: p2p.port, ipv6Only: family === 'ip6' });
    if (error !== null) throw p2pListenError(error, addresses);

    return describeFree('p2p', { host: p2p.host === '*' ? host : p2p.host, port: p2p.port });
  } catch (error) {
    return toBadFinding('port p2p', error);
  }
}

async function checkRpc({ rpc }: NodeConfig, listen: Listen): Promise<Finding> {
  try {
    requireLoopback(rpc);
    const error = await listen({ host: bindHost(rpc.host), port: rpc.port });
    if (error !== null) throw rpcListenError(error, rpc);

    return describeFree('rpc', rpc);
  } catch (error) {
    return toBadFinding('port rpc', error);
  }
}

async function checkHomePage({ homePage }: NodeConfig, listen: Listen): Promise<Finding[]> {
  if (homePage === undefined) return [];

  const error = await listen({ host: bindHost(homePage.host), port: homePage.port });
  if (error === null) return [describeFree('home', homePage)];

  const detail = `the node would start without the page "My home": ${error.message}`;
  return [finding('port home', 'note', detail, 'choose another port: wattmesh member phone --port PORT')];
}

/** Binds the ports in the order of a start and holds them all, because two settings may name the same one. */
export async function checkPorts(settings: NodeConfig, dataDir: string): Promise<Finding[]> {
  // Before the first start, no port is kept, and any free one will do.
  const config = structuredClone(settings);
  const { ports } = dataFolder(dataDir);
  const isKept = checkNeed({ path: ports, kind: 'file', rights: READ, isRequired: true }, dataDir) === null;
  const changes = isKept ? (await choosePorts(config, ports)).changes : [];

  // A start would draw another substitute than this one.
  for (const listener of [config.metering, config.p2p, config.rpc, config.homePage])
    if (listener && changes.some(({ port }) => port === listener.port)) listener.port = 0;

  const held: Server[] = [];
  const listen: Listen = (options) =>
    new Promise((resolve) => {
      // A meter that keeps retrying would otherwise keep the port open.
      const server = createServer((socket) => socket.destroy());
      server.once('error', resolve);
      server.listen({ ...options, exclusive: true }, () => {
        held.push(server);
        resolve(null);
      });
    });

  try {
    return [
      ...changes.map(({ cause }) =>
        finding(
          'ports',
          'note',
          `${cause}, so a start would use another port`,
          "correct that, or tell the port's users the new one after the start",
        ),
      ),
      ...(await checkBroker(config, listen)),
      await checkP2p(config, listen),
      await checkRpc(config, listen),
      ...(await checkHomePage(config, listen)),
    ];
  } finally {
    await Promise.all(held.map((server) => once(server.close(), 'close')));
  }
}
