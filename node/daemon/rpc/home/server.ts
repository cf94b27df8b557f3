/** The listener for the home network: the page "My home" and, after a login, its document. It has no JSON-RPC. */
import { type AddressInfo, BlockList, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { markBug } from '../../../platform/util/bugs.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { bindHost, hostAndPort, listenerUrl } from '../../../platform/util/hosts.ts';
import { checkSource } from '../guard.ts';
import { addTurns, createApp, setRefusalStatus } from '../http-app.ts';
import { DEFAULT_LIMITS } from '../limits.ts';
import type { Log } from '../log.ts';
import { createPages, HOME_FILE } from '../pages.ts';
import type { HomeDocument } from './document.ts';
import { createLogin, type Login, SESSION_MS } from './login.ts';

export interface HomeServerOptions {
  host: string;
  port: number;
  allowedHosts: readonly string[];
  /** The file with the password's hash. */
  passwordPath: string;
  pagesDir: string | null;
  document(): Promise<HomeDocument>;
  nowMs(): number;
  log: Log;
}

const LIMITS = { ...DEFAULT_LIMITS, maxBodyBytes: 1024, maxConnections: 64 };
const STATUS_OF = { wrong: 401, locked: 429, unset: 503 } as const;

/** Loopback, private and link-local ranges, and 100.64.0.0/10, which VPNs use. */
const LOCAL_RANGES =
  '127.0.0.0/8 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 169.254.0.0/16 100.64.0.0/10 ::1/128 fc00::/7 fe80::/10';
const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv6(address) ? 'ipv6' : 'ipv4');
const LOCAL = new BlockList();
for (const range of LOCAL_RANGES.split(' ')) {
  const [address, prefix] = range.split('/') as [string, string];
  LOCAL.addSubnet(address, Number(prefix), familyOf(address));
}

export const isLocalAddress = (address: string): boolean =>
  LOCAL.check(address.replace(/%.*/, ''), familyOf(address.replace(/%.*/, '')));

/** A browser shares cookies between the ports of a host, so two nodes on one computer need two names. */
const nameCookie = ({ port }: FastifyRequest): string => (port ? `wattmesh_home_${port}` : 'wattmesh_home');

const sessionOf = (request: FastifyRequest): string =>
  new RegExp(`(?:^|; *)${nameCookie(request)}=([0-9a-f]{64})(?:;|$)`).exec(
    request.headers.cookie ?? '',
  )?.[1] ?? '';

/** `Secure` only behind a TLS proxy: over HTTP a browser would drop the cookie. */
function cookieOf(request: FastifyRequest, session: string, maxAgeMs: number): string {
  const secure = request.headers.origin?.startsWith('https:') ? '; Secure' : '';
  return `${nameCookie(request)}=${session}; Max-Age=${maxAgeMs / 1000}; Path=/; HttpOnly; SameSite=Strict${secure}`;
}

function refuse(reply: FastifyReply, status: number, text: string): FastifyReply {
  return reply.code(status).header('connection', 'close').type('text/plain; charset=utf-8').send(`${text}\n`);
}

function addGuards(app: FastifyInstance, { host, allowedHosts, log }: HomeServerOptions): void {
  const machine = hostname().toLowerCase();
  const guard = { host, nonLoopback: true, allowedHosts: [...allowedHosts, machine, `${machine}.local`] };

  app.addHook('onRequest', async (request, reply) => {
    reply.headers({
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      'cross-origin-resource-policy': 'same-origin',
    });

    if (!isLocalAddress(request.socket.remoteAddress ?? '')) {
      return refuse(reply, 403, 'This page is available on the home network only.');
    }

    const refusal = checkSource(request.method, request.headers, guard);
    if (refusal === null) return;

    const remedy =
      refusal.error.code === 'RPC_FORBIDDEN_HOST'
        ? "use the node's IP address, or add this name to homePage.allowedHosts"
        : refusal.error.remedy;
    return refuse(reply, refusal.status, `${refusal.error.message}: ${remedy}`);
  });

  app.setNotFoundHandler((_request, reply) => refuse(reply, 404, 'Not found.'));
  app.setErrorHandler((error: Error & { statusCode?: number }, _request, reply) => {
    if (error.statusCode !== undefined && error.statusCode < 500) {
      return refuse(reply, error.statusCode, 'Malformed request.');
    }

    log('error', 'the page "My home" failed', markBug(error));
    return refuse(reply, 500, 'The node failed; node.log has the cause.');
  });
}

function addLoginRoutes(app: FastifyInstance, login: Login, log: Log): void {
  app.post('/login', (request, reply) => {
    const password = (request.body as { password?: unknown } | null)?.password;
    if (typeof password !== 'string') return refuse(reply, 400, 'Malformed request.');

    const result = login.logIn(password, request.ip);
    if ('session' in result) {
      return reply
        .code(204)
        .header('set-cookie', cookieOf(request, result.session, SESSION_MS))
        .send();
    }

    if (result.refused === 'wrong') log('warn', 'wrong password for "My home"', { address: request.ip });
    return setRefusalStatus(reply, STATUS_OF[result.refused]).send(result);
  });

  app.post('/logout', (request, reply) => {
    login.logOut(sessionOf(request));
    return reply
      .code(204)
      .header('set-cookie', cookieOf(request, '', 0))
      .send();
  });
}

/** The page's files are the same on every node and hold no data, so they need no login. */
export function createHomeApp(options: HomeServerOptions): FastifyInstance {
  const http = createApp(LIMITS);
  const { app } = http;
  const pages = createPages(options.pagesDir);
  const login = createLogin(options.passwordPath, options.nowMs);

  addGuards(app, options);
  addTurns(http, (reply) => refuse(reply, 503, 'The node is busy. Try again in a moment.'));
  addLoginRoutes(app, login, options.log);

  const serve = (path: string, request: FastifyRequest, reply: FastifyReply): FastifyReply =>
    pages.serve(path, request, reply) ? reply : refuse(reply, 404, 'Not found.');
  for (const path of ['/', '/home']) app.get(path, (request, reply) => serve(HOME_FILE, request, reply));
  app.get<{ Params: { name: string } }>('/assets/:name', (request, reply) =>
    /^[\w.-]+\.(?:js|css|svg)$/.test(request.params.name)
      ? serve(`/assets/${request.params.name}`, request, reply)
      : refuse(reply, 404, 'Not found.'),
  );

  app.get('/home.json', async (request, reply) => {
    const session = sessionOf(request);
    if (login.isValid(session)) return { ...(await options.document()), isLoggedIn: true };

    // A logout deletes the cookie, so a phone that still has one lost its session to a restart or a new password.
    return setRefusalStatus(reply, 401).send({ refused: 'login', ...(session !== '' && { hasEnded: true }) });
  });

  return app;
}

/** Throws HOME_PAGE_LISTEN_FAILED. */
export async function startHomeServer(
  options: HomeServerOptions,
): Promise<{ url: string; stop(): Promise<void> }> {
  const { host, port } = options;
  const app = createHomeApp(options);
  try {
    await app.listen({ host: bindHost(host), port });
  } catch (cause) {
    throw new WattmeshError({
      code: 'HOME_PAGE_LISTEN_FAILED',
      message: `the page "My home" cannot listen on ${hostAndPort(host, port)}: ${(cause as Error).message}`,
      remedy: 'choose another port with "wattmesh member phone --port PORT", or turn it off with --off',
      cause,
    });
  }

  return {
    url: listenerUrl('http', host, (app.server.address() as AddressInfo).port),
    async stop() {
      const closed = app.close();
      app.server.closeAllConnections();
      await closed;
    },
  };
}
