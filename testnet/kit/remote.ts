/** The test's side of the thread that owns its network. It uses no timer and no clock, which a test may have mocked. */

import { dirname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import * as z from 'zod';
import { nodeFolder, readManifestAs } from '../../node/inputs/community/folder.ts';
import { readRunningFile, readToken } from '../../node/inputs/config/running-file.ts';
import type { Subscription } from '../../node/library/client.ts';
import { findBuild, nodeScriptPath } from '../../node/platform/files/node-script.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { refreshBuild } from '../launcher/refresh-build.ts';
import type { Testnet, TestnetNode, TestnetOptions } from './interface.ts';
import {
  type Launched,
  type NetMethod,
  type Operation,
  prepareArguments,
  type Reply,
  rebuildError,
} from './messages.ts';
import { findNode, type NamedNode } from './names.ts';

/** How many arguments each method takes. A runner's hook passes its own, as in `afterAll(net.heal)`. */
const ARGUMENTS: Record<Exclude<NetMethod, 'close'>, number> = {
  advance: 1,
  setMeter: 2,
  setPrice: 1,
  contract: 1,
  partition: 2,
  slow: 2,
  connect: 1,
  blackHole: 1,
  throttle: 2,
  heal: 0,
  expectExit: 1,
  kill: 1,
  stop: 1,
  corrupt: 2,
  start: 2,
  pause: 1,
  resume: 1,
  skew: 2,
  history: 1,
  check: 1,
  save: 1,
};

interface Owner {
  ask<T>(operation: Operation, ...args: unknown[]): Promise<T>;
  /** The listener of each subscription, by its number. */
  readonly listeners: ((event: never) => void)[];
  end(): Promise<void>;
}

function closedError(cause: Error | undefined): WattmeshError {
  return new WattmeshError({
    code: 'TESTNET_CLOSED',
    message: cause === undefined ? 'the testnet is closed' : `the testnet has crashed: ${cause.message}`,
    remedy: 'await every call before close(), or start another testnet',
    cause,
  });
}

function startOwner(signal: AbortSignal | undefined): Owner {
  // The runner's flags, such as loaders and --test, are not meant for this thread. Its environment may be a copy.
  const script = join(dirname(nodeScriptPath()), 'testnet-owner.mjs');
  const worker = new Worker(script, { execArgv: [], env: { ...process.env } });

  const pending = new Map<number, { resolve(result: never): void; reject(error: unknown): void }>();
  const listeners: Owner['listeners'] = [];
  let nextId = 0;
  let hasEnded = false;
  let crash: Error | undefined;

  const ask: Owner['ask'] = (operation, ...args) =>
    new Promise((resolve, reject) => {
      if (hasEnded) throw closedError(crash);
      try {
        worker.postMessage({ id: nextId, operation, args: prepareArguments(operation, args) });
      } catch (error) {
        throw usageError(
          `invalid argument: ${(error as Error).message}`,
          'pass plain data, without functions, bigints or cycles',
        );
      }
      pending.set(nextId++, { resolve, reject });
    });

  worker.on('message', (text: string) => {
    const reply = JSON.parse(text) as Reply;
    if ('subscription' in reply) return listeners[reply.subscription]!(reply.event as never);

    const { resolve, reject } = pending.get(reply.id)!;
    pending.delete(reply.id);
    if (!('failure' in reply)) resolve(reply.result as never);
    else reject(reply.failure === 'aborted' ? signal!.reason : rebuildError(reply.failure));
  });

  const abort = (): void => worker.postMessage('abort');
  signal?.addEventListener('abort', abort);

  worker.on('error', (error: Error) => {
    crash = error;
  });
  worker.on('exit', () => {
    hasEnded = true;
    signal?.removeEventListener('abort', abort);
    for (const { reject } of pending.values()) reject(closedError(crash));
  });

  return { ask, listeners, end: async () => void (await worker.terminate()) };
}

function openNode(
  { ask, listeners }: Owner,
  dir: string,
  { node: name, url, member }: NamedNode,
): TestnetNode {
  return {
    name,
    url,
    member,
    dataDir: nodeFolder(dir, name),
    get token() {
      return readToken(nodeFolder(dir, name)) ?? undefined;
    },
    call: (method, ...[params]) => ask('call', name, method, params),
    async subscribe(topic, onEvent, options) {
      if (typeof onEvent !== 'function') {
        throw usageError('subscribe() needs a listener', "for example: subscribe('newBlock', console.log)");
      }

      const number = listeners.push(onEvent) - 1;
      await ask('subscribe', number, name, topic, options);

      // The end of the network is an ordinary end of its subscriptions.
      const ignoreClosed = (error: WattmeshError): void => {
        if (error.code !== 'TESTNET_CLOSED') throw error;
      };

      let closeReason: Subscription['closeReason'];
      const closed = ask<typeof closeReason>('awaitEnd', number)
        .catch(ignoreClosed)
        .then((reason) => {
          closeReason = reason ?? 'client-closed';
        });

      return {
        unsubscribe: () => ask<void>('unsubscribe', number).catch(ignoreClosed),
        closed,
        get closeReason() {
          return closeReason;
        },
      };
    },
  };
}

const Ports = z.object({ nodes: z.array(z.object({ name: z.string(), rpcPort: z.int() })) });

/** Lists the nodes that `testnet add` has added since the launch. `node()` is synchronous, so it cannot ask the owner. */
function listAdded(dir: string, launched: readonly NamedNode[]): NamedNode[] {
  const known = new Set(launched.map(({ node }) => node));
  const added = readManifestAs(Ports, dir)?.nodes.filter(({ name }) => !known.has(name)) ?? [];

  return added.map(({ name, rpcPort }) => ({
    node: name,
    url: `http://127.0.0.1:${rpcPort}`,
    peerId: readRunningFile(nodeFolder(dir, name))?.peerId ?? null,
    member: null,
    title: null,
  }));
}

/** Takes the signal out of the options, because it cannot be sent to a thread. The owner refuses any other value. */
function detachSignal(options: TestnetOptions): { sent: unknown; signal?: AbortSignal } {
  const signal: unknown = options?.signal;
  return signal instanceof AbortSignal
    ? { sent: { ...options, signal: undefined }, signal }
    : { sent: options };
}

export interface Remote {
  net: Testnet;
  /** Stops the processes, and leaves the folder to `close`. */
  halt(): Promise<void>;
  /** Has `close` keep the folder. */
  keep(): Promise<void>;
}

export async function startRemote(options: TestnetOptions): Promise<Remote> {
  const { sent, signal } = detachSignal(options);
  await refreshBuild(dirname(findBuild()));
  signal?.throwIfAborted();

  const owner = startOwner(signal);
  const { dir, nodes } = await owner.ask<Launched>('launch', sent).catch(async (error: unknown) => {
    await owner.end();
    throw error;
  });

  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= owner.ask<void>('close').finally(owner.end);
    return closing;
  };

  const methods = Object.entries(ARGUMENTS).map(([name, count]) => [
    name,
    (...args: unknown[]) => owner.ask(name as NetMethod, ...args.slice(0, count)),
  ]);

  const net: Testnet = {
    ...(Object.fromEntries(methods) as Pick<Testnet, keyof typeof ARGUMENTS>),
    dir,
    nodes: nodes.map(({ node, url }) => ({ name: node, url, dataDir: nodeFolder(dir, node) })),
    node: (name) => openNode(owner, dir, findNode([...nodes, ...listAdded(dir, nodes)], name)),
    close,
    [Symbol.asyncDispose]: close,
  };
  return { net, halt: () => owner.ask('halt'), keep: () => owner.ask('keep') };
}
