/** Order form for this node's member. Requires the node's token, which is discarded when the page closes. */
import { type FormEvent, useState } from 'react';
import { warnOfLimit } from '../../../../daemon/rpc/limit-warning.ts';
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';
import { Failure, HashLink } from '../../app/parts.tsx';
import { TokenField } from '../../app/token-field.tsx';
import { cents, communityFormats } from '../../format.ts';
import { messages } from '../../messages.ts';
import { call, type RpcFailure } from '../../rpc/client.ts';
import { useRpc } from '../../rpc/queries.ts';

const text = messages.market;
const MICRO_EUR_PER_CENT = 10_000;

export function OrderForm() {
  const [sent, setSent] = useState<Result<'market_submitOrder'> | null>(null);
  const [failure, setFailure] = useState<RpcFailure | null>(null);
  const [limit, setLimit] = useState('15');
  const limitMicroEurPerKwh = Math.round(Number(limit) * MICRO_EUR_PER_CENT);
  const tariff = useRpc('market_getTariff', {}, { fresh: 'step' }).data;
  const unit = communityFormats().priceUnit;
  const warning = tariff && warnOfLimit(limitMicroEurPerKwh, tariff, { unit, isCents: true, format: cents });

  const onSubmit = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    setFailure(null);
    setSent(null);
    try {
      const answer = await call('market_submitOrder', {
        side: form.get('side') === 'sell' ? 'sell' : 'buy',
        energyWh: Number(form.get('energy')),
        limitMicroEurPerKwh,
      });
      setSent(answer);
    } catch (error) {
      setFailure(error as RpcFailure);
    }
  };
  return (
    <form className="form" onSubmit={(event) => void onSubmit(event)}>
      <label>
        {text.side}
        <select name="side">
          <option value="buy">{text.sides.buy}</option>
          <option value="sell">{text.sides.sell}</option>
        </select>
      </label>
      <label>
        {text.energyWh}
        <input name="energy" type="number" min={1} step={1} required defaultValue={500} />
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
      {warning && (
        <p role="status" className="notice" style={{ gridColumn: '1 / -1' }}>
          {warning}
        </p>
      )}
      {sent !== null && (
        <p role="status">
          {text.sent} <HashLink what="tx" hash={sent.id} />
        </p>
      )}
      <Failure failure={failure} />
    </form>
  );
}
