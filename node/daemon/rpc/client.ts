/** A typed RPC client, derived from the same method table as the server. */

import { type Agent, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { WattmeshError } from '../../platform/util/errors.ts';
import {
  answerOf,
  asConnectionError,
  type CallOutcome,
  connectionError,
  explainMissingMethod,
  explainUnknownOutcome,
  foreignResponse,
  RETRY,
  readJson,
} from './client-errors.ts';
import { createAgent, revealSecret, type Secret, usesTls } from './client-guard.ts';
import {
  type ClientSocket,
  type ConnectionOptions,
  connectSocket,
  type SubscriptionHandle,
} from './client-socket.ts';
import { createSemaphore, type Semaphore } from './concurrency.ts';
import type { MethodName, ParamsInput, Result } from './schema/methods.ts';
import type { SubscriptionEvent, Topic } from './schema/rpc.ts';
import { SIGNING_METHODS } from './signing-methods.ts';

/** Parameters may be left out where none is required. */
export type CallArguments<M extends MethodName> =
  Record<string, never> extends ParamsInput<M> ? [params?: ParamsInput<M>] : [params: ParamsInput<M>];

export interface BatchCall<M extends MethodName = MethodName> {
  method: M;
  params?: ParamsInput<M>;
}

export interface RpcClient {
  /**
   * Errors: the node's own as WattmeshError with the reason as its code; `NODE_UNREACHABLE`, `RPC_TIMEOUT`,
   * `RPC_BAD_RESPONSE`. A call that the node signs is never repeated once it may have arrived; its error then has
   * `details.mayHaveArrived`.
   */
  call<M extends MethodName>(method: M, ...params: CallArguments<M>): Promise<Result<M>>;
  /** A call whose method is only known at run time. */
  callAny(method: string, params?: unknown): Promise<unknown>;
  /** One request over the wire; outcomes in the order of the calls. */
  batch<const C extends readonly BatchCall[]>(
    calls: C,
  ): Promise<{ [K in keyof C]: CallOutcome<Result<C[K]['method']>> }>;
  /** Over WebSocket, opened at the first subscription. `closed` resolves when the connection has ended. */
  subscribe<T extends Topic>(
    topic: T,
    onEvent: (event: SubscriptionEvent<T>) => void,
    options?: { fromHeight?: number },
  ): Promise<SubscriptionHandle>;
  close(): void;
}

export interface RpcClientOptions {
  /** `http://` or `https://`, without a login. */
  url: string;
  /** `USER:PASSWORD` of a proxy. */
  login?: string | undefined;
  /** PEM certificates to trust in place of the usual authorities. */
  ca?: string | undefined;
  /** The token or the read key, for methods that need it. */
  token?: Secret | undefined;
  /** Time from sending a request to the end of its response; default 30 000. */
  timeoutMs?: number | undefined;
}

interface Call {
  jsonrpc: string;
  id: number;
  method: string;
  params: unknown;
}

interface Delivery extends ConnectionOptions {
  /** Opens a new connection for each request. */
  retryAgent: Agent;
  /** The request's calls that the node signs. */
  writes: readonly Call[];
}

const DEFAULT_TIMEOUT_MS = 30_000;
const MAX_SOCKETS = 16;
const HTTP_REQUEST_TIMEOUT = 408;
const HTTP_SERVER_ERROR = 500;

/** A proxy's login takes the `Authorization` header from the token. */
function listCredentials(login: string | undefined, secret?: Secret): Record<string, string> {
  const token = secret === undefined ? undefined : revealSecret(secret);
  if (login === undefined) return token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };

  const authorization = `Basic ${Buffer.from(login).toString('base64')}`;
  return { authorization, ...(token !== undefined && { 'x-wattmesh-token': token.trim() }) };
}

