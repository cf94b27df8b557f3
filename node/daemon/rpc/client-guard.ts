/**
 * Secrets that must not go to just anybody who has the port. The listener is checked on each connection, before
 * anything else is sent on it, so a check cannot outlive the process that passed it.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  Agent,
  type AgentOptions,
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
  request,
} from 'node:http';
import { Agent as TlsAgent, request as tlsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { answerOf, connectionError, foreignResponse, readJson } from './client-errors.ts';
import type { Result } from './schema/methods.ts';
import { computeProof } from './token-proof.ts';

/** The other end of a new connection. */
export interface Listener {
  readonly url: string;
  /** Asks for proof that it has the token. Rejects as a call does if it gives none. */
  knows(token: string): Promise<boolean>;
}

export interface GuardedSecret {
  readonly text: string;
  /** Secrets with the same id have the same check. */
  readonly checkId: string;
  /** Rejects unless the listener may have the secret. */
  check(listener: Listener): Promise<void>;
}

/** A token or read key. Plain text is sent to whoever answers. */
export type Secret = string | GuardedSecret;

export const revealSecret = (secret: Secret): string => (typeof secret === 'string' ? secret : secret.text);

export const usesTls = (url: string): boolean => /^https:/i.test(url);

interface Line {
  url: string;
  token?: Secret | undefined;
  /** Sent before the check: a proxy's login, and no secret of the node. */
  openHeaders?: Record<string, string>;
  timeoutMs: number;
}

/** Unlike `fetch`, it never takes a proxy from the environment, provided that `options` say how to connect. */
export async function postJson(
  url: string,
  body: unknown,
  options: RequestOptions,
): Promise<IncomingMessage> {
  const headers = { ...options.headers, 'content-type': 'application/json' };
  const sent = (usesTls(url) ? tlsRequest : request)(url, { ...options, method: 'POST', headers });

  return new Promise((resolve, reject) => {
    sent.on('response', resolve).on('error', reject).end(JSON.stringify(body));
  });
}

/** Resolves to whether the connection stays open after the check. */
async function checkListener(socket: Socket, line: Line, secret: GuardedSecret): Promise<boolean> {
  const { url } = line;
  let staysOpen = true;

  const knows = async (token: string): Promise<boolean> => {
    const nonce = randomBytes(32).toHex();
    const call = { jsonrpc: '2.0', id: 0, method: 'rpc_proveToken', params: { nonce } };
    const headers = { ...line.openHeaders, connection: 'keep-alive' };
    const defaultPort = usesTls(url) ? 443 : 80;
    const response = await postJson(url, call, { headers, defaultPort, createConnection: () => socket });
    // Node's verdict covers every way in which HTTP can announce the end of a connection.
    staysOpen = (response as IncomingMessage & { req: ClientRequest }).req.shouldKeepAlive;

    const body = await readJson(response, url);
    if ((body as { jsonrpc?: unknown } | null)?.jsonrpc !== '2.0')
      throw foreignResponse(response.statusCode!, url, body);

    const outcome = answerOf(body, url);
    if (!outcome.ok) throw outcome.error;
    return (outcome.result as Result<'rpc_proveToken'> | null)?.proof === computeProof(token, nonce);
  };

  await once(socket, usesTls(url) ? 'secureConnect' : 'connect');
  await secret.check({ url, knows });
  return staysOpen;
}

/** Creates a pool that goes straight to the address. With a guarded secret, it hands out only checked connections. */
export function createAgent(line: Line, options: AgentOptions = {}): Agent {
  const Pool: typeof Agent = usesTls(line.url) ? TlsAgent : Agent;
  const secret = line.token;
  if (typeof secret !== 'object') return new Pool(options);

  const unchecked = new Set<Socket>();

  const connectChecked = async (connect: () => Socket): Promise<Socket> => {
    const socket = connect();
    const timer = setTimeout(() => socket.destroy(connectionError('ETIMEDOUT', line.url)), line.timeoutMs);
    unchecked.add(socket);
    // The check, or else the request, finds the connection destroyed.
    socket.on('error', () => {});

    try {
      // A proxy that closes after each response has shown that it leads to the node.
      if (!(await checkListener(socket, line, secret))) return connect();
      if (!socket.writable) throw connectionError('ECONNRESET', line.url);
      return socket;
    } catch (error) {
      socket.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
      unchecked.delete(socket);
    }
  };

  class GuardedPool extends Pool {
    override createConnection(...[target, done]: Parameters<Agent['createConnection']>): undefined {
      connectChecked(() => super.createConnection(target) as Socket).then(
        (socket) => done!(null, socket),
        (error: Error) => done!(error, undefined!),
      );
    }

    override destroy(): void {
      for (const socket of unchecked) socket.destroy(connectionError('ECONNRESET', line.url));
      super.destroy();
    }
  }

  // A pool does not count a connection during its check, so the client limits its requests instead.
  return new GuardedPool({ ...options, maxSockets: Number.POSITIVE_INFINITY });
}
