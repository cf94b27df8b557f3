import { price } from '../format.ts';
import { messages } from '../messages.ts';

/** A formatted price, and beside it the step's levy if it has one. */
export function LeviedPrice(given: { price: string; levyMicroEurPerKwh: number | undefined }) {
  const { levyMicroEurPerKwh } = given;
  if (levyMicroEurPerKwh === undefined) return given.price;

  return (
    <>
      {given.price} <span className="levy">{messages.prices.plusLevy(price(levyMicroEurPerKwh))}</span>
    </>
  );
}
