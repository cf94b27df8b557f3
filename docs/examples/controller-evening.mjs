// A controller that keeps the battery's charge for the evening, and never sells at the bottom of the price band.
// Try it: wattmesh simulate run --market-only --preset demo --controller docs/examples/controller-evening.mjs --out ./books

const EVENING_FROM_HOUR = 17;

/** @type {import('wattmesh').Controller} */
export default {
  name: 'evening',

  battery(view, proposed) {
    const isTooEarly = proposed.chargeWh < 0 && view.hour < EVENING_FROM_HOUR;
    return isTooEarly ? { chargeWh: 0 } : proposed;
  },

  order(view, proposed) {
    if (proposed?.side !== 'ask') return proposed;

    const floor = view.sellMicroEurPerKwh + (view.buyMicroEurPerKwh - view.sellMicroEurPerKwh) / 4;
    return { ...proposed, limitMicroEurPerKwh: Math.max(proposed.limitMicroEurPerKwh, floor) };
  },
};
