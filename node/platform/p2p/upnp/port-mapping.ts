/** Asks the home's router, by UPnP, to forward the announced ports to this node. Loaded only for `p2p.upnp`. */
import { isIPv4 } from 'node:net';
import { multiaddr } from '@multiformats/multiaddr';
import { isPrivateAddress } from '../addresses/private-address.ts';
import type { PortMappingFailure } from '../interface.ts';
import type { Settings } from '../settings.ts';
import { asError } from '../transport/frames.ts';
import { readField } from './documents.ts';
import { ActionRefused, callAction, type Gateway, openGateway, searchGateway } from './gateway.ts';

const TIMEOUT_MS = 10_000;
const REMOVAL_TIMEOUT_MS = 3_000;
const LEASE_SECONDS = 3_600;
/** A router forgets its mappings when it restarts. */
const RENEW_MS = 300_000;
const RETRY_MS = 30_000;
const DESCRIPTION = 'Wattmesh';
const ERRORS = { conflict: 718, onlyPermanentLeases: 725 } as const;

const REMEDIES = {
  settings: 'correct that setting, or turn p2p.upnp off',
  router: 'allow UPnP in the router, or forward the port by hand and turn p2p.upnp off',
  taken:
    "if that was this computer's address, wait up to an hour, and reserve a fixed address for it in the router; otherwise remove that forward, or announce another port",
  nat: 'ask the provider for a public IPv4 address, or forward the port in the outer router too if it is yours; otherwise remove p2p.announce and p2p.upnp, and the node uses relays',
} as const;

export interface PortMapping {
  /**
   * Maps the ports and keeps renewing them. Call once the node listens: a second node that finds the port busy must not
   * remove the first one's mapping.
   */
  start(): void;
  stop(): Promise<void>;
  /** Why the last attempt failed; null after a success and before the first result. */
  failure(): PortMappingFailure | null;
}

interface Mapping {
  readonly gateway: Gateway;
  readonly outsidePort: number;
  readonly host: string;
  readonly port: number;
}

function splitAddress(address: string): { kind: string; host: string; port: number } {
  const [host, tcp] = multiaddr(address).getComponents();
  return { kind: host!.name, host: host!.value!, port: Number(tcp!.value) };
}

function describe(error: unknown): string {
  const { name, message, cause } = asError(error);
  if (name === 'AbortError') return 'no answer in time';
  return cause === undefined ? message : `${message}: ${describe(cause)}`;
}

const fail = (kind: keyof typeof REMEDIES, cause: string): PortMappingFailure => ({
  cause,
  remedy: REMEDIES[kind],
});

const toKey = ({ outsidePort }: Mapping) => ({
  NewRemoteHost: '',
  NewExternalPort: outsidePort,
  NewProtocol: 'TCP',
});

async function findGateway(urls: readonly string[], host: string, signal: AbortSignal): Promise<Gateway> {
  if (urls.length === 0) return searchGateway(host, signal);

  return Promise.any(urls.map((url) => openGateway(new URL(url), signal))).catch(({ errors }) => {
    throw new Error('no router of p2p.gateways can be used', { cause: errors[0] });
  });
}

/** Where the router forwards the outside port now; null if it does not say. */
async function findHolder(mapping: Mapping, signal: AbortSignal) {
  try {
    const entry = await callAction(mapping.gateway, 'GetSpecificPortMappingEntry', toKey(mapping), signal);
    const address = `${readField(entry, 'NewInternalClient')}:${readField(entry, 'NewInternalPort')}`;
    return { address, description: readField(entry, 'NewPortMappingDescription') };
  } catch (error) {
    if (error instanceof ActionRefused) return null;
    throw error;
  }
}

async function addMapping(
  mapping: Mapping,
  seconds: number,
  signal: AbortSignal,
): Promise<PortMappingFailure | null> {
  const { gateway, outsidePort, host, port } = mapping;
  const fields = {
    ...toKey(mapping),
    NewInternalPort: port,
    NewInternalClient: host,
    NewEnabled: 1,
    NewPortMappingDescription: DESCRIPTION,
    NewLeaseDuration: seconds,
  };

  try {
    await callAction(gateway, 'AddPortMapping', fields, signal);
    return null;
  } catch (error) {
    const code = error instanceof ActionRefused ? error.code : null;
    if (code === ERRORS.onlyPermanentLeases && seconds > 0) return addMapping(mapping, 0, signal);

    // Routers also report a conflict for a port that their rules forbid.
    const holder = code === ERRORS.conflict ? await findHolder(mapping, signal) : null;
    if (holder !== null) return fail('taken', `it already forwards port ${outsidePort} to ${holder.address}`);
    return fail(
      'router',
      `the request to ${gateway.controlUrl.hostname} for port ${outsidePort} failed: ${describe(error)}`,
    );
  }
}

