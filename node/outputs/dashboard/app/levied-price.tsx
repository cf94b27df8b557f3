import { explainLevies, type StepLevies } from '../../../daemon/rpc/levy-text.ts';
import { price } from '../format.ts';
import { messages } from '../messages.ts';

const text = messages.prices;

/** A formatted price, and beside it the step's levies if it has any. */
export function LeviedPrice(given: { price: string; levies: StepLevies | undefined }) {
  const { importLevyMicroEurPerKwh: onImport = 0, exportLevyMicroEurPerKwh: onExport = 0 } =
    given.levies ?? {};

  return (
    <>
      {given.price}
      {onImport > 0 && <span className="levy"> {text.plusLevy(price(onImport))}</span>}
      {onExport > 0 && <span className="levy"> {text.exportLevyOf(price(onExport))}</span>}
    </>
  );
}

/** Says what the levies of these steps fall on. */
export function LevyNote({ steps }: { steps: readonly (StepLevies | undefined)[] }) {
  const rules = explainLevies(steps);
  return rules.length > 0 && <p className="quiet below">{rules.join(' ')}</p>;
}
