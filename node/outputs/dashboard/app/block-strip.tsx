/** The newest blocks as coloured marks; stale blocks are dashed. */
import { useEffect } from 'react';
import { Link } from 'wouter';
import { clock, count, energy, shortHash } from '../format.ts';
import { messages } from '../messages.ts';
import { readBlocks, useLive } from '../rpc/live.ts';
import { useRpc } from '../rpc/queries.ts';
import { STRIP } from '../rpc/strip.ts';
import { hueOf } from './names.ts';
import { ledgerHref } from './urls.ts';

export function BlockStrip() {
  const { blocks } = useLive();
  const past = useRpc('chain_getBlocks', { limit: STRIP }, { fresh: 'never' });
  useEffect(() => {
    if (past.data !== undefined) readBlocks(past.data.items);
  }, [past.data]);
  return (
    <footer className="strip">
      <h2 className="visually-hidden">{messages.app.blocks}</h2>
      {blocks.length === 0 && <p className="quiet">{messages.app.noBlocks}</p>}
      <ol>
        {[...blocks].reverse().map((block) => (
          <li key={block.hash}>
            <Link
              className={block.orphaned ? 'strip-block orphaned' : 'strip-block'}
              href={ledgerHref('block', block.hash)}
              data-hue={hueOf(block.author)}
              title={`${block.author} · ${clock(block.timestampMs)} · ${shortHash(block.hash)} · ${count(
                block.transactionCount,
              )} tx · ${energy(block.tradedWh)}${block.orphaned ? ` · ${messages.app.orphaned}` : ''}`}
            >
              {block.height}
            </Link>
          </li>
        ))}
      </ol>
    </footer>
  );
}
