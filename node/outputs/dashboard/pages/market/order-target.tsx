/** The step that the order form will send, with its grid prices and levies. */
import { Link } from 'wouter';
import { explainLevies } from '../../../../daemon/rpc/levy-text.ts';
import { price } from '../../format.ts';
import { messages } from '../../messages.ts';
import { mapLevies } from '../../rpc/levies.ts';
import { useRpc } from '../../rpc/queries.ts';
import type { OpenStep } from './open-steps.ts';
import { nameStep } from './order-result.tsx';

const text = messages.market;

function StepLevies({ step }: { step: number }) {
  const { data, error } = useRpc('regulator_listIncentives', {});
  if (data === undefined) return error === null ? messages.app.loading : text.leviesUnknown;

  const levies = mapLevies(data).get(step);
  const { importLevyMicroEurPerKwh: onImport = 0, exportLevyMicroEurPerKwh: onExport = 0 } = levies ?? {};
  const named = [
    onImport > 0 && text.importLevy(price(onImport)),
    onExport > 0 && text.exportLevy(price(onExport)),
  ].filter((levy) => levy !== false);
  return named.length === 0 ? text.noLevy : [text.levies(named), ...explainLevies([levies])].join(' ');
}

/** The form offers only open steps, although the node takes an order a little earlier. */
function EarlyNote({ shown }: { shown: number }) {
  const state = useRpc('market_getStep', { step: shown }).data;
  return state?.step === shown && state.phase === 'waiting' && <small>{text.notOpenYet(shown)}</small>;
}

export function OrderTarget({ target, shown }: { target: OpenStep | undefined; shown: number }) {
  if (target === undefined) {
    return (
      <p className="order-step">
        {text.noOpenStep} <EarlyNote shown={shown} />
      </p>
    );
  }

  const { step, tariff } = target;
  return (
    <p className="order-step">
      <strong>{text.orderFor(nameStep(target))}</strong>{' '}
      {step !== shown && <Link href={`/market?step=${step}`}>{text.showBook}</Link>}
      <small>
        {text.gridPrices(price(tariff.buyMicroEurPerKwh), price(tariff.sellMicroEurPerKwh))}{' '}
        <StepLevies step={step} />
      </small>
      {step !== shown && <EarlyNote shown={shown} />}
    </p>
  );
}
