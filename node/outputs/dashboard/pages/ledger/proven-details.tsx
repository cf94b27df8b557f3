/** Ledger views built from a proof alone: a trade, a settlement line, and parts of the state. */
import { useDisplayName } from '../../app/names.ts';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { Copyable } from './copyable.tsx';
import { DetailPage } from './detail-page.tsx';
import { ProofCheck } from './proof-check.tsx';

const text = messages.ledger;

export function TradeDetail({ id }: { id: string }) {
  return (
    <DetailPage title={text.tradeTitle(id)}>
      <section className="panel">
        <Copyable name={text.id} value={id} />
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
        <ProofCheck asked={{ settlement: { step, member } }} atOnce />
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
        <ProofCheck asked={{ balance: { account: name } }} atOnce />
      </section>
    </DetailPage>
  );
}

export function PolicyDetail() {
  return (
    <DetailPage title={text.policy}>
      <section className="panel">
        <p className="quiet">{text.stateHint}</p>
        <ProofCheck asked={{ policy: {} }} atOnce />
      </section>
    </DetailPage>
  );
}
