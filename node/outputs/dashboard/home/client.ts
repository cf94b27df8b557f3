/** The page's requests to the node that served it. */
import { useCallback, useEffect, useRef, useState } from 'react';
import type { HomeDocument } from '../../../daemon/rpc/home/document.ts';
import { fetchWithSecret, isUnauthorised, onSecret } from '../rpc/read-key.ts';

const REFRESH_MS = 15_000;
/** The first request after a start reads a month of blocks. */
const TIMEOUT_MS = 120_000;

/** `isLoggedIn` is set by the listener for the home network. */
type Served = HomeDocument & { readonly isLoggedIn?: boolean };

export interface HomeState {
  /** Kept while the node is unreachable or fails. */
  readonly home: Served | null;
  /** `login`: the phone's listener asks for its password. `locked`: the RPC port asks for the read key. */
  readonly status: 'loading' | 'ready' | 'login' | 'locked' | 'unreachable' | 'failed';
  /** With `login`: the phone was logged in, and the node no longer knows its session. */
  readonly hasLoginEnded?: boolean;
}

async function readHome(): Promise<Partial<HomeState>> {
  try {
    const response = await fetchWithSecret('/home.json', { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (await isUnauthorised(response)) return { status: 'locked', home: null };
    if (response.status === 401) {
      const { refused, hasEnded = false } = (await response.json()) as {
        refused?: string;
        hasEnded?: boolean;
      };
      if (refused === 'login') return { status: 'login', home: null, hasLoginEnded: hasEnded };
    }

    return response.ok ? { status: 'ready', home: (await response.json()) as Served } : { status: 'failed' };
  } catch {
    return { status: 'unreachable' };
  }
}

/** Refreshes while the page is visible. */
export function useHome(): [HomeState, reload: () => Promise<void>] {
  const [state, setState] = useState<HomeState>({ status: 'loading', home: null });
  const requests = useRef({ started: 0, shown: 0 });
  const reload = useCallback(async () => {
    const number = ++requests.current.started;
    const next = await readHome();
    // A slow response from before a logout must not bring the figures back.
    if (number < requests.current.shown) return;
    requests.current.shown = number;
    setState((before) => ({ ...before, ...next }));
  }, []);
  useEffect(() => {
    const refresh = (): void => void (document.hidden || reload());
    void reload();
    const timer = setInterval(refresh, REFRESH_MS);
    document.addEventListener('visibilitychange', refresh);
    const stopListening = onSecret(() => void reload());
    return () => {
      stopListening();
      clearInterval(timer);
      document.removeEventListener('visibilitychange', refresh);
    };
  }, [reload]);
  return [state, reload];
}

export type Refusal = 'wrong' | 'locked' | 'unset' | 'failed';
const REFUSAL_OF: Record<number, Refusal> = { 401: 'wrong', 429: 'locked', 503: 'unset' };

/** Null on success. */
export async function post(path: '/login' | '/logout', body: object): Promise<Refusal | null> {
  try {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(path, { method: 'POST', headers, body: JSON.stringify(body) });
    return response.ok ? null : (REFUSAL_OF[response.status] ?? 'failed');
  } catch {
    return 'failed';
  }
}
