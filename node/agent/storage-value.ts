/**
 * The marginal value of stored energy, by backward dynamic programming. With piecewise linear prices the value of a
 * charge is concave, so one step back merges that step's opportunities into a sorted list; no grid of levels is needed.
 */

/**
 * Tranches of energy inside the battery, Wh, from its bottom to its top by falling value, microEUR/kWh. A plan offers
 * the opportunities of its last step, steps back, and so on to its first. Every member does so in every step, so the
 * tranches are kept as plain numbers.
 */
export class ValueCurve {
  private readonly wh: number[];
  private readonly prices: number[];
  /** Index of the bottom tranche; those below are used up. */
  private bottom = 0;
  private chargedWh = 0;
  private dischargedWh = 0;

  /** For a capacity above 0; energy left after the last step is worth `finalPrice`. */
  constructor(capacityWh: number, finalPrice: number) {
    this.wh = [capacityWh];
    this.prices = [finalPrice];
  }

  /** Within the step's power limit. No charge may be cheaper than a discharge of the same step pays. */
  offerCharge(wh: number, price: number): void {
    if (wh >= 1) this.chargedWh += this.merge(Math.floor(wh), price);
  }

  offerDischarge(wh: number, price: number): void {
    if (wh >= 1) this.dischargedWh += this.merge(Math.floor(wh), price);
  }

  /** Moves to the start of the step: its charging can serve the best uses, and its discharging displaces the worst. */
  stepBack(): void {
    const { wh, prices } = this;
    while (wh[this.bottom]! <= this.chargedWh) this.chargedWh -= wh[this.bottom++]!;
    wh[this.bottom]! -= this.chargedWh;
    while (wh[wh.length - 1]! <= this.dischargedWh) {
      this.dischargedWh -= wh.pop()!;
      prices.pop();
    }
    wh[wh.length - 1]! -= this.dischargedWh;
    this.chargedWh = 0;
    this.dischargedWh = 0;
  }

  /** The charge up to which stored energy is worth more than `price`. */
  levelWh(price: number): number {
    const { wh, prices } = this;
    let levelWh = 0;
    for (let i = this.bottom; i < wh.length && prices[i]! > price; i++) levelWh += wh[i]!;
    return levelWh;
  }

  /** Returns the energy added. */
  private merge(addedWh: number, price: number): number {
    const { wh, prices } = this;
    let at = this.bottom;
    while (at < wh.length && prices[at]! > price) at++;
    if (at < wh.length && prices[at] === price) {
      wh[at]! += addedWh;
      return addedWh;
    }
    wh.push(addedWh);
    prices.push(price);
    for (let i = wh.length - 1; i > at; i--) {
      wh[i] = wh[i - 1]!;
      prices[i] = prices[i - 1]!;
    }
    wh[at] = addedWh;
    prices[at] = price;
    return addedWh;
  }
}
