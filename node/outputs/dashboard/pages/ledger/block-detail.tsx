/** One block: header, receipts and transactions. */

import { Link } from 'wouter';
import { parseBlockName } from '../../../../daemon/rpc/block-names.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { AccountLink, Await, Hash, HashLink, Panel, Table } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { clock, count, energy, inWords, temperature, wholesalePrice } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { Fields } from './fields.tsx';

const text = messages.ledger;

type Block = Result<'chain_getBlock'>;
type Receipts = NonNullable<Block['receipts']>;

export function BlockDetail({ id }: { id: string }) {
  const block = useRpc('chain_getBlock', { ...parseBlockName(id), transactions: 'full' });
  return (
    <Panel title={`${messages.app.block} ${block.data === undefined ? '' : count(block.data.height)}`} wide>
      <Await query={block}>
        {(data) => (
          <>
            <Header block={data} />
            <Transactions block={data} />
            {data.receipts === null ? (
              <p className="notice">{text.notExecuted}</p>
            ) : (
              <Decided receipts={data.receipts} />
            )}
          </>
        )}
      </Await>
    </Panel>
  );
}

function Header({ block }: { block: Block }) {
  const state = block.final ? messages.app.final : text.confirmations(count(block.confirmations));
  return (
    <Fields
      fields={[
        [text.hash, <Hash key="hash" hash={block.hash} />],
        [text.parent, <HashLink key="parent" what="block" hash={block.parent} />],
        [text.author, <AccountLink key="author" account={block.author} />],
        [text.time, clock(block.timestampMs)],
        [text.marketClock, clock(block.marketClockMs)],
        [text.state, block.mainChain ? state : text.offChain],
        [text.zeros, `${count(block.leadingZeros)} (${text.target} ${block.targetHex.slice(0, 12)}…)`],
        [text.stateRoot, <Hash key="state" hash={block.stateRoot} />],
        [text.receiptsRoot, <Hash key="receipts" hash={block.receiptsRoot} />],
        [text.bytes, count(block.sizeBytes)],
        [
          text.next,
          <Link key="next" href={ledgerHref('block', block.height + 1)}>
            {count(block.height + 1)}
          </Link>,
        ],
      ]}
    />
  );
}

function Transactions({ block }: { block: Block }) {
  const rows = block.transactions.filter((row) => typeof row !== 'string');
  return (
    <>
      <h3>
        {text.transactions} ({count(block.transactions.length)})
      </h3>
      <Table
        caption={text.transactions}
        rows={rows}
        keyOf={({ id }) => id}
        empty={text.noTransactions}
        columns={[
          { title: text.id, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
          { title: messages.live.kind, cell: ({ kind }) => inWords(kind) },
          { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
          { title: text.account, cell: ({ account }) => <AccountLink account={account} /> },
          { title: text.bytes, numeric: true, cell: ({ sizeBytes }) => count(sizeBytes) },
        ]}
      />
    </>
  );
}

function Decided({ receipts }: { receipts: Receipts }) {
  return (
    <>
      {receipts.clearings.map((clearing) => (
        <p key={clearing.step}>
          {text.cleared(
            count(clearing.step),
            clearing.rule,
            energy(clearing.tradedWh),
            wholesalePrice(clearing.wholesaleMicroEurPerKwh),
            temperature(clearing.temperatureCentiC),
          )}{' '}
          <Link href={`/market?step=${clearing.step}`}>{messages.pages.market}</Link>
        </p>
      ))}
      <h3>
        {text.trades} ({count(receipts.trades.length)})
      </h3>
      <Table
        caption={text.trades}
        rows={receipts.trades}
        keyOf={({ id }) => id}
        empty={text.noTrades}
        columns={[
          { title: text.id, cell: ({ id }) => <HashLink what="trade" hash={id} /> },
          { title: messages.live.kind, cell: ({ kind }) => messages.kinds[kind] },
          { title: messages.live.from, cell: ({ seller }) => <AccountLink account={seller} /> },
          { title: messages.live.to, cell: ({ buyer }) => <AccountLink account={buyer} /> },
          { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
          { title: messages.market.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
        ]}
      />
      {receipts.settlements.length > 0 && <Settlements rows={receipts.settlements} />}
      {receipts.actions.length > 0 && (
        <>
          <h3>{text.actions}</h3>
          <Table
            caption={text.actions}
            rows={receipts.actions}
            keyOf={(_row, place) => place}
            columns={[
              { title: messages.live.kind, cell: ({ kind }) => inWords(kind) },
              { title: messages.market.member, cell: ({ member }) => <AccountLink account={member} /> },
              { title: text.fromStep, numeric: true, cell: ({ fromStep }) => count(fromStep) },
              { title: text.untilStep, numeric: true, cell: ({ untilStep }) => count(untilStep) },
            ]}
          />
        </>
      )}
    </>
  );
}

function Settlements({ rows }: { rows: Receipts['settlements'] }) {
  return (
    <>
      <h3>
        {text.settlements} ({count(rows.length)})
      </h3>
      <Table
        caption={text.settlements}
        rows={rows}
        keyOf={({ step, member }) => `${step}/${member}`}
        columns={[
          { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
          { title: messages.market.member, cell: ({ member }) => <AccountLink account={member} /> },
          { title: text.imported, unit: 'kWh', value: ({ importWh }) => importWh },
          { title: text.exported, unit: 'kWh', value: ({ exportWh }) => exportWh },
          { title: text.bought, unit: 'kWh', value: ({ boughtWh }) => boughtWh },
          { title: text.sold, unit: 'kWh', value: ({ soldWh }) => soldWh },
          {
            title: text.netted,
            unit: 'kWh',
            value: ({ sharing }) => (sharing ? sharing.nettedBoughtWh - sharing.nettedSoldWh : null),
          },
          { title: text.substituted, cell: ({ substituted }) => (substituted ? text.yes : '') },
          { title: text.reasons, wrap: true, cell: ({ reasons }) => reasons.map(inWords).join(', ') },
        ]}
      />
    </>
  );
}
