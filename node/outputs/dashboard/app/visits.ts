/** Follows the browser's history: when a new page opens, where each entry was left, and the range that pages share. */

import { createListeners } from '../listeners.ts';
import { readStored, store } from '../storage.ts';
import { hasOnlyFilters, namePage, RANGE_PARAMETER, RANGE_PATHS } from './addresses.ts';
import { type Place, readPlace, type Visit } from './arrival.ts';
import type { EntryState } from './urls.ts';

const STORAGE_KEY = 'wattmesh-places';
/** Browsers keep about this many entries of a tab's history. */
const MAX_PLACES = 50;

/** By history entry. */
let places = new Map<string, Place>();
let entry = '';
let page = '';
let range: string | null = null;
let visit: Visit = { movesFocus: false };
const listeners = createListeners();

export const readVisit = (): Visit => visit;

export const onVisit = listeners.subscribe;

function rememberPlace(): void {
  places.delete(entry);
  places.set(entry, readPlace());
}

/** Keeps the places over a reload, and over a visit to another site or to "My home". */
function storePlaces(): void {
  rememberPlace();
  store('sessionStorage', STORAGE_KEY, JSON.stringify([...places].slice(-MAX_PLACES)));
}

function loadPlaces(): void {
  places = new Map(JSON.parse(readStored('sessionStorage', STORAGE_KEY) ?? '[]'));
  addEventListener('pagehide', storePlaces);
}

const createEntry = (): string => Math.random().toString(36).slice(2);

/** Adds the parameters that show the rows which were left, because the chain has moved on since. */
function keepRows(url: URL, rows: string): void {
  const left = new URL(rows, url);
  // A page that is left at once may not have replaced the previous one yet.
  if (left.pathname !== url.pathname) return;

  for (const [name, value] of left.searchParams)
    if (!url.searchParams.has(name)) url.searchParams.set(name, value);
}

/**
 * Writes the entry's name into the history. Completes the address of a page that a link opened with the shared range,
 * and that of a page to which the user has returned with its rows.
 */
function completeEntry(carriesRange: boolean, returnedTo: Place | undefined): void {
  const url = new URL(location.href);
  if (RANGE_PATHS.includes(url.pathname)) {
    range = url.searchParams.get(RANGE_PARAMETER) ?? (carriesRange ? range : null);
    if (range !== null) url.searchParams.set(RANGE_PARAMETER, range);
  }

  if (returnedTo?.rows !== undefined) keepRows(url, returnedTo.rows);

  page = namePage(location);
  if (history.state?.entry !== entry || url.href !== location.href) {
    const state: EntryState = { entry };
    history.replaceState(state, '', url);
  }
}

function onNavigation({ type }: Event): void {
  const state: EntryState | null = history.state;
  const stored = state?.entry;
  // Back returns to an entry, however that was made.
  const isInPlace = type !== 'popstate' && state?.isInPlace === true;
  // `completeEntry` causes this event too.
  if (type === 'replaceState' && stored === entry && !isInPlace) return;

  // A link to the open page opens it anew, or its click would seem to do nothing.
  const isReopened = type === 'pushState' && !hasOnlyFilters(location);
  const isNewPage = !isInPlace && (isReopened || namePage(location) !== page);

  if (type !== 'replaceState') {
    rememberPlace();
    entry = stored ?? createEntry();
  }

  const place = type === 'popstate' ? places.get(entry) : undefined;
  completeEntry(!isInPlace && type !== 'popstate', place);
  if (!isNewPage && place === undefined) return;

  visit = { place, movesFocus: isNewPage };
  listeners.notify();
}

/** Call once, before the first render. */
export function followHistory(): void {
  // The browser would restore a position before the page has its rows.
  history.scrollRestoration = 'manual';
  loadPlaces();

  entry = history.state?.entry ?? createEntry();
  visit = { place: places.get(entry), movesFocus: false };
  // A reloaded page goes on following the chain.
  const [load] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  completeEntry(false, load?.type === 'back_forward' ? visit.place : undefined);

  // The router announces its own changes with the first two events.
  for (const type of ['pushState', 'replaceState', 'popstate']) addEventListener(type, onNavigation);
}
