/** The public part of the JSON-RPC client. */
import { createRpcClient } from '../daemon/rpc/client.ts';
import { usageError } from '../platform/util/usage-error.ts';
import type { RpcEvents, RpcMethods } from './rpc-types.ts';

export interface ClientOptions {
  /** `http://HOST:PORT` of the node. */
  url: string;
  /** Content of the `token` file in the node's data folder; needed by methods that write. */
  token?: string | undefined;
  /** Time limit of each call; default 30 000. */
  timeoutMs?: number | undefined;
}

export interface Subscription {
  unsubscribe(): Promise<void>;
  /** Resolves when the connection ends. The client does not reconnect. */
  readonly closed: Promise<void>;
}

type Arguments<P> = Record<string, never> extends P ? [params?: P] : [params: P];

export interface Client {
  /** Rejects with a WattmeshError: the node's own, `NODE_UNREACHABLE`, `RPC_TIMEOUT` or `RPC_BAD_RESPONSE`. */
  call<M extends keyof RpcMethods>(
    method: M,
    ...params: Arguments<RpcMethods[M]['params']>
  ): Promise<RpcMethods[M]['result']>;
  /** `fromHeight` replays earlier blocks of `newBlock`; `dropped` counts events that a slow reader missed. */
  subscribe<T extends keyof RpcEvents>(
    topic: T,
    onEvent: (event: { seq: number; dropped: number; data: RpcEvents[T] }) => void,
    options?: { fromHeight?: number },
  ): Promise<Subscription>;
  /** Closes all connections and ends all subscriptions. */
  close(): void;
}

/** Longer delays overflow Node's timers and fire at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Creates a client for one node; it connects at the first call. Throws `USAGE` for invalid options. */
export function createClient(target: string | ClientOptions): Client {
  const { url, token, timeoutMs }: ClientOptions =
    typeof target === 'string' ? { url: target } : { ...target };
  if (!URL.canParse(url) || new URL(url).protocol !== 'http:') {
    throw usageError(
      'invalid node URL: expected http://HOST:PORT',
      "use the url in running.json in the node's data folder",
    );
  }
  if (timeoutMs !== undefined && !(timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS)) {
    throw usageError(
      `invalid timeoutMs ${timeoutMs}: expected 1-${MAX_TIMEOUT_MS}`,
      'omit timeoutMs to wait 30 seconds',
    );
  }
  const { call, subscribe, close } = createRpcClient({
    url: new URL(url).href,
    ...(token === undefined ? {} : { token }),
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
  });
  // Both sides derive from the same schemas, but the compiler cannot relate them for a generic method or topic.
  return { call, subscribe, close } as Client;
}
