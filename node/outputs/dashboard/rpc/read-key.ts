/** The node's read key, which private reads require. The browser keeps it until it is forgotten or refused. */
import { readStored, store } from '../storage.ts';
import {
  endTokens,
  followLogout,
  loadToken,
  onToken,
  readToken,
  refuseToken,
  setToken,
  takeFromFragment,
} from './token.ts';

const STORAGE_KEY = 'wattmesh-read-key';
/** Only these characters fit both a header and a WebSocket's subprotocol. */
export const SENDABLE_KEY = /^[\w-]+$/;

const LINK_TIMEOUT_MS = 20_000;

let key: string | null = null;
let isLinkRefused = false;
/** Requests wait for this, or the page would call itself private until the link's key has arrived. */
let linkOpened: Promise<void> = Promise.resolve();
/** A link's token that the node has not judged yet, and the tab's token before it. */
let linkToken: { given: string; earlier: string | null } | null = null;
const listeners = new Set<() => void>();

function setKey(next: string | null): void {
  if (next === key) return;

  key = next;
  for (const listener of listeners) listener();
}

function keepKey(next: string | null): void {
  store('localStorage', STORAGE_KEY, next);
  setKey(next);
}

export const hasReadKey = (): boolean => key !== null;
export const hasRefusedLink = (): boolean => isLinkRefused;

export function setLinkRefused(next: boolean): void {
  if (next === isLinkRefused) return;

  isLinkRefused = next;
  for (const listener of listeners) listener();
}

/** Also forgets every tab's token, with which its page would stay open. */
export function forgetReadKey(): void {
  keepKey(null);
  setLinkRefused(false);
  endTokens();
}

/** Exchanges a link's code or key for the read key. The earlier key stays unless the node accepts the link. */
async function openLink(secret: string): Promise<void> {
  try {
    const response = await fetch('/link/key', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(secret),
      signal: AbortSignal.timeout(LINK_TIMEOUT_MS),
    });
    if (response.ok) keepKey(((await response.json()) as { key: string }).key);
    setLinkRefused(!response.ok);
  } catch {
    setLinkRefused(true);
  }
}

/** Takes a secret from the link that `wattmesh status` or `testnet up` prints. */
function followLink(): void {
  const code = takeFromFragment('code');
  const given = takeFromFragment('key');
  const token = takeFromFragment('token');
  const secret = code ?? given;
  if (secret !== null) linkOpened = openLink(secret);
  if (token === null) return;

  const isSendable = SENDABLE_KEY.test(token);
  setLinkRefused(!isSendable);
  if (!isSendable) return;

  linkToken = { given: token, earlier: readToken() };
  setToken(token);
}

/** Follows another tab that has got or forgotten the key, or has logged out. */
function followStorage(): void {
  followLogout();
  setKey(readStored('localStorage', STORAGE_KEY));
}

/** What a request sends: the token permits all that the key does. */
export const readSecret = (): string | null => readToken() ?? key;

/** Deletes the token or key that the node rejected, unless it has been replaced meanwhile. */
function refuseSecret(sent: string): void {
  refuseToken(sent);
  if (key === sent) keepKey(null);
}

/** The first answer to a link's token judges the link. A refused link gives the tab its earlier token back. */
function judgeLinkToken(sent: string, isRefused: boolean): void {
  if (linkToken?.given !== sent) return;

  const { earlier } = linkToken;
  linkToken = null;
  if (!isRefused || readToken() !== sent) return;

  setLinkRefused(true);
  if (earlier !== null) setToken(earlier);
}

/** Calls `listener` whenever the token, the key or a link's outcome changes. Returns a function that unsubscribes. */
export function onSecret(listener: () => void): () => void {
  const stopToken = onToken(listener);
  listeners.add(listener);

  return () => {
    stopToken();
    listeners.delete(listener);
  };
}

/** Loads the token and the key, now and whenever the address or another tab brings new ones. */
export function loadSecrets(): void {
  loadToken();
  setKey(readStored('localStorage', STORAGE_KEY));
  followLink();

  // Pasting a link into an open page changes only the fragment.
  addEventListener('hashchange', followLink);
  addEventListener('storage', followStorage);
  // A page that returns from the back-forward cache has missed those events.
  addEventListener('pageshow', ({ persisted }) => persisted && followStorage());
}

/** Whether the node wants another secret. Status 403 may also mean a foreign host or origin, and either may be a proxy's. */
export async function isUnauthorised(response: Response): Promise<boolean> {
  if (response.status !== 401 && response.status !== 403) return false;
  if (!response.headers.get('content-type')?.startsWith('application/json')) return false;

  const answer = (await response.clone().json()) as { error?: { data?: { reason?: string } } };
  return answer.error?.data?.reason === 'RPC_UNAUTHORISED';
}

/** Fetches with the token or the key. A refused one is deleted, and the request, which did not run, is sent again. */
export async function fetchWithSecret(path: string, init: RequestInit): Promise<Response> {
  await linkOpened;

  const sent = readSecret();
  const headers = { ...init.headers, ...(sent !== null && { 'x-wattmesh-token': sent }) };
  const response = await fetch(path, { ...init, headers });
  if (sent === null) return response;

  const isRefused = await isUnauthorised(response);
  judgeLinkToken(sent, isRefused);
  if (!isRefused) return response;

  refuseSecret(sent);
  return fetchWithSecret(path, init);
}
