/** Stands in for what only a full node can show, and on a testnet leads to one. */
import { usePathname, useSearch } from 'wouter/use-browser-location';
import { messages } from '../messages.ts';
import { useTestnet } from '../rpc/testnet.ts';
import { listOthers } from './outage.tsx';

const text = messages.app.light;

/** Opens the present address on another node. */
function SamePageLink({ name, url }: { name: string; url: string }) {
  const path = usePathname({ ssrPath: '/' });
  const search = useSearch({ ssrSearch: '' });
  return <a href={`${url}${path}${search}`}>{text.openOn(name)}</a>;
}

export function LightNote() {
  const testnet = useTestnet().data;
  const full = testnet && listOthers(testnet).find(({ roles }) => !roles.includes('light'));

  return (
    <p className="quiet">
      {text.notKept} {full ? <SamePageLink name={full.name} url={full.url!} /> : text.askFullNode}
    </p>
  );
}
