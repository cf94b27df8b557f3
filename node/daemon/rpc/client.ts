/** A typed RPC client, derived from the same method table as the server. */

import { Agent, request as httpRequest } from 'node:http';
import { request as httpsRequest, Agent as TlsAgent } from 'node:https';
import { WattmeshError } from '../../platform/util/errors.ts';
import {
  answerOf,
  type CallOutcome,
  connectionError,
  explainMissingMethod,
  explainUnknownOutcome,
  foreignResponse,
  RETRY,
  readJson,
} from './client-errors.ts';
import {
  type ClientSocket,
  type ConnectionOptions,
  connectSocket,
  type SubscriptionHandle,
} from './client-socket.ts';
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
  /** Contents of the token file, for methods that need it. */
  token?: string | undefined;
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
  agent: Agent | false;
  /** The request's calls that the node signs. */
  writes: readonly Call[];
}

const DEFAULT_TIMEOUT_MS = 30_000;
const MAX_SOCKETS = 16;
const HTTP_REQUEST_TIMEOUT = 408;
const HTTP_SERVER_ERROR = 500;

const usesTls = (url: string): boolean => /^https:/i.test(url);

/** A proxy's login takes the `Authorization` header from the token. */
function listCredentials({ login, token }: RpcClientOptions): Record<string, string> {
  if (login === undefined) return token === undefined ? {} : { authorization: `Bearer ${token.trim()}` };

  const authorization = `Basic ${Buffer.from(login).toString('base64')}`;
  return { authorization, ...(token !== undefined && { 'x-wattmesh-token': token.trim() }) };
}

export function createRpcClient(options: RpcClientOptions): RpcClient {
  const Pool = usesTls(options.url) ? TlsAgent : Agent;
  const agent = new Pool({ keepAlive: true, maxSockets: MAX_SOCKETS });
  // A stale connection fails just like one that broke after the node read the request, so each write opens its own.
  const writeAgent = new Pool({ keepAlive: false, maxSockets: MAX_SOCKETS });
  const timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  const target = { url: options.url, ca: options.ca, headers: listCredentials(options) };
  let nextId = 1;
  let socket: Promise<ClientSocket> | null = null;

  const post = (body: Call | Call[]): Promise<unknown> => {
    const writes = [body].flat().filter(({ method }) => SIGNING_METHODS.has(method));
    return send(
      { ...target, agent: writes.length > 0 ? writeAgent : agent, timeoutMs, writes },
      JSON.stringify(body),
    );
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
    const opening = connectSocket({ ...target, timeoutMs });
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
      agent.destroy();
      writeAgent.destroy();
      void socket?.then(
        (opened) => opened.close(),
        () => undefined,
      );
      socket = null;
    },
  };
}

async function send(delivery: Delivery, text: string): Promise<unknown> {
  const endMs = performance.now() + delivery.timeoutMs;
  let response = await exchange(delivery, text);

  // Retry on a new connection: the other idle ones have probably been closed too.
  while (response === RETRY) {
    const leftMs = endMs - performance.now();
    if (leftMs <= 0) throw connectionError('ETIMEDOUT', delivery.url);
    response = await exchange({ ...delivery, agent: false, timeoutMs: leftMs }, text);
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
    const fail = (error: NodeJS.ErrnoException, mayRetry: boolean): void => {
      clearTimeout(timer);
      if (mayRetry && request.reusedSocket && error.code === 'ECONNRESET') resolve(RETRY);
      else reject(connectionError(error.code ?? error.message, url, error));
    };

    request.on('error', (error) => fail(error, !isWrite));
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
          if (error instanceof WattmeshError) reject(error);
          else fail(error as NodeJS.ErrnoException, false);
        },
      );
    });

    request.end(text);
  });
}
