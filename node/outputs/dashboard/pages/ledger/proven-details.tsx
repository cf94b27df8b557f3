/** Ledger views built from a proof alone: a trade, a settlement line, and parts of the state. */
import { useDisplayName } from '../../app/names.ts';
import { Hash, Panel } from '../../app/parts.tsx';
import { count } from '../../format.ts';
import { messages } from '../../messages.ts';
import { ProofCheck } from './proof-check.tsx';

const text = messages.ledger;

export function TradeDetail({ id }: { id: string }) {
  return (
    <Panel title={text.trade} wide>
      <p>
        <Hash hash={id} />
      </p>
      <ProofCheck asked={{ tradeId: id }} atOnce />
    </Panel>
  );
}

export function SettlementDetail({ step, member }: { step: number; member: string }) {
  return (
    <Panel title={text.settlementOf(count(step), member)} wide>
      <ProofCheck asked={{ settlement: { step, member } }} atOnce />
    </Panel>
  );
}

export function AccountDetail({ name }: { name: string }) {
  const displayName = useDisplayName();
  return (
    <Panel title={text.accountOf(displayName(name))} wide>
      <p className="quiet">{text.stateHint}</p>
      <ProofCheck asked={{ balance: { account: name } }} atOnce />
    </Panel>
  );
}

export function PolicyDetail() {
  return (
    <Panel title={text.policy} wide>
      <p className="quiet">{text.stateHint}</p>
      <ProofCheck asked={{ policy: {} }} atOnce />
    </Panel>
  );
}
