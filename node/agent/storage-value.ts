/**
 * The marginal value of stored energy, by backward dynamic programming. With piecewise linear prices the value of a
 * charge is concave, so one step back merges that step's opportunities into a sorted list; no grid of levels is needed.
 */

/** Energy inside the battery, Wh, and its value or cost, microEUR/kWh. */
export interface Tranche {
  wh: number;
  readonly price: number;
}

/** What one step offers, within the power limit. No charge may be cheaper than a discharge of the same step pays. */
export interface Opportunities {
  readonly charges: readonly Tranche[];
  readonly discharges: readonly Tranche[];
}

/** Tranches from the bottom of the battery to its top, by falling value. */
export type ValueCurve = readonly Readonly<Tranche>[];

/** Returns the energy added. */
function merge(curve: Tranche[], tranches: readonly Tranche[]): number {
  let addedWh = 0;
  for (const { wh, price } of tranches) {
    if (wh <= 0) continue;
    addedWh += wh;
    let at = 0;
    while (at < curve.length && curve[at]!.price > price) at++;
    if (at < curve.length && curve[at]!.price === price) curve[at]!.wh += wh;
    else {
      for (let i = curve.length; i > at; i--) curve[i] = curve[i - 1]!;
      curve[at] = { wh, price };
    }
  }
  return addedWh;
}

/** The curve before the first of `steps`, for a capacity above 0; energy left after the last is worth `finalPrice`. */
export function storageValue(
  capacityWh: number,
  steps: readonly Opportunities[],
  finalPrice: number,
): ValueCurve {
  const curve: Tranche[] = [{ wh: capacityWh, price: finalPrice }];
  for (let t = steps.length - 1; t >= 0; t--) {
    // Charging in this step can serve the best uses, and discharging displaces the worst.
    let bottomWh = merge(curve, steps[t]!.charges);
    let topWh = merge(curve, steps[t]!.discharges);
    while (curve[0]!.wh <= bottomWh) bottomWh -= curve.shift()!.wh;
    curve[0]!.wh -= bottomWh;
    while (curve[curve.length - 1]!.wh <= topWh) topWh -= curve.pop()!.wh;
    curve[curve.length - 1]!.wh -= topWh;
  }
  return curve;
}

/** The charge up to which stored energy is worth more than `price`. */
export function levelWh(curve: ValueCurve, price: number): number {
  let wh = 0;
  for (const tranche of curve) if (tranche.price > price) wh += tranche.wh;
  return wh;
}
