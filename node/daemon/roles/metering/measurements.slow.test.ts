/** A sale of 800 W for four hours, judged at the true meter while the node is shown a faulty one. */
import { expect, it } from 'vitest';
import { runInverter } from './testing/inverter.ts';

const SALE = { tradeW: -800, meterSeconds: 10, netLoadW: () => 300 };
/** An oven that takes more than the inverter has left, for 70 of every 190 seconds. */
const withOven = (second) => 300 + (second % 190 < 70 ? 2500 : 0);

/** The registers start just before they roll over. */
const inUnits = (wh) => (message) => ({
  ...message,
  importWh: wh * Math.floor(message.importWh / wh + 0.9),
  exportWh: wh * Math.floor(message.exportWh / wh + 0.9),
});

/** Shows the values of the message that `pickMs` names. */
function replay(pickMs) {
  const messages = [];
  return (message) => {
    messages.push(message);
    const shown = messages.findLast(({ atMs }) => atMs <= pickMs(message.atMs)) ?? messages[0];
    return { ...shown, atMs: message.atMs };
  };
}

const showFrozen = (convert) => (message) => ({ ...inUnits(1e6)(message), powerW: convert(message.powerW) });

it.each([
  ['counts in 100 Wh', inUnits(100)],
  ['counts in kWh', inUnits(1000)],
  ['is refreshed hourly', replay((atMs) => atMs - ((atMs + 1e6) % 3.6e6))],
  ['freezes after an hour', replay((atMs) => Math.min(atMs, 3.65e6))],
  ['is ten minutes late', replay((atMs) => atMs - 600_000)],
  ['is frozen, and has no power', showFrozen(() => 0)],
  ['is frozen, and has power without a sign', showFrozen(Math.abs)],
  ['is frozen, and has power in kW', showFrozen((watts) => Math.round(watts / 1000))],
])('delivers the sale without peaks if the meter %s', (_, show) => {
  const { delivered, excess, peakW } = runInverter({ ...SALE, show });
  expect(delivered).toBeGreaterThan(0.95);
  expect(excess).toBeLessThan(0.05);
  expect(peakW).toBeLessThan(1200);
});

it("makes up for an oven from the meter's power, between the changes of a register in kWh", () => {
  const { delivered, excess } = runInverter({ ...SALE, netLoadW: withOven, show: inUnits(1000) });
  expect(delivered).toBeGreaterThan(0.9);
  expect(excess).toBeLessThan(0.05);
});

it.each([5, 10, 15])('makes no peak beside an oven if the meter is %i minutes late', (minutes) => {
  const show = replay((atMs) => atMs - 60_000 * minutes);
  const { delivered, excess, peakW } = runInverter({ ...SALE, netLoadW: withOven, show });
  expect(delivered).toBeGreaterThan(0.9);
  expect(excess).toBeLessThan(0.05);
  expect(peakW).toBeLessThanOrEqual(2 * 800);
});

it('does not sell more because the meter froze while the oven was on', () => {
  const netLoadW = (second) => (second >= 3600 && second < 3660 ? 9000 : 300);
  const { excess } = runInverter({ ...SALE, netLoadW, show: replay((atMs) => Math.min(atMs, 3.63e6)) });
  expect(excess).toBeLessThan(0.05);
});
