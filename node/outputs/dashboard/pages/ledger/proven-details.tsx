/** Ledger views built around a proof: a trade, a settlement line, and parts of the state. */
import { Link } from 'wouter';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Copyable } from '../../app/copyable.tsx';
import { useDisplayName } from '../../app/names.ts';
import { AccountLink } from '../../app/parts.tsx';
import { ledgerHref } from '../../app/urls.ts';
import { count, energy, money, price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { useRpc } from '../../rpc/queries.ts';
import { DetailPage } from './detail-page.tsx';
import { Fields } from './fields.tsx';
import { ProofCheck } from './proof-check.tsx';

const text = messages.ledger;

type Trade = Result<'market_listTrades'>['items'][number];

/** The node's own account of a trade, which stays whatever becomes of the proof. */
function TradeFields({ trade }: { trade: Trade }) {
  const { step, blockHash, blockHeight } = trade;
  // A light node has no blocks.
  const miner = useRpc('chain_getBlock', { hash: blockHash }, { fresh: 'never' }).data?.author;

  return (
    <Fields
      fields={[
        [messages.live.kind, messages.kinds[trade.kind]],
        [
          messages.app.step,
          <Link key="step" href={`/market?step=${step}`}>
            {count(step)}
          </Link>,
        ],
        [messages.market.seller, <AccountLink key="seller" account={trade.seller} />],
        [messages.market.buyer, <AccountLink key="buyer" account={trade.buyer} />],
        [messages.live.energy, energy(trade.energyWh)],
        [messages.market.price, price(trade.priceMicroEurPerKwh)],
        [messages.market.fee, money(trade.feeNanoEur)],
        [
          messages.app.block,
          <Link key="block" href={ledgerHref('block', blockHash)}>
            {count(blockHeight)}
          </Link>,
        ],
        [text.author, miner === undefined ? '–' : <AccountLink key="miner" account={miner} />],
      ]}
    />
  );
}

export function TradeDetail({ id }: { id: string }) {
  // The proof's check says why a trade is not found.
  const trade = useRpc('chain_search', { query: id, kind: 'trade' }).data?.items[0]?.trade;

  return (
    <DetailPage title={text.tradeTitle(id)}>
      <section className="panel">
        <Copyable name={text.id} value={id} />
        {trade && <TradeFields trade={trade} />}
        <ProofCheck asked={{ tradeId: id }} atOnce />
      </section>
    </DetailPage>
  );
}

export function SettlementDetail({ step, member }: { step: number; member: string }) {
  const displayName = useDisplayName();
  return (
    <DetailPage title={text.settlementOf(count(step), displayName(member))}>
      <section className="panel">
        <ProofCheck asked={{ settlement: { step, member } }} atOnce keepsFacts />
      </section>
    </DetailPage>
  );
}

export function AccountDetail({ name }: { name: string }) {
  const displayName = useDisplayName();
  return (
    <DetailPage title={text.accountOf(displayName(name))}>
      <section className="panel">
        <p className="quiet">{text.stateHint}</p>
        <ProofCheck asked={{ balance: { account: name } }} atOnce keepsFacts />
      </section>
    </DetailPage>
  );
}

export function PolicyDetail() {
  return (
    <DetailPage title={text.policy}>
      <section className="panel">
        <p className="quiet">{text.stateHint}</p>
        <ProofCheck asked={{ policy: {} }} atOnce keepsFacts />
      </section>
    </DetailPage>
  );
}
