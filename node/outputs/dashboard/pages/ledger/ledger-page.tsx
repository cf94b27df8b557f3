/** The chain itself: blocks, transactions, receipts, proofs checked in the browser, reorganisations and the fork tree. */

import { navigate } from 'wouter/use-browser-location';
import { parseHeight } from '../../../../daemon/rpc/block-names.ts';
import { AccountLink, Await, HashLink, Panel, Table } from '../../app/parts.tsx';
import { usePageQuery } from '../../app/urls.ts';
import { clockCell, count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useEnding } from '../../rpc/ended.ts';
import { useRpc } from '../../rpc/queries.ts';
import { BlockDetail } from './block-detail.tsx';
import { ForkTree } from './fork-tree.tsx';
import { AccountDetail, PolicyDetail, SettlementDetail, TradeDetail } from './proven-details.tsx';
import { SearchResult } from './search-result.tsx';
import { Tamper } from './tamper.tsx';
import { Mempool } from './timeline.tsx';
import { TransactionDetail } from './transaction-detail.tsx';

const text = messages.ledger;
const PAGE = 25;

export default function LedgerPage() {
  const query = usePageQuery();
  const hasEnded = useEnding() !== undefined;
  const wanted = query.get('find');
  const block = query.get('block');
  const tx = query.get('tx');
  const trade = query.get('trade');
  const account = query.get('account');
  const settled = query.get('settled');
  const member = query.get('member');
  return (
    <>
      <h1>{text.title}</h1>
      {wanted !== null && <SearchResult key={wanted} query={wanted} />}
      <div className="grid">
        {block !== null && <BlockDetail id={block} />}
        {tx !== null && <TransactionDetail id={tx} />}
        {trade !== null && <TradeDetail id={trade} />}
        {account !== null && <AccountDetail name={account} />}
        {query.has('policy') && <PolicyDetail />}
        {settled !== null && member !== null && (
          <SettlementDetail step={Number(settled) || 0} member={member} />
        )}
        <Panel title={text.tree} wide>
          <ForkTree />
        </Panel>
        <Panel title={text.blocks} wide>
          <Blocks from={query.get('from')} />
        </Panel>
        {!hasEnded && (
          <Panel title={text.mempool} wide>
            <Mempool />
          </Panel>
        )}
        <Panel title={text.reorgs} wide>
          <Reorganisations />
        </Panel>
        {query.size === 0 && (
          <Panel title={text.tamperTitle} wide>
            <Tamper />
          </Panel>
        )}
      </div>
    </>
  );
}

function Blocks({ from }: { from: string | null }) {
  const start = from === null ? undefined : (parseHeight(from) ?? 0);
  const blocks = useRpc('chain_getBlocks', { limit: PAGE, ...(start === undefined ? {} : { from: start }) });
  return (
    <Await query={blocks}>
      {({ items, nextFrom }) => (
        <>
          <Table
            caption={text.blocks}
            rows={items}
            keyOf={({ hash }) => hash}
            columns={[
              { title: text.height, numeric: true, cell: ({ height }) => count(height) },
              { title: text.hash, cell: ({ hash }) => <HashLink what="block" hash={hash} /> },
              { title: text.author, cell: ({ author }) => <AccountLink account={author} /> },
              { title: `${text.time} (UTC)`, cell: ({ timestampMs }) => clockCell(timestampMs) },
              { title: text.transactions, numeric: true, cell: (row) => count(row.transactionCount) },
              { title: text.trades, numeric: true, cell: ({ tradeCount }) => count(tradeCount) },
              { title: messages.live.energy, unit: 'kWh', value: ({ tradedWh }) => tradedWh },
              { title: text.bytes, numeric: true, cell: ({ sizeBytes }) => count(sizeBytes) },
            ]}
          />
          <p className="steps">
            <button type="button" disabled={start === undefined} onClick={() => navigate('/ledger')}>
              {text.newest}
            </button>
            <button
              type="button"
              disabled={nextFrom === null}
              onClick={() => navigate(`/ledger?from=${nextFrom}`)}
            >
              {text.older}
            </button>
          </p>
        </>
      )}
    </Await>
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
