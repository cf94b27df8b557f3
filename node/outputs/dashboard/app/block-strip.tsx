/** The newest blocks, each with its miner and its content. A miner has one colour, and stale blocks are dashed. */
import { useEffect } from 'react';
import { Link } from 'wouter';
import { clock, count, energy } from '../format.ts';
import { messages } from '../messages.ts';
import { readBlocks, useLive } from '../rpc/live.ts';
import { useRpc } from '../rpc/queries.ts';
import { STRIP, type StripBlock } from '../rpc/strip.ts';
import { hueOf, useDisplayName, useShortName } from './names.ts';
import { ledgerHref } from './urls.ts';

const text = messages.app;

function describeContent({ transactionCount, tradedWh }: StripBlock): string {
  const parts = [
    ...(transactionCount > 0 ? [text.transactions(count(transactionCount))] : []),
    ...(tradedWh > 0 ? [energy(tradedWh)] : []),
  ];
  return parts.join(' · ') || text.emptyBlock;
}

function Block({ block }: { block: StripBlock }) {
  const { height, hash, author, timestampMs, transactionCount, tradeCount, orphaned } = block;
  const displayName = useDisplayName();
  const shortName = useShortName();

  return (
    <Link
      className={orphaned ? 'strip-block orphaned' : 'strip-block'}
      href={ledgerHref('block', hash)}
      data-hue={hueOf(author)}
      title={text.blockTitle(
        displayName(author),
        clock(timestampMs),
        count(transactionCount),
        count(tradeCount),
      )}
    >
      <b>{height}</b> {height > 0 && shortName(author)}
      <small>{orphaned ? text.orphaned : describeContent(block)}</small>
    </Link>
  );
}

export function BlockStrip({ isShown }: { isShown: boolean }) {
  const { blocks } = useLive();
  const past = useRpc('chain_getBlocks', { limit: STRIP }, { fresh: 'never' });
  useEffect(() => {
    if (past.data !== undefined) readBlocks(past.data.items);
  }, [past.data]);
  if (!isShown) return null;

  return (
    <footer className="strip">
      <h2 className="visually-hidden">{text.blocks}</h2>
      {/* A light node cannot list the earlier blocks. */}
      {blocks.length === 0 && <p className="quiet">{past.isSuccess ? text.noBlocks : text.laterBlocks}</p>}
      <ol>
        {[...blocks].reverse().map((block) => (
          <li key={block.hash}>
            <Block block={block} />
          </li>
        ))}
      </ol>
    </footer>
  );
}
