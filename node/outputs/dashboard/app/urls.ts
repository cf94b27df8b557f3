/** URLs and query parameters of the dashboard's pages. */
import { createContext, useContext } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { isKeyRepeating, postpone } from './held-keys.ts';

/** Query string of the rendered page, which lags the address bar while the next page loads. */
export const RenderedSearch = createContext('');

export function usePageQuery(): URLSearchParams {
  return new URLSearchParams(useContext(RenderedSearch));
}

/** The state of a history entry. */
export interface EntryState {
  readonly entry?: string | undefined;
  /** The change leaves the scroll position and the focus where they are. */
  readonly isInPlace?: boolean;
}

type Changes = Record<string, string | null>;

/** The changes that a held key has made, and that the address does not have yet. */
let postponed: Changes = {};

function changeAddress(changes: Changes, replace: boolean): void {
  const url = new URL(location.pathname + location.search, location.origin);
  for (const [key, value] of Object.entries({ ...postponed, ...changes })) {
    if (value === null) url.searchParams.delete(key);
    else url.searchParams.set(key, value);
  }
  postponed = {};

  const state: EntryState = { entry: replace ? history.state?.entry : undefined, isInPlace: true };
  navigate(url, { replace, state });
}

/** Updates query parameters of the current page, in place; null removes one. */
export function setQuery(changes: Changes, how: 'push' | 'replace' = 'push'): void {
  if (isKeyRepeating()) {
    Object.assign(postponed, changes);
    postpone(() => changeAddress({}, true));
  } else changeAddress(changes, how === 'replace');
}

/** The `step` parameter clamped to 0..latest, or null if absent. */
export function stepOf(query: URLSearchParams, latest: number): number | null {
  const asked = query.get('step');
  return asked === null ? null : Math.min(latest, Math.max(0, Math.trunc(Number(asked)) || 0));
}

/** Ledger URL of a block (height or hash), transaction, trade or account. */
export function ledgerHref(what: 'block' | 'tx' | 'trade' | 'account', id: string | number): string {
  return `/ledger?${what}=${encodeURIComponent(id)}`;
}

/** URL of the list of a member's transactions. */
export const transactionsHref = (member: string): string =>
  `/ledger?transactions=${encodeURIComponent(member)}`;

/** URL of the proof of the active policy. */
export const POLICY_HREF = '/ledger?policy=now';

/** URL of the proof of a member's settlement. */
export function settlementHref(step: number, member: string): string {
  return `/ledger?settled=${step}&member=${encodeURIComponent(member)}`;
}
