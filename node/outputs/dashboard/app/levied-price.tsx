import { price } from '../format.ts';
import { messages } from '../messages.ts';
import type { StepLevies } from '../rpc/levies.ts';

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
