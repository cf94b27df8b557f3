/** Asks the home's router, by UPnP, to forward the announced ports to this node. Loaded only for `p2p.upnp`. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv4 } from 'node:net';
import { type UPnPNATClient, type UPnPNATComponents, uPnPNAT } from '@libp2p/upnp-nat';
import { multiaddr } from '@multiformats/multiaddr';
import { asError } from './frames.ts';
import { isPrivateAddress } from './private-address.ts';
import type { Settings } from './settings.ts';

const TIMEOUT_MS = 10_000;
/** A mapping lasts an hour, but a router forgets it when it restarts. */
const RENEW_MS = 300_000;
const RETRY_MS = 30_000;

type Gateway = Awaited<ReturnType<UPnPNATClient['getGateway']>>;

export interface PortMapping {
  start(): void;
  stop(): void;
  /** Why the last attempt failed; null after a success and before the first result. */
  failure(): string | null;
}

function splitAddress(address: string): { kind: string; host: string; port: number } {
  const [host, tcp] = multiaddr(address).getComponents();
  return { kind: host!.name, host: host!.value!, port: Number(tcp!.value) };
}

/** Fetch hides the reason in `cause`. */
function describe(error: unknown): string {
  const { message, cause } = asError(error);
  return cause === undefined ? message : `${message}: ${describe(cause)}`;
}

async function findGateway(client: UPnPNATClient, urls: readonly string[]): Promise<Gateway> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  if (urls.length > 0) {
    return Promise.any(urls.map((url) => client.getGateway(new URL(url), { signal }))).catch(({ errors }) => {
      throw new Error('no router of p2p.gateways can be used', { cause: errors[0] });
    });
  }

  for await (const gateway of client.findGateways({ signal })) {
    if (gateway.family === 'IPv4') return gateway;
  }
  throw new Error('no router answered the search for UPnP (IGD version 2)');
}

/** This machine's address on the router's network. Connecting a UDP socket sends nothing. */
async function findLocalHost(gateway: Gateway): Promise<string> {
  const socket = createSocket('udp4');
  try {
    socket.connect(9, gateway.host);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}

async function mapPorts(client: UPnPNATClient, { listen, announce, upnp }: Settings): Promise<void> {
  const local = [listen ?? []]
    .flat()
    .map(splitAddress)
    .find(({ host }) => isIPv4(host) && !host.startsWith('127.'));
  const announced = announce.map(splitAddress).filter(({ kind }) => !kind.endsWith('6'));
  if (announced.length === 0) throw new Error('p2p.announce has no IPv4 address or name');
  if (local === undefined) throw new Error('p2p.host is no IPv4 address that the router can reach');
  if (local.port === 0) throw new Error('p2p.port is 0, so the port changes with every start');

  const gateway = await findGateway(client, upnp!.gateways);
  const host = local.host === '0.0.0.0' ? await findLocalHost(gateway) : local.host;

  for (const port of new Set(announced.map((address) => address.port))) {
    const options = { externalPort: port, autoRefresh: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    const { externalHost, externalPort } = await gateway.map(local.port, host, options).catch((cause) => {
      throw new Error(`the router at ${gateway.host} did not forward port ${port}`, { cause });
    });

    if (externalPort !== port) throw new Error(`the router already forwards port ${port} to another device`);
    if (isIPv4(externalHost) && isPrivateAddress(`/ip4/${externalHost}`)) {
      throw new Error(`the router is behind another NAT: its outside address is ${externalHost}`);
    }
  }
}

/**
 * A libp2p service. It uses only the library's client, because the library's own service skips announced addresses and
 * reports no errors.
 */
export function createPortMapping(components: UPnPNATComponents, settings: Settings): PortMapping {
  const client = uPnPNAT({ portMappingDescription: 'Wattmesh' })(components).portMappingClient;
  let failure: string | null | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  const renew = async (): Promise<void> => {
    const result = await mapPorts(client, settings).then(() => null, describe);
    if (isStopped) return;

    if (result !== failure && result === null) settings.log('info', 'port mapped by the router', {});
    else if (result !== failure) settings.log('warn', 'port not mapped by the router', { cause: result });
    failure = result;
    timer = setTimeout(renew, result === null ? RENEW_MS : RETRY_MS);
  };

  return {
    start: () => void renew(),
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
    failure: () => failure ?? null,
  };
}
