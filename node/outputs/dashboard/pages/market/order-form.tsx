/** Order form for this node's member. Requires the node's token, which is discarded when the page closes. */
import { type FormEvent, type ReactNode, useState } from 'react';
import { warnOfLimit, warnOfLoss } from '../../../../daemon/rpc/limit-warning.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Failure, HashLink } from '../../app/parts.tsx';
import { TokenField } from '../../app/token-field.tsx';
import { cents, communityFormats, money, price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { refresh, useRpc } from '../../rpc/queries.ts';

const text = messages.market;
const MICRO_EUR_PER_CENT = 10_000;

type Order = Parameters<typeof warnOfLoss>[0];

function useSubmission() {
  const [sent, setSent] = useState<(Result<'market_submitOrder'> & { order: Order }) | null>(null);
  const [failure, setFailure] = useState<RpcFailure | null>(null);

  const submit = async (order: Order): Promise<void> => {
    setFailure(null);
    setSent(null);
    try {
      setSent({ ...(await call('market_submitOrder', order)), order });
    } catch (error) {
      setFailure(error as RpcFailure);
    }
    refresh('block');
  };

  return { sent, failure, submit };
}

function Notice({ children }: { children: ReactNode }) {
  return (
    <p role="status" className="notice">
      {children}
    </p>
  );
}

export function OrderForm() {
  const { sent, failure, submit } = useSubmission();
  const [side, setSide] = useState<Order['side']>('buy');
  const [energy, setEnergy] = useState('500');
  const [limit, setLimit] = useState('15');
  const limitMicroEurPerKwh = Math.round(Number(limit) * MICRO_EUR_PER_CENT);
  const order = { side, energyWh: Math.round(Number(energy)), limitMicroEurPerKwh };

  const tariff = useRpc('market_getTariff', {}, { fresh: 'step' }).data;
  const unit = communityFormats().priceUnit;
  const wrongUnit =
    tariff && warnOfLimit(limitMicroEurPerKwh, tariff, { unit, isCents: true, format: cents });
  const loss = tariff && warnOfLoss(order, tariff, { price, money });
  // The order's step may have other prices than the next one.
  const sentLoss = sent?.tariff && warnOfLoss(sent.order, sent.tariff, { price, money });

  const onSubmit = (event: FormEvent) => {
    event.preventDefault();
    if (!loss?.isSevere || window.confirm(text.confirmLoss(loss.text))) void submit(order);
  };

  return (
    <form className="form" onSubmit={onSubmit}>
      <label>
        {text.side}
        <select name="side" onChange={({ target }) => setSide(target.value as Order['side'])}>
          <option value="buy">{text.sides.buy}</option>
          <option value="sell">{text.sides.sell}</option>
        </select>
      </label>
      <label>
        {text.energyWh}
        <input
          name="energy"
          type="number"
          min={1}
          step={1}
          required
          value={energy}
          onChange={({ target }) => setEnergy(target.value)}
        />
      </label>
      <label>
        {text.limitIn(unit)}
        <input
          name="limit"
          type="number"
          step="0.01"
          required
          value={limit}
          onChange={({ target }) => setLimit(target.value)}
        />
      </label>
      <TokenField />
      <button type="submit" className="primary">
        {text.send}
      </button>
      {wrongUnit && <Notice>{wrongUnit}</Notice>}
      {loss && loss.text !== sentLoss?.text && <Notice>{loss.text}</Notice>}
      {sent !== null && (
        <p role="status">
          {text.sent} <HashLink what="tx" hash={sent.id} />
        </p>
      )}
      {sentLoss && <Notice>{`${sentLoss.text} ${text.howToCancel}`}</Notice>}
      {sent?.warnings?.map((warning) => (
        <Notice key={warning}>{warning}</Notice>
      ))}
      <Failure failure={failure} />
    </form>
  );
}
