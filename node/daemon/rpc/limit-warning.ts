/** Detects a limit that loses money, or is in the wrong unit: the command line takes EUR/kWh and the dashboard ct/kWh. */
import { valueNanoEur } from '../../chain/protocol/units.ts';
import type { Params, Result } from './schema/methods.ts';

/** Keeps an ordinary limit from looking absurd in an hour of near-zero prices. */
const LEAST_REFERENCE_MICRO_EUR_PER_KWH = 100_000;
const HIGH_FACTOR = 10;
const LOW_FACTOR = 20;

type Tariff = Pick<Result<'market_getTariff'>, 'buyMicroEurPerKwh' | 'sellMicroEurPerKwh'>;

interface InputUnit {
  unit: string;
  isCents: boolean;
  /** Writes a price in this unit. */
  format(priceMicroEurPerKwh: number): string;
}

/** The warning for a limit far outside the tariff, else null. */
export function warnOfLimit(
  limitMicroEurPerKwh: number,
  { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: sell }: Tariff,
  { unit, isCents, format }: InputUnit,
): string | null {
  const limit = Math.abs(limitMicroEurPerKwh);
  const isHigh = limit > HIGH_FACTOR * Math.max(Math.abs(buy), LEAST_REFERENCE_MICRO_EUR_PER_KWH);
  // Zero and negative limits mean "at any price" in either unit.
  const isLow = limitMicroEurPerKwh > 0 && limit * LOW_FACTOR < buy && limit < sell;
  if (!isHigh && !isLow) return null;

  const tariff = `the grid charges about ${format(buy)} and pays ${format(sell)}`;
  const direction = limitMicroEurPerKwh > buy ? 'above' : 'below';
  const warning = `The limit is in ${unit}, and ${format(limitMicroEurPerKwh)} is far ${direction} the tariff: ${tariff}.`;

  // Only a limit that is too low in cents, or too high in euros, can be the other unit's number.
  if (isCents !== isLow) return warning;
  return `${warning} Did you mean ${format(isCents ? limitMicroEurPerKwh * 100 : limitMicroEurPerKwh / 100)}?`;
}

type Order = Pick<Params<'market_submitOrder'>, 'side' | 'energyWh' | 'limitMicroEurPerKwh'>;

interface LossFormats {
  price(priceMicroEurPerKwh: number): string;
  money(amountNanoEur: string): string;
}

/** The warning for a limit that is worse than the grid's price, else null. `isSevere`: it is ten times worse. */
export function warnOfLoss(
  { side, energyWh, limitMicroEurPerKwh: limit }: Order,
  tariff: Tariff,
  { price, money }: LossFormats,
): { text: string; isSevere: boolean } | null {
  const isBuy = side === 'buy';
  const grid = isBuy ? tariff.buyMicroEurPerKwh : tariff.sellMicroEurPerKwh;
  if (isBuy ? limit <= grid : limit >= grid) return null;

  const total = (perKwh: number): string => money(String(valueNanoEur(energyWh, perKwh)));
  const loss = total(Math.abs(limit - grid));
  const sale = limit < 0 ? `costs ${total(-limit)}` : `earns ${total(limit)}`;
  const text = isBuy
    ? `The limit of ${price(limit)} is above the grid's price of about ${price(grid)}. At worst this order costs ${total(limit)}, which is ${loss} more than from the grid.`
    : `The limit of ${price(limit)} is below the grid's price of about ${price(grid)}. At worst this order ${sale}, which is ${loss} worse than selling to the grid.`;

  const isTenth = limit * HIGH_FACTOR <= grid;
  const isTenfold = Math.abs(limit) >= HIGH_FACTOR * Math.abs(grid);
  return { text, isSevere: !isBuy && grid > 0 ? isTenth : isTenfold };
}
