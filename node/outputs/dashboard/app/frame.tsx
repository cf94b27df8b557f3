/** Layout shared by all pages: names, node status, navigation and the newest blocks. */

import { type ReactNode, useEffect, useState } from 'react';
import { Link } from 'wouter';
import { PAGE_NAMES, type PageName } from '../../../daemon/rpc/page-names.ts';
import icon from '../favicon.svg';
import { clock, communityFormats, count } from '../format.ts';
import { messages } from '../messages.ts';
import { useIsStoppingSelf } from '../rpc/actions.ts';
import { useLive } from '../rpc/live.ts';
import { useRpc } from '../rpc/queries.ts';
import { ActionLine } from './action.tsx';
import { BlockStrip } from './block-strip.tsx';
import { Clock, usePacedTestnet } from './clock.tsx';
import { FaultBanner } from './fault-banner.tsx';
import { ForgetReadKey, RefusedLink } from './locked.tsx';
import { UnlessOutage, useOutage } from './outage.tsx';
import { Failure, NotRenewed } from './parts.tsx';
import { Search } from './search.tsx';
import { ThemeChoice } from './theme.tsx';
import { TokenInput } from './token.tsx';
import { ledgerHref } from './urls.ts';
import { NodeWarnings } from './warnings.tsx';

const TICK_MS = 1000;

export function Frame({ page, children }: { page: PageName; children: ReactNode }) {
  const node = useRpc('node_info', {}, { fresh: 'step' }).data;
  const hasMember = typeof node?.member === 'string';
  const isLive = useOutage() === null;
  return (
    <>
      <a className="skip" href="#content">
        {messages.app.skip}
      </a>
      <header className="top">
        <Link className="brand" href="/live" aria-label={messages.app.name}>
          <img src={icon} alt="" width="24" height="24" />
          <span>{messages.app.name}</span>
        </Link>
        <NodeState />
        <Clock />
        <Search />
        <TokenInput />
        <ThemeChoice />
      </header>
      <nav className="pages" aria-label={messages.app.nav}>
        {hasMember && (
          <>
            <a href="/home">{messages.app.home}</a>
            <small>{messages.app.technical}</small>
          </>
        )}
        {PAGE_NAMES.map((name, i) => (
          <Link
            key={name}
            href={`/${name}`}
            aria-current={name === page ? 'page' : undefined}
            title={messages.app.jump(i + 1)}
          >
            {messages.pages[name]}
          </Link>
        ))}
      </nav>
      <main id="content" tabIndex={-1}>
        <RefusedLink />
        <UnlessOutage page={page}>
          <Warnings />
          {/* Network places both itself, so that they do not move its pictures. */}
          {page !== 'network' && <FaultBanner />}
          {page !== 'network' && <NodeWarnings />}
          {children}
          {node && <p className="quiet">{messages.app.timeZone(communityFormats().timeZone)}</p>}
        </UnlessOutage>
        <ForgetReadKey />
      </main>
      {/* These two pages draw the chain themselves. */}
      <BlockStrip isShown={page !== 'ledger' && page !== 'network' && isLive} />
      <ActionLine />
    </>
  );
}

/** The node's name, its community and height, and the time since its last message. */
function NodeState() {
  const { state: connection, heardAtMs } = useLive();
  const info = useRpc('chain_getInfo', {});
  const name = useRpc('node_info', {}, { fresh: 'step' }).data?.name;
  const isGone = useOutage() !== null;
  const isManual = usePacedTestnet()?.manualClock === true;
  // A paused node keeps its connections, so an outage shows only once a call has timed out.
  const isLost = useIsStoppingSelf() || isGone;
  const state = isLost ? 'lost' : connection === 'open' && info.data?.ended ? 'ended' : connection;
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), TICK_MS);
    return () => clearInterval(timer);
  }, []);
  const ageS = heardAtMs === null ? 0 : Math.max(0, Math.round((nowMs - heardAtMs) / 1000));
  const chain = isGone ? undefined : info.data;
  const age = heardAtMs === null || chain?.ended ? null : messages.app.heard(ageS);

  return (
    <p className="node-state">
      <span title={[name, info.data?.chainName].join(' · ')}>
        <strong>{name}</strong>{' '}
        {chain && (
          <Link href={ledgerHref('block', chain.hash)}>
            {messages.app.block} {count(chain.height)}
          </Link>
        )}
      </span>
      <small title={chain && clock(chain.timestampMs)}>
        <span className={`light ${state}`} aria-hidden="true" />{' '}
        <span role="status">{messages.app.connection[state]}</span>
        {chain &&
          ['', isManual ? messages.app.manualClock : age, chain.chainName]
            .filter((part) => part !== null)
            .join(' · ')}
      </small>
    </p>
  );
}

function Warnings() {
  const { data, error } = useRpc('chain_getInfo', {});
  // Without it no page knows its steps, and their panels wait.
  if (data === undefined) return error?.code !== 'NODE_UNREACHABLE' && <Failure failure={error} />;

  return (
    <>
      <NotRenewed error={error} />
      {data.safeMode !== null && (
        <p className="notice bad" role="alert">
          {messages.app.safeMode} {data.safeMode}
        </p>
      )}
    </>
  );
}
