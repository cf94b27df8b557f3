import { expect, it } from 'vitest';
import { decree } from '../../../chain/market/testing/helpers.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { dateOfDay } from '../../../inputs/tariffs/holidays.ts';
import { statementHtml } from '../../../outputs/reports/statement/html.ts';
import { statementLines } from '../../../outputs/reports/statement/text.ts';
import { genesisOf, tipState } from '../../access/node-access.ts';
import { calendarWarnings } from '../../warnings/calendar.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import { buildTariffPayload } from './tariff-proposals.ts';

const startMs = Date.parse('2027-03-31T18:00+01:00');
const LONDON = { timeZone: 'Europe/London', currency: 'GBP', startMs };
const FLAT = { buyPerKwh: 0.3, holidays: ['12-25'] };
const params = {
  calendarStartMs: startMs,
  stepNominalMs: 3_600_000,
  timeLockSteps: 2,
  defaultWholesaleMicroEurPerKwh: 100_000,
};
const step = { flowsWh: [1000] };
const chainWith = (
  tariff = toChainTariff(FLAT, LONDON),
  steps: Parameters<typeof plannedChain>[0] = [step],
) => plannedChain(steps, { params, policy: { tariff } });
const { access } = chainWith();
const payloadAt = (node, proposal) =>
  buildTariffPayload(node, proposal, 1, { current: tipState(node).policy(), entries: [] });

it('bills a scheduled tariff from local midnight, in local time and currency', async () => {
  const tariff = '{ networkPerKwh: 0.1, vatPercent: 5, wholesale: { exchangeRate: 0.8 } }';
  const payload = payloadAt(access, { kind: 'tariff', tariff, fromDate: '2027-04-01' });
  expect(payload.fromStep).toBe(6);
  const chain = chainWith(undefined, [
    { ...step, bodies: [decree('policy', { step: 0, sequence: 0 }, payload)] },
    ...Array(6).fill(step),
  ]);
  const statement = await chain.call('prosumer_getStatement', { id: '0', fromStep: 5 });
  expect(statement.lines).toMatchObject([
    { amountNanoEur: '-300000000' },
    {
      amountNanoEur: '-189000000',
      tariff: { energyNanoEur: '-80000000', networkNanoEur: '-100000000', vatNanoEur: '-9000000' },
    },
  ]);
  for (const text of [statementLines(statement).join('\n'), statementHtml(statement)]) {
    expect(text).toMatch(/0\.4890 GBP.*Europe\/London.*2027-03-31 23:00.*2027-04-01 00:00/s);
    expect(text).not.toMatch(/EUR|UTC/);
  }
});

it.each([
  [{ fromDate: '2027-03-31' }, 'allows 2027-04-01 or later'],
  [{ fromDate: '2207-04-01' }, 'years ahead'],
  [{ fromDate: '2027-04-01', fromStep: 9 }, 'not both'],
  [{ currency: 'EUR' }, 'uses GBP, not EUR'],
  [{ timeZone: 'UTC' }, 'uses Europe/London'],
  [{ tariff: '{ wholesale: {} }' }, 'exchangeRate'],
  [{ tariff: '{ buyPerKwh: 30 }' }, 'tariff.buyPerKwh: the highest'],
  [{ tariff: '{' }, 'invalid JSON5'],
])('refuses %j', (change, message) => {
  expect(() => payloadAt(access, { kind: 'tariff', tariff: JSON.stringify(FLAT), ...change })).toThrow(
    message,
  );
});

it('prices a step without purchases by the tariff, not by the wholesale price in EUR', () => {
  expect(chainWith(undefined, [{ flowsWh: [0] }]).state.priceRows()[0]?.priceMicroEurPerKwh).toBe(300_000);
});

const warningsOf = (chain: ReturnType<typeof chainWith>) =>
  calendarWarnings(genesisOf(chain.access), chain.state).map(({ code }) => code);

it('warns before the calendar ends, until the regulator extends it', () => {
  const old = toChainTariff(FLAT, LONDON);
  Object.assign(old.local!.calendar, { holidays: [1], untilDay: Date.parse('2027-09-01') / 86_400_000 });
  const chain = chainWith(old);
  expect(warningsOf(chain)).toEqual(['CALENDAR_EXPIRING']);
  expect(() => payloadAt(chain.access, { kind: 'calendar' })).toThrow('list them again');
  const { tariff } = payloadAt(chain.access, { kind: 'calendar', holidays: ['12-25'] }).policy;
  expect(dateOfDay(tariff.local!.calendar.holidays.at(-1)!)).toBe('2037-12-25');
  expect(tariff.bands).toEqual(old.bands);
  expect(warningsOf(chainWith(tariff))).toEqual([]);
});

it('warns if the chain lacks a clock change', () => {
  const tariff = toChainTariff(FLAT, LONDON);
  tariff.local!.calendar.offsets.length = 1;
  expect(warningsOf(chainWith(tariff))).toEqual(['CALENDAR_MISMATCH']);
});
