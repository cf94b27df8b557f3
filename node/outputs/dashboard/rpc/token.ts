/** The node's token, which writes and the most private reads require. It lasts as long as its browser tab. */
import { readStored, store } from '../storage.ts';

/** `refused`: the node rejected the last token, for example after a restart. */
export type TokenState = 'none' | 'given' | 'refused';

const STORAGE_KEY = 'wattmesh-token';
/** The time of the latest logout, which all tabs share, and the one that this tab has obeyed. */
const LOGOUT_KEY = 'wattmesh-logout';
const SEEN_LOGOUT_KEY = 'wattmesh-seen-logout';
/** Other characters cannot be sent in a header, and no token has them. */
const SENDABLE = /^[\x21-\x7e]+$/;

let token: string | null = null;
let isRefused = false;
const listeners = new Set<() => void>();

function replaceToken(next: string | null, wasRefused: boolean): void {
  token = next;
  isRefused = wasRefused;
  store('sessionStorage', STORAGE_KEY, next);

  for (const listener of listeners) listener();
}

export const readToken = (): string | null => token;

export function readTokenState(): TokenState {
  if (token !== null) return 'given';
  return isRefused ? 'refused' : 'none';
}

/** Sets the token; an empty text forgets it. */
export function setToken(text: string): void {
  const given = text.trim();
  if (SENDABLE.test(given)) replaceToken(given, false);
  else replaceToken(null, given !== '');
}

/** Deletes a token that the node rejected, unless it has been replaced meanwhile. */
export function refuseToken(sent: string): void {
  if (token === sent) replaceToken(null, true);
}

/** Takes a secret out of the URL's fragment, which no server sees, and so out of the address bar. The browser's history keeps it. */
export function takeFromFragment(name: string): string | null {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const given = fragment.get(name);
  if (given === null) return null;

  fragment.delete(name);
  const rest = String(fragment);
  history.replaceState(history.state, '', location.pathname + location.search + (rest && `#${rest}`));
  return given;
}

/** Forgets the token if a tab has logged out since this one last looked, also while this one was closed. */
export function followLogout(): void {
  const latest = readStored('localStorage', LOGOUT_KEY);
  if (latest === null || latest === readStored('sessionStorage', SEEN_LOGOUT_KEY)) return;

  store('sessionStorage', SEEN_LOGOUT_KEY, latest);
  setToken('');
}

/** Ends the token of every tab at this address. */
export function endTokens(): void {
  store('localStorage', LOGOUT_KEY, String(Date.now()));
  followLogout();
  setToken('');
}

/** Takes the token from before a reload. */
export function loadToken(): void {
  followLogout();

  const found = readStored('sessionStorage', STORAGE_KEY);
  if (found !== null) setToken(found);
}

/** Calls `listener` whenever the token is set or deleted. Returns a function that unsubscribes. */
export function onToken(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
