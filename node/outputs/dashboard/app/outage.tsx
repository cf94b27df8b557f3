/** Replaces a page whose node no longer answers, and leads to the other nodes of its testnet. */
import { type ReactNode, useState, useSyncExternalStore } from 'react';
import { clock } from '../format.ts';
import { messages } from '../messages.ts';
import { listStoppedNodes } from '../rpc/actions.ts';
import { onOutage, readOutage } from '../rpc/outage.ts';
import { type Testnet, useTestnet } from '../rpc/testnet.ts';

const text = messages.app.outage;
const MAX_LINKS = 12;

export const useOutage = () => useSyncExternalStore(onOutage, readOutage, readOutage);

/** The nodes that ran at the last answer, the full ones first. The names of a cluster's hosts mean nothing to a browser outside it. */
export function listOthers({ nodes, self }: Testnet): Testnet['nodes'] {
  const isAddressed = nodes.some(({ name, url }) => name === self && url === location.origin);
  const isLight = ({ roles }: Testnet['nodes'][number]) => Number(roles.includes('light'));

  return nodes
    .filter(({ name, state, url }) => name !== self && state === 'up' && /^https?:/.test(url ?? ''))
    .filter(({ name }) => !listStoppedNodes().includes(name))
    .filter(({ pid }) => pid !== null || isAddressed)
    .sort((a, b) => isLight(a) - isLight(b));
}

/** Links to one page on each of these nodes; nothing without any. */
export function NodeLinks({ label, nodes, page }: { label: string; nodes: Testnet['nodes']; page: string }) {
  if (nodes.length === 0) return null;

  return (
    <p>
      {label}
      {nodes.map(({ name, url }) => (
        <span key={name}>
          {' '}
          <a href={`${url}/${page}`}>{name}</a>
        </span>
      ))}
    </p>
  );
}

/** The page stays mounted meanwhile, so that it keeps what was typed. */
export function UnlessOutage({ page, children }: { page: string; children: ReactNode }) {
  const outage = useOutage();
  const testnet = useTestnet().data;
  const [shownMs, setShownMs] = useState<number | null>(null);
  const isHidden = outage !== null && shownMs !== outage.answeredMs;
  const others = outage !== null && testnet !== undefined ? listOthers(testnet).slice(0, MAX_LINKS) : [];

  return (
    <>
      {outage !== null && (
        <div className="notice bad outage" role="alert">
          <p>
            <strong>{text.title(testnet?.self, clock(outage.answeredMs))}</strong> {text.retries}
          </p>
          <NodeLinks label={text.others} nodes={others} page={page} />
          {isHidden ? (
            <button type="button" onClick={() => setShownMs(outage.answeredMs)}>
              {text.show}
            </button>
          ) : (
            <p>{text.old}</p>
          )}
        </div>
      )}
      <div hidden={isHidden} className={outage === null ? undefined : 'outdated'}>
        {children}
      </div>
    </>
  );
}
