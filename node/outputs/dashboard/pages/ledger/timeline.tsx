/** A transaction's timeline, and the transactions that still wait for a block. */
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import {
  describeTimeline,
  describeTransaction,
  type TimelineFormats,
} from '../../../../daemon/rpc/timeline-text.ts';
import { useDisplayName } from '../../app/names.ts';
import { AccountLink, Await, HashLink, Table } from '../../app/parts.tsx';
import { clock, clockCell, communityFormats, count, energy, euros, price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import './timeline.css';

const text = messages.ledger;
const MARKS = { done: '✓', waiting: '', failed: '!' } as const;
const MEMPOOL_ROWS = 50;

export function useTimelineFormats(): TimelineFormats {
  return {
    name: useDisplayName(),
    energy,
    price,
    // As many decimals as the statement has, so that the line is easy to find there.
    money: (nanoEur) => `${euros(Number(nanoEur))} ${communityFormats().moneyUnit}`,
    time: clock,
    lineKind: (kind) => messages.member.lineKinds[kind],
  };
}

function TradeLinks({ timeline }: { timeline: Result<'tx_getTimeline'> }) {
  const fills = timeline.trade?.clearing?.lines.filter(({ kind }) => kind !== 'deposit') ?? [];

  return [...new Set(fills.map(({ receiptId }) => receiptId))].map((id) => (
    <p key={id}>
      {text.openTrade} <HashLink what="trade" hash={id} />
    </p>
  ));
}

export function Timeline({ timeline }: { timeline: Result<'tx_getTimeline'> }) {
  const { transaction, node, askedNode } = timeline;
  // Another node's blocks and bills are not on this node's pages.
  const hasLinks = node === askedNode;
  return (
    <ol className="timeline">
      {describeTimeline(timeline, useTimelineFormats()).map(({ name, state, atMs, blockHash, lines }) => (
        <li key={name} data-stage={name} data-state={state}>
          <span className="mark" role="img" aria-label={state}>
            {MARKS[state]}
          </span>
          <strong>{name}</strong>
          <span className="quiet">{atMs ? clock(atMs) : ''}</span>{' '}
          {hasLinks && blockHash !== undefined && <HashLink what="block" hash={blockHash} />}
          {lines.map((line, place) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: two fills can read the same
            <p key={place}>{line}</p>
          ))}
          {hasLinks && name === 'filled' && <TradeLinks timeline={timeline} />}
          {hasLinks && name === 'billed' && state === 'done' && transaction !== null && (
            <Link href={`/member?id=${transaction.account}&step=${transaction.step}`}>
              {text.openStatement}
            </Link>
          )}
        </li>
      ))}
    </ol>
  );
}

export function Mempool() {
  // Right after a block the mempool is nearly empty, so it is read on a timer.
  const pending = useRpc('tx_getPending', { limit: MEMPOOL_ROWS }, { fresh: { everyMs: 1000 } });
  const formats = useTimelineFormats();
  return (
    <div className="mempool">
      <Await query={pending}>
        {(data) => (
          <>
            <p className="quiet">{text.waiting(count(data.count))}</p>
            {data.count > 0 && (
              <Table
                caption={text.mempool}
                rows={data.items}
                keyOf={({ id }) => id}
                columns={[
                  { title: text.id, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
                  {
                    title: `${text.received} (UTC)`,
                    cell: ({ receivedMs }) => receivedMs && clockCell(receivedMs),
                  },
                  { title: text.sender, cell: ({ account }) => <AccountLink account={account} /> },
                  { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
                  { title: text.content, wrap: true, cell: (row) => describeTransaction(row, formats) },
                ]}
              />
            )}
          </>
        )}
      </Await>
    </div>
  );
}
