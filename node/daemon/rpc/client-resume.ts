/** Subscriptions that outlive their connections. */
import { setTimeout as delay } from 'node:timers/promises';
import { WattmeshError } from '../../platform/util/errors.ts';
import type { RpcClient } from './client.ts';
import { isOutage } from './client-errors.ts';
import type { CloseReason, SubscriptionHandle } from './client-socket.ts';
import type { Topic, TopicData } from './schema/rpc.ts';

export type ResumedSubscription = Omit<SubscriptionHandle, 'id'>;

export interface ResumeOptions {
  signal: AbortSignal;
  /** Called whenever the node cannot be reached. */
  onOutage?(): void;
}

const RETRY_MS = 500;

export const explainChange = (message: string, remedy: string): WattmeshError =>
  new WattmeshError({ code: 'CHAIN_CHANGED', message, remedy });

/** Requires the node to serve the same chain as before. Throws CHAIN_CHANGED. */
export async function requireSameChain(client: RpcClient, genesisHash: string): Promise<void> {
  if ((await client.call('node_info')).genesisHash === genesisHash) return;
  throw explainChange('the node now serves another chain', 'subscribe again to follow the new one');
}

/** Ends early when the signal aborts. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  try {
    await delay(ms, undefined, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/**
 * Takes over `client`, and repeats `followConnection` until it fails with anything but an outage. That function returns
 * when its connection has ended, which an abort brings about.
 */
export function keepFollowing(
  client: RpcClient,
  options: ResumeOptions,
  followConnection: (signal: AbortSignal) => Promise<void>,
): ResumedSubscription {
  const cancel = new AbortController();
  const signal = AbortSignal.any([options.signal, cancel.signal]);
  signal.addEventListener('abort', client.close, { once: true });

  const follow = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await followConnection(signal);
      } catch (error) {
        if (!isOutage(error)) throw error;
        if (!signal.aborted) options.onOutage?.();
      }

      client.close();
      await pause(RETRY_MS, signal);
    }
  };

  let closeReason: CloseReason | undefined;
  const closed = follow()
    .finally(client.close)
    .then(() => {
      closeReason = 'client-closed';
    });

  return {
    closed,
    get closeReason() {
      return closeReason;
    },
    unsubscribe: async () => cancel.abort(),
  };
}

/** Follows the topic `member`. Each connection begins with a snapshot, so nothing needs to be replayed. */
export async function followMember(
  client: RpcClient,
  onData: (data: TopicData<'member'>) => void,
  options: ResumeOptions,
): Promise<ResumedSubscription> {
  const { genesisHash } = await client.call('node_info');
  await checkSubscription(client, 'member');

  return keepFollowing(client, options, async (signal) => {
    await requireSameChain(client, genesisHash);
    const { closed } = await client.subscribe('member', ({ data }) => signal.aborted || onData(data));
    if (!signal.aborted) await closed;
  });
}

/** Rejects if the node refuses a topic. Otherwise a proxy that passes no WebSocket would look like an endless outage. */
export async function checkSubscription(client: RpcClient, topic: Topic): Promise<void> {
  try {
    await (await client.subscribe(topic, () => undefined)).unsubscribe();
  } catch (error) {
    // A refusal leaves the WebSocket open, which would keep the program from ending.
    client.close();
    throw error;
  }
}
