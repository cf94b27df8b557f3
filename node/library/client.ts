/** The public part of the JSON-RPC client. */
import { resolve } from 'node:path';
import { unescape as decodePercent } from 'node:querystring';
import { createRpcClient, type RpcClient, type RpcClientOptions } from '../daemon/rpc/client.ts';
import { followBlocks, type Replaced } from '../daemon/rpc/client-blocks.ts';
import { readWithEither } from '../daemon/rpc/client-forwarding.ts';
import { followMember } from '../daemon/rpc/client-resume.ts';
import { waitForTransaction } from '../daemon/rpc/client-wait.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { openFolder, type Purpose } from './folder-client.ts';
import type { RpcEvents, RpcMethods } from './rpc-types.ts';

/** Give `dataDir` or `url`. With both, the client uses that address and the folder's keys. */
export interface ClientOptions {
  /** The node's data folder. The client reads the address and the keys there, and so outlasts a restart. */
  dataDir?: string | undefined;
  /** `http://HOST:PORT` of the node, or `https://USER:PASSWORD@HOST` of its proxy; the login is optional. */
  url?: string | undefined;
  /** PEM certificates to trust in place of the usual authorities. */
  ca?: string | undefined;
  /** Content of the `token` file in the node's data folder; needed by methods that write, unless you give `dataDir`. */
  token?: string | undefined;
  /** Content of the folder's `read-key` file, which outlasts restarts; a private node needs it or the token for reads. */
  readKey?: string | undefined;
  /** Time limit of each call; default 30 000. */
  timeoutMs?: number | undefined;
}

export interface Subscription {
  unsubscribe(): Promise<void>;
  /** Resolves when the connection ends. With `resume`: resolves when you end it, and rejects if it cannot continue. */
  readonly closed: Promise<void>;
  /**
   * Set when `closed` resolves. `no-answer`: nothing arrived for over a minute, not even the answer to a ping. A
   * node that has no events but answers pings keeps the subscription open.
   */
  readonly closeReason?:
    | 'client-closed'
    | 'node-stopped'
    | 'key-replaced'
    | 'connection-lost'
    | 'no-answer'
    | undefined;
}

type Arguments<P> = Record<string, never> extends P ? [params?: P] : [params: P];

export interface Client {
  /**
   * Calls a method of the node. Rejects with a WattmeshError: the node's own, `NODE_UNREACHABLE`, `RPC_TIMEOUT`,
   * `RPC_BAD_RESPONSE`, or `CHAIN_CHANGED` if `dataDir` now holds another chain.
   */
  call<M extends keyof RpcMethods>(
    method: M,
    ...params: Arguments<RpcMethods[M]['params']>
  ): Promise<RpcMethods[M]['result']>;
  /**
   * Subscribes to a topic's events. `dropped` counts events that a slow reader missed. `resume` reconnects: `member`
   * then starts with a new snapshot, and `newBlock` misses no block. A block that replaces earlier ones has `replaced`,
   * with the fields of a `reorg` event that describe them. `fromHeight` replays earlier blocks.
   */
  subscribe<T extends keyof RpcEvents>(
    topic: T,
    onEvent: (event: {
      seq: number;
      dropped: number;
      data: RpcEvents[T];
      replaced?: Pick<RpcEvents['reorg'], 'depth' | 'forkHeight' | 'forkHash' | 'oldHeight' | 'oldHash'>;
    }) => void,
    options?: { fromHeight?: number; resume?: boolean },
  ): Promise<Subscription>;
  /**
   * Waits for a transaction, by default until it is mined and for at most an hour. Rejects with `TX_DROPPED`,
   * `TX_NOT_FOUND`, `TX_WAIT_TIMEOUT`, or as `call`.
   */
  waitForTransaction(
    id: string,
    options?: { until?: 'mined' | 'final'; timeoutMs?: number },
  ): Promise<RpcMethods['tx_get']['result']>;
  /** Closes all connections, and ends all subscriptions and waits. */
  close(): void;
}

