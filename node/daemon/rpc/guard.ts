/** Access control from the request headers, before the body is read. */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import type { ErrorCode } from '../../platform/util/error-codes/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { bindHost, canonicalHost } from '../../platform/util/hosts.ts';
import { KEY_PROTOCOL } from './key-protocol.ts';
import type { Access, PrivateReads } from './schema/method.ts';
import type { Token } from './token.ts';

export interface GuardOptions {
  /** The address the server is bound to. */
  host: string;
  token: Token;
  /** It follows the key's file, so that replacing the key takes effect at once. */
  isReadKey(given: string): boolean;
  privateReads: PrivateReads;
  /** Accept any IP address in Host: DNS rebinding only affects names. */
  nonLoopback: boolean;
  /** Further names of this node, as in a network of containers. */
  allowedHosts: readonly string[];
  /** Other websites whose pages may call this server. */
  corsOrigins?: readonly string[] | undefined;
}

/** Some clients of Java and Python send the second. A web form can send neither. */
export const JSON_TYPES = ['application/json', 'application/json-rpc'];

export interface Caller {
  readonly access: Access;
  readonly withheld: PrivateReads;
  /** Only with the read key: whether it has been replaced since. */
  readonly isRevoked?: () => boolean;
}

type Refusal = { status: number; error: WattmeshError };
export type AccessDecision = Caller | Refusal;
type HostOptions = Omit<GuardOptions, 'token' | 'isReadKey' | 'privateReads'>;

/** As `checkSource`, and refuses a wrong token or read key. */
export function checkHeaders(
  method: string,
  headers: IncomingHttpHeaders,
  options: GuardOptions,
): AccessDecision {
  return checkSource(method, headers, options) ?? identifyCaller(headers, options);
}

/** Refuses a foreign Host (DNS rebinding), a foreign Origin and a body that is not JSON. */
export function checkSource(
  method: string,
  headers: IncomingHttpHeaders,
  options: HostOptions,
): Refusal | null {
  const { host } = headers;
  if (host === undefined || !isAllowedHost(hostName(host), options)) {
    return refuse(403, {
      code: 'RPC_FORBIDDEN_HOST',
      message: 'the Host header is not allowed',
      remedy: 'use localhost, 127.0.0.1, [::1] or the bound address, or add the name to rpc.allowedHosts',
    });
  }

  const { origin } = headers;
  if (origin !== undefined && !isOwnOrigin(origin, host) && !options.corsOrigins?.includes(origin)) {
    return refuse(403, {
      code: 'RPC_FORBIDDEN_ORIGIN',
      message: 'cross-origin requests are not allowed',
      remedy:
        'open the page from the node itself, or add its origin to rpc.corsOrigins; a reverse proxy must forward the Host header with its port',
    });
  }

  const mediaType = (headers['content-type'] ?? '').split(';')[0]!.trim().toLowerCase();
  if (method === 'POST' && !JSON_TYPES.includes(mediaType)) {
    return refuse(415, {
      code: 'RPC_INVALID_REQUEST',
      message: 'the content type must be application/json',
      remedy: 'send the header "Content-Type: application/json"',
    });
  }

  return null;
}

/** Null unless the origin is named. */
export function listCorsHeaders(
  { origin }: IncomingHttpHeaders,
  { corsOrigins }: HostOptions,
): Record<string, string> | null {
  if (origin === undefined || !corsOrigins?.includes(origin)) return null;

  return {
    'access-control-allow-origin': origin,
    'access-control-allow-methods': 'GET, POST',
    'access-control-allow-headers': 'authorization, content-type, x-wattmesh-token',
    'access-control-max-age': '600',
    vary: 'origin',
  };
}

/** Either scheme is accepted because a reverse proxy may terminate TLS. Browsers omit the default port. */
function isOwnOrigin(origin: string, host: string): boolean {
  const own = [`http://${host}`, `https://${host}`];
  const given = origin.toLowerCase();
  return own.some(
    (url) => given === url.toLowerCase() || (URL.canParse(url) && given === new URL(url).origin),
  );
}

/** A login that a reverse proxy checked and forwarded. It grants nothing here. */
function isProxyLogin(authorization: string): boolean {
  const basic = /^Basic +(\S+)$/i.exec(authorization)?.[1];
  if (basic !== undefined) return Buffer.from(basic, 'base64').includes(':');
  // A JSON Web Token has three parts; the node's token contains no dot.
  return /^(?:(?:Digest|Negotiate|NTLM) +\S|Bearer +[\w-]+\.[\w-]+\.[\w-]+$)/i.test(authorization);
}

/** The status for a caller that lacks a secret. A 401 would make a browser discard its login to the proxy. */
export function chooseLockedStatus({ authorization }: IncomingHttpHeaders): number {
  return authorization !== undefined && isProxyLogin(authorization) ? 403 : 401;
}

function findOfferedKey(headers: IncomingHttpHeaders): string | undefined {
  const offers = headers['sec-websocket-protocol']?.split(',').map((offer) => offer.trim());
  return offers?.find((offer) => offer.startsWith(KEY_PROTOCOL))?.slice(KEY_PROTOCOL.length);
}

/** `X-Wattmesh-Token` and a WebSocket's subprotocol outrank `Authorization`, which a proxy may occupy. */
function identifyCaller(headers: IncomingHttpHeaders, options: GuardOptions): AccessDecision {
  const { authorization } = headers;
  const explicit = headers['x-wattmesh-token'] ?? findOfferedKey(headers);
  const isAnonymous = authorization === undefined || isProxyLogin(authorization);
  if (explicit === undefined && isAnonymous) return { access: 'read', withheld: options.privateReads };

  const given = String(explicit ?? /^Bearer +(\S+)$/i.exec(authorization ?? '')?.[1] ?? '');
  if (options.token.matches(given)) return { access: 'admin', withheld: 'none' };

  const isRevoked = (): boolean => !options.isReadKey(given);
  if (!isRevoked()) return { access: 'read', withheld: 'none', isRevoked };

  // A 401 is about `Authorization`: a browser would discard the proxy's login that it sent there.
  return refuse(explicit === undefined ? 401 : 403, {
    code: 'RPC_UNAUTHORISED',
    message: 'invalid token or read key',
    remedy: 'read its file again: every start writes a new token, and the read key may have been replaced',
  });
}

function refuse(status: number, fields: { code: ErrorCode; message: string; remedy: string }): Refusal {
  return { status, error: new WattmeshError(fields) };
}

/** The name without the port; an IPv6 address without its brackets. */
function hostName(host: string): string {
  return canonicalHost(host.replace(/:\d+$/, ''));
}

function isAllowedHost(name: string, options: HostOptions): boolean {
  if (name === 'localhost' || name === '127.0.0.1' || name === '::1') return true;
  if (name === canonicalHost(options.host) || options.allowedHosts.includes(name)) return true;
  return options.nonLoopback && isIP(name) !== 0;
}

export function isLoopback(host: string): boolean {
  const bound = bindHost(host);
  return bound === '::1' || (isIP(bound) === 4 && bound.startsWith('127.'));
}