/** Removes this node's forward, but none that another device or the router's owner has made. Never rejects. */
async function removeMapping(mapping: Mapping, { log }: Settings): Promise<void> {
  const signal = AbortSignal.timeout(REMOVAL_TIMEOUT_MS);
  try {
    const holder = await findHolder(mapping, signal);
    if (holder?.address !== `${mapping.host}:${mapping.port}` || holder.description !== DESCRIPTION) return;
    await callAction(mapping.gateway, 'DeletePortMapping', toKey(mapping), signal);
  } catch (error) {
    log('warn', 'port mapping not removed', { port: mapping.outsidePort, err: error });
  }
}

function checkOutsideAddress({ outsideHost }: Gateway): PortMappingFailure | null {
  // miniupnpd withholds a private address.
  if (outsideHost === null) {
    return fail(
      'nat',
      "it has no public IPv4 address, so it is behind another NAT, such as the provider's, or offline",
    );
  }
  if (!isPrivateAddress(`/ip4/${outsideHost}`)) return null;
  return fail(
    'nat',
    `it is behind another NAT, such as the provider's: its outside address is ${outsideHost}`,
  );
}

/**
 * Asks the router to forward each announced port. Records in `requested`, by outside port, every mapping that the
 * router may have made.
 */
async function mapPorts(
  settings: Settings,
  requested: Map<number, Mapping>,
  signal: AbortSignal,
): Promise<PortMappingFailure | null> {
  const local = [settings.listen ?? []]
    .flat()
    .map(splitAddress)
    .find(({ host }) => isIPv4(host) && !host.startsWith('127.'));
  const announced = settings.announce.map(splitAddress).filter(({ kind }) => !kind.endsWith('6'));
  if (announced.length === 0) return fail('settings', 'p2p.announce has no IPv4 address or name');
  if (local === undefined) return fail('settings', 'p2p.host is no IPv4 address that the router can reach');

  const gateway = await findGateway(settings.upnp!.gateways, local.host, signal);
  const host = local.host === '0.0.0.0' ? gateway.localHost : local.host;

  // Behind another NAT the ports are still requested, because the outer router may forward them.
  let failure = checkOutsideAddress(gateway);
  for (const outsidePort of new Set(announced.map(({ port }) => port))) {
    const earlier = requested.get(outsidePort);
    if (earlier !== undefined && earlier.host !== host) await removeMapping(earlier, settings);

    const mapping = { gateway, outsidePort, host, port: local.port };
    requested.set(outsidePort, mapping);
    const refusal = await addMapping(mapping, LEASE_SECONDS, signal);
    failure ??= refusal;
  }
  return failure;
}

export function createPortMapping(settings: Settings): PortMapping {
  const requested = new Map<number, Mapping>();
  let failure: PortMappingFailure | null | undefined;
  let attempt: AbortController | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  const renew = async (): Promise<void> => {
    attempt = new AbortController();
    timer = setTimeout(() => attempt?.abort(), TIMEOUT_MS);
    const result = await mapPorts(settings, requested, attempt.signal).catch((error: unknown) =>
      fail('router', describe(error)),
    );
    clearTimeout(timer);
    attempt.abort();
    if (isStopped) return;

    if (result === null && failure !== null) settings.log('info', 'port mapped by the router', {});
    if (result !== null && result.cause !== failure?.cause)
      settings.log('warn', 'port not mapped by the router', { ...result });
    failure = result;
    timer = setTimeout(renew, result === null ? RENEW_MS : RETRY_MS);
  };

  return {
    start: () => void renew(),
    async stop() {
      isStopped = true;
      clearTimeout(timer);
      attempt?.abort();
      await Promise.all([...requested.values()].map((mapping) => removeMapping(mapping, settings)));
    },
    failure: () => failure ?? null,
  };
}