/** Longer delays overflow Node's timers and fire at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

function checkTimeout(timeoutMs: number | undefined): void {
  if (timeoutMs === undefined || (timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS)) return;
  throw usageError(
    `invalid timeoutMs ${timeoutMs}: expected 1-${MAX_TIMEOUT_MS}`,
    'omit timeoutMs to use the default',
  );
}

/** Separates the login, because error messages quote the URL. */
function parseAddress(text: string): Pick<RpcClientOptions, 'url' | 'login'> {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^(http|ws)s?:$/.test(url.protocol)) {
    throw usageError(
      'invalid node URL: expected http://HOST:PORT or https://HOST',
      "pass the node's data folder as dataDir, or use the url in its running.json",
    );
  }

  const { origin, pathname, search, username, password } = url;
  return {
    url: `${origin.replace(/^ws/, 'http')}${pathname}${search}`,
    login: username || password ? decodePercent(`${username}:${password}`) : undefined,
  };
}

/** Returns a function that creates clients of the node that the options select. */
function selectNode(options: ClientOptions): (purpose: Purpose) => RpcClient {
  const { dataDir, url, ca, token, readKey, timeoutMs } = options;
  if (dataDir === undefined) {
    if (url === undefined)
      throw usageError(
        'createClient() needs dataDir or url',
        "for example: createClient({ dataDir: './node' })",
      );

    const address = { ...parseAddress(url), ca, timeoutMs };
    const open = (secret: string | undefined): RpcClient => createRpcClient({ ...address, token: secret });
    return (purpose) => {
      if (purpose === 'write') return open(token ?? readKey);
      return readKey === undefined && token !== undefined
        ? readWithEither(open(undefined), open(token))
        : open(readKey);
    };
  }

  if (typeof dataDir !== 'string' || dataDir === '')
    throw usageError('invalid dataDir: expected a path', "pass the path of the node's data folder");
  if (token !== undefined || readKey !== undefined) {
    const name = token === undefined ? 'readKey' : 'token';
    throw usageError(
      `${name} cannot be used with dataDir`,
      `omit ${name}: the client reads it from the folder`,
    );
  }

  return openFolder(resolve(dataDir), { ...(url !== undefined && parseAddress(url)), ca, timeoutMs });
}

/**
 * Creates a client for one node; it connects at the first call. Throws `USAGE` for invalid options.
 *
 * @example
 * ```js
 * // node height.mjs http://127.0.0.1:8645
 * import { createClient } from 'wattmesh';
 *
 * const client = createClient(process.argv[2]);
 * const { height } = await client.call('chain_getInfo');
 * console.log(`height ${height}`);
 * client.close();
 * ```
 */
export function createClient(target: string | ClientOptions): Client {
  const given: ClientOptions = typeof target === 'string' ? { url: target } : { ...target };
  checkTimeout(given.timeoutMs);

  // Whatever outlasts a restart of the node reads without the token, which changes at every start.
  const open = selectNode(given);
  const reader = open('read');
  const client = open('write');
  let closing = new AbortController();

  // Both sides derive from the same schemas, but the compiler cannot relate them for a generic method or topic.
  return {
    call: client.call as Client['call'],

    async subscribe(topic, onEvent, { resume, ...options } = {}) {
      if (!resume) return client.subscribe(topic, onEvent as never, options);

      let seq = 0;
      const onData = (data: unknown, replaced?: Replaced | null): void =>
        onEvent({ seq: seq++, dropped: 0, data: data as never, ...(replaced && { replaced }) });
      const { fromHeight } = options;
      const { signal } = closing;
      if (topic === 'newBlock') return followBlocks(open('read'), onData, { fromHeight, signal });

      if (topic !== 'member')
        throw usageError(`${topic} events cannot be resumed`, 'resume newBlock or member');
      if (fromHeight !== undefined) throw usageError('fromHeight applies to newBlock', 'omit it for member');

      // Only the token shows sealed terms. One that was given as an option ends with the node's next restart.
      return followMember(readWithEither(open('write'), open('read')), onData, { signal });
    },

    async waitForTransaction(id, { until = 'mined', timeoutMs: limitMs } = {}) {
      checkTimeout(limitMs);
      if (until !== 'mined' && until !== 'final')
        throw usageError(`invalid until "${until}"`, 'use "mined" or "final"');

      // A signal of its own, since Node warns of more than ten listeners on one.
      return waitForTransaction(reader, id, {
        until,
        timeoutMs: limitMs,
        signal: AbortSignal.any([closing.signal]),
      });
    },

    close() {
      closing.abort();
      closing = new AbortController();
      reader.close();
      client.close();
    },
  };
}
