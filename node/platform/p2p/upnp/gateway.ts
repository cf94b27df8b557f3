/**
 * Finds a router and calls its actions (UPnP Internet Gateway Device, versions 1 and 2). libp2p's client knows only
 * version 2, lets the router choose another port, and ends the process if it cannot bind UDP port 1900.
 */
import { createSocket, type Socket } from 'node:dgram';
import { on, once, setMaxListeners } from 'node:events';
import { type IncomingMessage, type RequestOptions, request } from 'node:http';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { readDescription, readField, readSearchAnswer, type Service } from './documents.ts';

const SSDP = { host: '239.255.255.250', port: 1900 } as const;
const MAX_ANSWER_CHARS = 262_144;
const MAX_DEVICES = 16;

export interface Gateway extends Service {
  /** This machine's address on the router's network. */
  readonly localHost: string;
  /** The router's outside address; null if it reports none. */
  readonly outsideHost: string | null;
}

export class ActionRefused extends Error {
  /** UPnP's error code, or else the HTTP status. */
  readonly code: number;

  constructor(code: number, description: string) {
    super(`error ${code} ${description}`.trim());
    this.code = code;
  }
}

async function fetchText(url: URL, options: RequestOptions, body?: string) {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { ...options, agent: false, family: 4 }, resolve)
      .on('error', reject)
      .end(body);
  });
  const localHost = response.socket.localAddress!;

  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk;
    if (text.length > MAX_ANSWER_CHARS) throw new Error(`the answer of ${url.host} is too long`);
  }
  return { status: response.statusCode!, text, localHost };
}

/**
 * Calls an action of the router and returns the answer's XML. `fields` must be in the standard's order, and are not
 * escaped.
 */
export async function callAction(
  { type, controlUrl }: Service,
  action: string,
  fields: Record<string, string | number>,
  signal: AbortSignal,
): Promise<string> {
  const content = Object.entries(fields).map(([name, value]) => `<${name}>${value}</${name}>`);
  const body =
    '<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" ' +
    's:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/">' +
    `<s:Body><u:${action} xmlns:u="${type}">${content.join('')}</u:${action}></s:Body></s:Envelope>`;
  const headers = { 'Content-Type': 'text/xml; charset="utf-8"', SOAPAction: `"${type}#${action}"` };

  const { status, text } = await fetchText(controlUrl, { method: 'POST', headers, signal }, body);
  if (status === 200) return text;
  throw new ActionRefused(
    Number(readField(text, 'errorCode')) || status,
    readField(text, 'errorDescription'),
  );
}

/**
 * Reads a router's description and picks the service that forwards ports. A router may list a service for each kind of
 * line; the one in use has an outside address.
 */
export async function openGateway(location: URL, signal: AbortSignal): Promise<Gateway> {
  const { text, localHost } = await fetchText(location, { signal });
  const services = readDescription(text, location);
  if (services[0] === undefined) throw new Error(`${location} describes no service that forwards ports`);

  for (const service of services) {
    try {
      const answer = await callAction(service, 'GetExternalIPAddress', {}, signal);
      const outsideHost = readField(answer, 'NewExternalIPAddress');
      if (isIPv4(outsideHost) && outsideHost !== '0.0.0.0') return { ...service, localHost, outsideHost };
    } catch (error) {
      if (!(error instanceof ActionRefused)) throw error;
    }
  }
  return { ...services[0], localHost, outsideHost: null };
}

function sendSearch(socket: Socket, version: number): void {
  const lines = [
    'M-SEARCH * HTTP/1.1',
    `HOST: ${SSDP.host}:${SSDP.port}`,
    'MAN: "ssdp:discover"',
    'MX: 2',
    `ST: urn:schemas-upnp-org:device:InternetGatewayDevice:${version}`,
  ];
  socket.send(`${lines.join('\r\n')}\r\n\r\n`, SSDP.port, SSDP.host);
}

/**
 * Searches for routers from one local address. Routers answer to the port that asked, so any free one will do. Ends
 * only with `signal` or a socket error.
 */
async function searchFrom(
  host: string,
  signal: AbortSignal,
  onDevice: (location: URL) => void,
): Promise<void> {
  await using socket = createSocket('udp4');
  await once(socket.bind(0, host), 'listening');
  socket.setMulticastInterface(host);
  for (const version of [2, 1]) sendSearch(socket, version);

  for await (const [answer, sender] of on(socket, 'message', { signal })) {
    const location = readSearchAnswer(String(answer), sender.address);
    if (location !== null) onDevice(location);
  }
}

/** Returns the first router on the network of `host`, or on any network for 0.0.0.0. Other devices may answer too. */
export async function searchGateway(host: string, signal: AbortSignal): Promise<Gateway> {
  const found = Promise.withResolvers<Gateway>();
  const ended = new AbortController();
  const searching = AbortSignal.any([signal, ended.signal]);
  const tried = new Set<string>();
  let cause: unknown;

  const noteFailure = (error: unknown): void => {
    if (!searching.aborted) cause = error;
  };
  const tryDevice = (location: URL): void => {
    if (tried.has(location.href) || tried.size >= MAX_DEVICES) return;
    tried.add(location.href);
    openGateway(location, searching).then(found.resolve, noteFailure);
  };

  // A host with containers has many networks, and each search listens to the signal.
  setMaxListeners(0, searching);
  const searches = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ address, internal }) => !internal && isIPv4(address) && [address, '0.0.0.0'].includes(host))
    .map(({ address }) => searchFrom(address, searching, tryDevice).catch(noteFailure));
  void Promise.all(searches).then(() => found.reject(new Error('no router answered the search', { cause })));
  return found.promise.finally(() => ended.abort());
}
