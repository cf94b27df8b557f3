/** A block's transactions and receipts. */
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import { AccountLink, HashLink, Panel, Table } from '../../app/parts.tsx';
import { count, energy, inWords, temperature, wholesalePrice } from '../../format.ts';
import { messages } from '../../messages.ts';
import { BalanceChanges } from './balance-changes.tsx';

const text = messages.ledger;

export type Block = Result<'chain_getBlock'>;
type Receipts = NonNullable<Block['receipts']>;

export function BlockContents({ block }: { block: Block }) {
  return (
    <>
      <Transactions block={block} />
      {block.receipts === null ? (
        <p className="quiet">{text.notExecuted}</p>
      ) : (
        <Decided hash={block.hash} receipts={block.receipts} />
      )}
    </>
  );
}

function Transactions({ block }: { block: Block }) {
  const rows = block.transactions.filter((row) => typeof row !== 'string');
  return (
    <Panel title={`${text.transactions} (${count(rows.length)})`}>
      <Table
        caption={text.transactions}
        rows={rows}
        keyOf={({ id }) => id}
        empty={text.noTransactions}
        columns={[
          { title: text.id, cell: ({ id }) => <HashLink what="tx" hash={id} /> },
          { title: messages.live.kind, cell: ({ kind }) => inWords(kind) },
          { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
          { title: text.sender, cell: ({ account }) => <AccountLink account={account} /> },
          { title: text.bytes, numeric: true, cell: ({ sizeBytes }) => count(sizeBytes) },
        ]}
      />
    </Panel>
  );
}

/** A block can clear one step and settle an earlier one. Each has its own trades. */
function StepCaptions({ receipts: { clearings, settlements, trades } }: { receipts: Receipts }) {
  const settledSteps = [...new Set(settlements.map(({ step }) => step))];
  const formatTraded = (step: number, ...kinds: Receipts['trades'][number]['kind'][]) =>
    energy(
      sumBy(trades, (trade) => (trade.step === step && kinds.includes(trade.kind) ? trade.energyWh : 0)),
    );

  return (
    <>
      {settledSteps.map((step) => (
        <p key={step}>{text.settled(count(step), formatTraded(step, 'GRID_BUY', 'GRID_SELL'))}</p>
      ))}
      {clearings.map((clearing) => (
        <p key={clearing.step}>
          {text.cleared(
            count(clearing.step),
            formatTraded(clearing.step, 'P2P'),
            formatTraded(clearing.step, 'AUCTION'),
            text.rules[clearing.rule],
          )}{' '}
          {text.observed(
            wholesalePrice(clearing.wholesaleMicroEurPerKwh),
            temperature(clearing.temperatureCentiC),
          )}{' '}
          <Link href={`/market?step=${clearing.step}`}>{messages.pages.market}</Link>
        </p>
      ))}
    </>
  );
}

function Decided({ hash, receipts }: { hash: string; receipts: Receipts }) {
  return (
    <>
      <Panel title={`${text.trades} (${count(receipts.trades.length)})`}>
        <StepCaptions receipts={receipts} />
        <Table
          caption={text.trades}
          rows={receipts.trades}
          keyOf={({ id }) => id}
          empty={text.noTrades}
          columns={[
            { title: text.id, cell: ({ id }) => <HashLink what="trade" hash={id} /> },
            { title: messages.app.step, numeric: true, cell: ({ step }) => count(step) },
            { title: messages.live.kind, cell: ({ kind }) => messages.kinds[kind] },
            { title: messages.live.from, cell: ({ seller }) => <AccountLink account={seller} /> },
            { title: messages.live.to, cell: ({ buyer }) => <AccountLink account={buyer} /> },
            { title: messages.live.energy, unit: 'kWh', value: ({ energyWh }) => energyWh },
            { title: messages.market.price, unit: 'ct/kWh', value: (row) => row.priceMicroEurPerKwh },
          ]}
        />
      </Panel>
      <BalanceChanges hash={hash} />
      {receipts.settlements.length > 0 && <Settlements rows={receipts.settlements} />}
      {receipts.actions.length > 0 && (
        <Panel title={text.actions}>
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
        </Panel>
      )}
    </>
  );
}

function Settlements({ rows }: { rows: Receipts['settlements'] }) {
  return (
    <Panel title={`${text.settlements} (${count(rows.length)})`}>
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
    </Panel>
  );
}
