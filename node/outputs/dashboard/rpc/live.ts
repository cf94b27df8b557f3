/** The node's WebSocket events. They trigger refetches; the figures themselves come from RPC calls. */
import { useEffect, useSyncExternalStore } from 'react';
import { KEY_PROTOCOL } from '../../../daemon/rpc/key-protocol.ts';
import type { SubscriptionEvent, Topic, TopicData } from '../../../daemon/rpc/schema/rpc.ts';
import { watchLine } from '../../../daemon/rpc/silence.ts';
import { createListeners } from '../listeners.ts';
import { call } from './client.ts';
import { takeReading } from './meter.ts';
import { refresh, useRpc } from './queries.ts';
import { readSecret, SENDABLE_KEY } from './read-key.ts';
import { type StripBlock, withNew, withRead } from './strip.ts';

export interface Live {
  /** State of the WebSocket connection. */
  readonly state: 'connecting' | 'open' | 'lost';
  /** Browser time of the node's last message; null before the first. */
  readonly heardAtMs: number | null;
  readonly blocks: readonly StripBlock[];
}

const FIRST_RETRY_MS = 250;
const LAST_RETRY_MS = 4000;
/** A burst of events within this delay triggers a single refetch. */
const REFRESH_PAUSE_MS = 300;
const LIGHT_POLL_MS = 2000;
const TOPICS: readonly Topic[] = ['newBlock', 'newStep', 'reorg', 'meter'];
/** A page cannot send a WebSocket ping, so it makes the cheapest call. */
const PING = JSON.stringify({ jsonrpc: '2.0', id: 'ping', method: 'web3_clientVersion' });

let live: Live = { state: 'connecting', heardAtMs: null, blocks: [] };
const listeners = createListeners();
/** Ends the present connection; null if there is none. */
let disconnect: (() => void) | null = null;
let retryMs = FIRST_RETRY_MS;
const due = new Set<'block' | 'step' | 'all'>();

function update(change: Partial<Live>): void {
  live = { ...live, ...change };
  listeners.notify();
}

function refreshSoon(what: 'block' | 'step' | 'all'): void {
  if (due.size === 0) {
    setTimeout(() => {
      for (const each of due.has('all') ? (['all'] as const) : due) refresh(each);
      due.clear();
    }, REFRESH_PAUSE_MS);
  }
  due.add(what);
}

/** Opens the connection unless it is open, and reconnects with exponential backoff when it closes. */
export function connectLive(): void {
  if (disconnect !== null) return;

  const secret = readSecret();
  const protocols = secret !== null && SENDABLE_KEY.test(secret) ? [KEY_PROTOCOL + secret] : [];
  const opened = new WebSocket(location.origin.replace(/^http/, 'ws'), protocols);
  const topics = new Map<number | string, Topic>();
  let received = 0;

  opened.onopen = () => {
    retryMs = FIRST_RETRY_MS;
    for (const [i, topic] of TOPICS.entries()) {
      topics.set(i, topic);
      opened.send(JSON.stringify({ jsonrpc: '2.0', id: i, method: 'sub_subscribe', params: { topic } }));
    }
    update({ state: 'open', heardAtMs: Date.now() });
  };

  opened.onmessage = ({ data }) => {
    received++;
    const message = JSON.parse(String(data)) as {
      id?: number;
      result?: string;
      error?: object;
      method?: string;
      params?: SubscriptionEvent;
    };
    if (message.method === 'sub_event' && message.params !== undefined) {
      onEvent(topics.get(message.params.subscription), message.params);
    } else if (message.error !== undefined && topics.get(message.id!) === 'newBlock') {
      update({ state: 'lost' });
    } else if (message.id !== undefined && message.result !== undefined) {
      const topic = topics.get(message.id);
      if (topic !== undefined) topics.set(message.result, topic);
      // Refetch once subscribed: from now on every new block is reported, so none is missed.
      if (topic === 'newBlock') refreshSoon('all');
    }
  };

  const close = (): void => {
    stopWatching();
    opened.onclose = null;
    opened.close();
    disconnect = null;
  };

  const lose = (): void => {
    close();
    // A browser does not say why a connection failed. A call finds out whether the secret was refused, and deletes it.
    if (protocols.length > 0) void Promise.allSettled([call('web3_clientVersion', {})]);
    reconnect();
  };

  // On a dead connection, a browser takes minutes to report the close.
  const stopWatching = watchLine({
    countReceived: () => received,
    ping() {
      if (opened.readyState === WebSocket.OPEN) opened.send(PING);
    },
    onDead: lose,
  });
  opened.onclose = lose;
  disconnect = close;
}

/** A connection keeps the access that it was opened with, so another token or key needs a new one. */
export function reopenLive(): void {
  disconnect?.();
  connectLive();
}

function reconnect(): void {
  // The calls show whether the node is gone, or only this connection.
  if (live.state === 'open') refreshSoon('block');
  update({ state: 'lost' });
  setTimeout(connectLive, retryMs);
  retryMs = Math.min(2 * retryMs, LAST_RETRY_MS);
}

function onEvent(topic: Topic | undefined, event: SubscriptionEvent): void {
  if (topic === 'meter') {
    takeReading(event.data as TopicData<'meter'>);
  } else if (topic === 'newBlock') {
    const blocks = withNew(live.blocks, event.data as TopicData<'newBlock'>);
    update({ heardAtMs: Date.now(), blocks });
    refreshSoon('block');
  } else if (topic === 'newStep') {
    update({ heardAtMs: Date.now() });
    refreshSoon('step');
  } else if (topic === 'reorg') {
    update({ heardAtMs: Date.now() });
    refreshSoon('all');
  }
}

/** A light node has no events for blocks and steps, so its page asks for the tip. */
export function useLightUpdates(): void {
  const isLight = useRpc('node_info', {}, { fresh: 'step' }).data?.roles.includes('light') === true;
  const tip = useRpc('chain_getInfo', {}, { fresh: { everyMs: LIGHT_POLL_MS }, enabled: isLight }).data?.hash;

  useEffect(() => {
    if (tip === undefined) return;

    update({ heardAtMs: Date.now() });
    refreshSoon('block');
    refreshSoon('step');
  }, [tip]);
}

/** Merges the fetched latest main-chain blocks, newest first. */
export function readBlocks(items: readonly TopicData<'newBlock'>[]): void {
  update({ blocks: withRead(live.blocks, items) });
}

export function useLive(): Live {
  return useSyncExternalStore(listeners.subscribe, () => live);
}
