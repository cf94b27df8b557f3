/** What the node's HTTP listeners share: limits, pipelining, and offers to upgrade. */
import type { IncomingMessage } from 'node:http';
import fastify, { type FastifyInstance, type FastifyReply } from 'fastify';
import { Connections } from './connections.ts';
import type { RpcLimits } from './limits.ts';
import { createRequestClass } from './upgrades.ts';

export interface HttpApp {
  app: FastifyInstance;
  connections: Connections;
}

function asksForWebSocket({ method, headers, url = '' }: IncomingMessage, path: string | undefined): boolean {
  if (method !== 'GET' || headers.upgrade?.toLowerCase() !== 'websocket') return false;

  // The path must be the route's as it stands. The router refuses a malformed one without any hook, and nothing would
  // then close the upgraded socket.
  const relative = URL.canParse(url) ? url.replace(/^https?:\/\/[\w.:[\]-]+/, '') : url;
  return relative.split('?')[0] === path && !relative.includes('#');
}

/** Every offer to upgrade is ignored, except that of a WebSocket at `webSocketPath`. */
export function createApp(limits: RpcLimits, webSocketPath?: string): HttpApp {
  const connections = new Connections(limits);
  // A connection cannot change its protocol while it owes a response.
  const acceptsUpgrade = (request: IncomingMessage): boolean =>
    asksForWebSocket(request, webSocketPath) && !connections.hasResponseDue(request.socket);

  const app = fastify({
    logger: false,
    bodyLimit: limits.maxBodyBytes,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.keepAliveTimeoutMs,
    forceCloseConnections: 'idle',
    // Our schemas are zod's: without this, a second validator and serialiser load at every start.
    schemaController: { compilersFactory: { buildValidator: unused, buildSerializer: unused } },
    http: {
      IncomingMessage: createRequestClass(acceptsUpgrade),
      headersTimeout: limits.headersTimeoutMs,
      connectionsCheckingInterval: Math.min(1000, limits.headersTimeoutMs),
      maxHeaderSize: 16 * 1024,
    },
  });

  app.server.maxHeadersCount = 64;
  connections.attach(app.server);
  return { app, connections };
}

/** Makes pipelined requests take turns. Add it after the checks of access, so that a refused request holds nothing. */
export function addTurns({ app, connections }: HttpApp, refuseBusy: (reply: FastifyReply) => void): void {
  app.addHook('onRequest', (_request, reply, proceed) => {
    if (!connections.enqueue(reply.raw, proceed)) refuseBusy(reply);
  });
  app.addHook('preHandler', ({ body }, reply, proceed) =>
    connections.proceedInTurn(
      reply.raw,
      typeof body === 'string' || Buffer.isBuffer(body) ? body.length : 0,
      proceed,
    ),
  );
}

/** A 401 must name a scheme, or some clients report a protocol error. `Basic` would open a browser's login dialog. */
export function setRefusalStatus(reply: FastifyReply, status: number): FastifyReply {
  return status === 401 ? reply.code(status).header('www-authenticate', 'Bearer') : reply.code(status);
}

/** Writes a JSON response itself, because `reply.send` would add to the cost of every small call. */
export function sendAnswer(reply: FastifyReply, text: string | Buffer | null): void {
  const { raw } = reply.hijack();
  if (text === null) return void raw.writeHead(204).end();

  raw.writeHead(200, {
    'content-type': 'application/json; charset=utf-8',
    'cache-control': 'no-store',
    'content-length': Buffer.byteLength(text),
  });
  raw.end(text);
}

function unused(): never {
  throw new Error('no route has a schema');
}
