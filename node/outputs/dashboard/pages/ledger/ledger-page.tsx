/** The chain itself: blocks, transactions, receipts, proofs checked in the browser, reorganisations and the fork tree. */

import { type ReactNode, useEffect } from 'react';
import { Link } from 'wouter';
import { ID_DIGITS, parseHeight, parseIdPrefix } from '../../../../daemon/rpc/block-names.ts';
import { LEDGER_SUBJECTS } from '../../app/addresses.ts';
import { Button } from '../../app/button.tsx';
import { AccountLink, Await, HashLink, Panel, Table } from '../../app/parts.tsx';
import { setTitle } from '../../app/title.ts';
import { ledgerHref, setQuery, usePageQuery } from '../../app/urls.ts';
import { clockCell, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { BlockDetail } from './block-detail.tsx';
import { ForkTree } from './fork-tree.tsx';
import { MemberTransactions } from './member-transactions.tsx';
import { AccountDetail, PolicyDetail, SettlementDetail, TradeDetail } from './proven-details.tsx';
import { SearchResult } from './search-result.tsx';
import { Tamper } from './tamper.tsx';
import { Mempool } from './timeline.tsx';
import { TransactionDetail } from './transaction-detail.tsx';

const text = messages.ledger;
const PAGE = 25;
/** Links show this many digits of a block's hash, which can all be decimal. */
const SHOWN_DIGITS = 10;

/** The page of what a parameter names. The search completes a shortened id. */
function renderDetail(name: (typeof LEDGER_SUBJECTS)[number], query: URLSearchParams): ReactNode {
  const value = query.get(name)?.trim();
  if (name === 'policy' && value !== undefined) return <PolicyDetail key={name} />;
  if (!value) return null;

  const digits = parseIdPrefix(value);
  const id = digits?.length === ID_DIGITS ? digits : null;
  const key = `${name} ${value}`;

  if (name === 'block') {
    const isHeight = parseHeight(value) !== null && value.length < SHOWN_DIGITS;
    // One key serves all blocks, so that the page stays on the screen while a neighbour loads.
    if (id !== null || isHeight) return <BlockDetail key={name} id={id ?? value} />;
    return <SearchResult key={key} query={value} kind="block" />;
  }

  if (name === 'settled') {
    const member = query.get('member');
    return member === null ? null : <SettlementDetail key={key} step={Number(value) || 0} member={member} />;
  }

  if (name === 'transactions') return <MemberTransactions key={key} id={value} />;
  if (name === 'account') return <AccountDetail key={key} name={value} />;
  if (name === 'tx' && id !== null) return <TransactionDetail key={key} id={id} />;
  if (name === 'trade' && id !== null) return <TradeDetail key={key} id={id} />;
  return <SearchResult key={key} query={value} />;
}

export default function LedgerPage() {
  const query = usePageQuery();
  const details = LEDGER_SUBJECTS.map((name) => renderDetail(name, query)).filter((page) => page !== null);
  return details.length > 0 ? details : <Overview from={query.get('from')} />;
}

function Overview({ from }: { from: string | null }) {
  const hasEnded = useEnding() !== undefined;
  useEffect(() => setTitle(text.title), []);

  return (
    <>
      <h1>{text.title}</h1>
      <div className="grid">
        <Panel title={text.tree} wide>
          <ForkTree />
        </Panel>
        <Panel title={text.blocks} wide>
          <Blocks from={from} />
        </Panel>
        {!hasEnded && (
          <Panel title={text.mempool} wide>
            <Mempool />
          </Panel>
        )}
        <Panel title={text.reorgs} wide>
          <Reorganisations />
        </Panel>
        <Panel title={text.tamperTitle} wide>
          <Tamper />
        </Panel>
      </div>
    </>
  );
}

function Blocks({ from }: { from: string | null }) {
  const start = from === null ? undefined : (parseHeight(from) ?? 0);
  const blocks = useRpc('chain_getBlocks', { limit: PAGE, from: start });
  return (
    <Await query={blocks}>
      {({ items, nextFrom, asOf }) => (
        <div data-rows={items[0] && `/ledger?from=${items[0].height}`}>
          <Table
            caption={text.blocks}
            rows={items}
            keyOf={({ hash }) => hash}
            columns={[
              {
                title: text.height,
                numeric: true,
                cell: ({ height, hash }) => (
                  // The hash beside it is the keyboard's link.
                  <Link href={ledgerHref('block', hash)} tabIndex={-1}>
                    {count(height)}
                  </Link>
                ),
              },
              { title: text.hash, cell: ({ hash }) => <HashLink what="block" hash={hash} /> },
              { title: text.author, cell: ({ author }) => <AccountLink account={author} /> },
              { title: `${text.time} (UTC)`, cell: ({ timestampMs }) => clockCell(timestampMs) },
              { title: text.transactions, numeric: true, cell: (row) => count(row.transactionCount) },
              { title: text.trades, numeric: true, cell: ({ tradeCount }) => count(tradeCount) },
              { title: messages.live.energy, unit: 'kWh', value: ({ tradedWh }) => tradedWh },
              { title: text.bytes, numeric: true, cell: ({ sizeBytes }) => count(sizeBytes) },
            ]}
          />
          <BlockPager
            newerFrom={start === undefined ? null : (items[0]?.height ?? 0) + PAGE}
            olderFrom={nextFrom}
            tipHeight={asOf.height}
          />
        </div>
      )}
    </Await>
  );
}

/** `newerFrom` and `olderFrom` are the first heights of the neighbouring pages; null where there is none. */
function BlockPager(given: { newerFrom: number | null; olderFrom: number | null; tipHeight: number }) {
  const { newerFrom, olderFrom, tipHeight } = given;
  // A page that reaches the tip follows it.
  const show = (from: number) => setQuery({ from: from < tipHeight ? String(from) : null });
  const buttons = [
    [text.newest, newerFrom === null ? null : tipHeight],
    [text.newer, newerFrom],
    [text.older, olderFrom],
  ] as const;

  return (
    <p className="steps pager">
      {buttons.map(([label, from]) => (
        <Button key={label} isAvailable={from !== null} onClick={() => show(from!)}>
          {label}
        </Button>
      ))}
    </p>
  );
}

function Reorganisations() {
  const reorgs = useRpc('chain_getReorgs', { limit: 20 });
  const isUnknown = useEnding()?.areReorgsKnown === false;
  return (
    <Await query={reorgs}>
      {(rows) => (
        <Table
          caption={text.reorgs}
          rows={rows}
          keyOf={({ newHash }) => newHash}
          empty={isUnknown ? text.reorgsUnknown : text.noReorgs}
          columns={[
            { title: `${text.time} (UTC)`, cell: ({ atMs }) => clockCell(atMs) },
            { title: text.depth, numeric: true, cell: ({ depth }) => count(depth) },
            { title: text.fork, numeric: true, cell: ({ forkHeight }) => count(forkHeight) },
            { title: text.left, cell: ({ oldHash }) => <HashLink what="block" hash={oldHash} /> },
            { title: text.joined, cell: ({ newHash }) => <HashLink what="block" hash={newHash} /> },
          ]}
        />
      )}
    </Await>
  );
}
