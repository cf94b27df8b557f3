/** Routes to the current page and renders it inside the shared frame. */

import {
  type ComponentType,
  lazy,
  Suspense,
  useDeferredValue,
  useEffect,
  useLayoutEffect,
  useMemo,
  useSyncExternalStore,
} from 'react';
import { usePathname, useSearch } from 'wouter/use-browser-location';
import { currencyOf, DEFAULT_LOCALE } from '../../chain/protocol/locale.ts';
import { PAGE_NAMES, type PageName } from '../../daemon/rpc/page-names.ts';
import type { Result } from '../../daemon/rpc/schema/methods.ts';
import { arrive } from './app/arrival.ts';
import { Boundary } from './app/boundary.tsx';
import { Frame } from './app/frame.tsx';
import { UnlessLocked } from './app/locked.tsx';
import { Await } from './app/parts.tsx';
import { setTitle } from './app/title.ts';
import { RenderedSearch } from './app/urls.ts';
import { onVisit, readVisit } from './app/visits.ts';
import { setCommunityLocale } from './format.ts';
import { messages } from './messages.ts';
import { LivePage } from './pages/live/live-page.tsx';
import { connectLive, useLightUpdates } from './rpc/live.ts';
import { useRpc } from './rpc/queries.ts';

/** All pages but the first are loaded lazily. */
const PAGE_OF: Record<PageName, ComponentType> = {
  live: LivePage,
  prices: lazy(() => import('./pages/prices/prices-page.tsx')),
  market: lazy(() => import('./pages/market/market-page.tsx')),
  ledger: lazy(() => import('./pages/ledger/ledger-page.tsx')),
  map: lazy(() => import('./pages/map/map-page.tsx')),
  network: lazy(() => import('./pages/network/network-page.tsx')),
  member: lazy(() => import('./pages/member/member-page.tsx')),
  regulator: lazy(() => import('./pages/regulator/regulator-page.tsx')),
  billing: lazy(() => import('./pages/billing/billing-page.tsx')),
};

/** Applies the community's time zone and currency, and returns a key that changes with them. */
function applyCommunityLocale(info: Result<'node_info'> | undefined): string {
  const locale = { timeZone: info?.timeZone ?? DEFAULT_LOCALE.timeZone, currency: currencyOf(info) };
  setCommunityLocale(locale);
  return `${locale.timeZone} ${locale.currency}`;
}

/** The URL and navigation update immediately; the page render is deferred so that it does not block input. */
export function App() {
  const node = useRpc('node_info', {}, { fresh: 'step' });
  const localeKey = applyCommunityLocale(node.data);
  const path = usePathname();
  const requested = PAGE_NAMES.find((name) => path === `/${name}`) ?? 'live';
  const page = useDeferredValue(requested);
  const search = useDeferredValue(useSearch());
  const visit = useDeferredValue(useSyncExternalStore(onVisit, readVisit));

  useEffect(connectLive, []);
  useLightUpdates();
  // This runs before the effects of the page, which may set a more exact title.
  useLayoutEffect(() => setTitle(messages.pages[page]), [page]);
  useLayoutEffect(() => arrive(visit), [visit]);

  const content = useMemo(() => {
    const Page = PAGE_OF[page];
    return (
      <Boundary key={page}>
        <Suspense fallback={<p className="quiet">{messages.app.loading}</p>}>
          <Page />
        </Suspense>
      </Boundary>
    );
  }, [page]);
  return (
    <RenderedSearch value={search}>
      <UnlessLocked>
        <Frame key={localeKey} page={requested}>
          {/* Until the node has answered, a page would guess its currency, time zone and member. */}
          {node.data === undefined ? <Await query={node}>{() => null}</Await> : content}
        </Frame>
      </UnlessLocked>
    </RenderedSearch>
  );
}