export function createRpcClient(options: RpcClientOptions): RpcClient {
  const { url, ca, login, token, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
  const line = { url, token, timeoutMs, openHeaders: listCredentials(login) };
  const target = {
    url,
    ca,
    timeoutMs,
    headers: listCredentials(login, token),
    retryAgent: createAgent(line),
  };
  const openPool = (keepAlive: boolean) => ({
    agent: createAgent(line, { keepAlive, maxSockets: MAX_SOCKETS }),
    turns: createSemaphore(MAX_SOCKETS),
  });
  const reads = openPool(true);
  // A stale connection fails just like one that broke after the node read the request, so each write opens its own.
  const writes = openPool(false);
  let nextId = 1;
  let socket: Promise<ClientSocket> | null = null;

  const post = (body: Call | Call[]): Promise<unknown> => {
    const signed = [body].flat().filter(({ method }) => SIGNING_METHODS.has(method));
    const { agent, turns } = signed.length > 0 ? writes : reads;
    const delivery = { ...target, agent, writes: signed };
    const text = JSON.stringify(body);
    return typeof token === 'object' ? sendInTurn(turns, delivery, text) : send(delivery, text);
  };

  const ask = async (method: string, params?: unknown): Promise<CallOutcome<unknown>> =>
    answerOf(await post({ jsonrpc: '2.0', id: nextId++, method, params }), options.url);

  const callAny = async (method: string, params?: unknown): Promise<unknown> => {
    const outcome = await ask(method, params);
    if (outcome.ok) return outcome.result;
    if (outcome.error.code !== 'RPC_METHOD_NOT_FOUND') throw outcome.error;

    throw explainMissingMethod(outcome.error, await ask('node_info'));
  };

  const openSocket = (): Promise<ClientSocket> => {
    const opening = connectSocket({ ...target, agent: target.retryAgent });
    const forget = (): void => {
      if (socket === opening) socket = null;
    };
    void opening.then(({ closed }) => closed).then(forget, forget);
    return opening;
  };

  return {
    call: (method, ...[params]) => callAny(method, params) as never,
    callAny,
    async batch(calls) {
      if (calls.length === 0) return [] as never;

      const firstId = nextId;
      nextId += calls.length;
      const answers = await post(
        calls.map((call, i) => ({
          jsonrpc: '2.0',
          id: firstId + i,
          method: call.method,
          params: call.params,
        })),
      );

      if (!Array.isArray(answers)) {
        const refused = answerOf(answers, options.url);
        throw refused.ok ? connectionError('RPC_BAD_RESPONSE', options.url) : refused.error;
      }

      const byId = new Map(answers.map((answer: { id?: unknown }) => [answer.id, answer]));
      return calls.map((_, i) => answerOf(byId.get(firstId + i), options.url)) as never;
    },
    async subscribe(topic, onEvent, given = {}) {
      socket ??= openSocket();
      return (await socket).subscribe({ topic, ...given }, onEvent as (event: SubscriptionEvent) => void);
    },
    close() {
      reads.agent.destroy();
      writes.agent.destroy();
      void socket?.then(
        (opened) => opened.close(),
        () => undefined,
      );
      socket = null;
    },
  };
}

/** Waits for a place first, within the same time limit. */
async function sendInTurn(turns: Semaphore, delivery: Delivery, text: string): Promise<unknown> {
  const endMs = performance.now() + delivery.timeoutMs;
  await turns.acquire();

  try {
    const timeoutMs = endMs - performance.now();
    if (timeoutMs <= 0) throw connectionError('ETIMEDOUT', delivery.url);
    return await send({ ...delivery, timeoutMs }, text);
  } finally {
    turns.release();
  }
}

async function send(delivery: Delivery, text: string): Promise<unknown> {
  const endMs = performance.now() + delivery.timeoutMs;
  let response = await exchange(delivery, text);

  // Retry on a new connection: the other idle ones have probably been closed too.
  while (response === RETRY) {
    const leftMs = endMs - performance.now();
    if (leftMs <= 0) throw connectionError('ETIMEDOUT', delivery.url);
    response = await exchange({ ...delivery, agent: delivery.retryAgent, timeoutMs: leftMs }, text);
  }

  return response;
}

/** One POST. `RETRY`: the node was too busy to read the request, or a kept connection broke under a repeatable one. */
function exchange({ url, ca, agent, headers, timeoutMs, writes }: Delivery, text: string): Promise<unknown> {
  return new Promise((resolve, rejectWith) => {
    const isWrite = writes.length > 0;
    const content = {
      'content-type': 'application/json',
      'content-length': String(Buffer.byteLength(text)),
      ...(isWrite && { connection: 'close' }),
    };
    const options = { method: 'POST', agent, headers: { ...headers, ...content } };
    const request = usesTls(url) ? httpsRequest(url, { ...options, ca }) : httpRequest(url, options);

    let mayHaveArrived = false;
    const reject = (error: WattmeshError): void =>
      rejectWith(mayHaveArrived ? explainUnknownOutcome(error, writes) : error);
    if (isWrite) {
      request.once('socket', (socket) => {
        mayHaveArrived = !socket.connecting && !socket.destroyed;
        socket.once(usesTls(url) ? 'secureConnect' : 'connect', () => {
          mayHaveArrived = true;
        });
      });
    }

    const timer = setTimeout(() => {
      reject(connectionError('ETIMEDOUT', url));
      request.destroy();
    }, timeoutMs);

    request.on('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(timer);

      // The check of a new connection may meet a stalled node too.
      const isStalled = error instanceof WattmeshError && error.details.status === HTTP_REQUEST_TIMEOUT;
      if (isStalled || (!isWrite && request.reusedSocket && error.code === 'ECONNRESET')) resolve(RETRY);
      else reject(asConnectionError(error, url));
    });
    request.on('response', (response) => {
      // A node that was stalled for seconds finds the request's time limit passed before it reads the socket.
      if (response.statusCode === HTTP_REQUEST_TIMEOUT) {
        clearTimeout(timer);
        response.destroy();
        return resolve(RETRY);
      }

      readJson(response, url).then(
        (value) => {
          clearTimeout(timer);
          // A proxy may report in JSON that it lost the node, and so does a node's web server while it shuts down.
          const mayBeForeign = isWrite || response.statusCode! >= HTTP_SERVER_ERROR;
          const isForeign =
            mayBeForeign && !Array.isArray(value) && (value as Partial<Call> | null)?.jsonrpc !== '2.0';
          if (isForeign) reject(foreignResponse(response.statusCode!, url, value));
          else resolve(value);
        },
        (error: unknown) => {
          clearTimeout(timer);
          reject(asConnectionError(error, url));
        },
      );
    });

    request.end(text);
  });
}
