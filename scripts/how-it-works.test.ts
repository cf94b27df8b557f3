/** Runs the three homes of docs/how-it-works.md through the market, and compares the page with the receipts. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { computeMemberOutcomes } from '../node/chain/accounting/step-outcome.ts';
import {
  ask,
  balanceOf,
  bid,
  contract,
  createTestGenesis,
  createTestMarket,
  reading,
} from '../node/chain/market/testing/helpers.ts';
import { findPreset } from '../node/chain/protocol/presets/presets.ts';
import { NO_TARIFF } from '../node/chain/protocol/presets/seed-policy.ts';
import { TRADE_KINDS } from '../node/chain/protocol/receipts.ts';

const page = readFileSync(new URL('../docs/how-it-works.md', import.meta.url), 'utf8');
const demo = findPreset('demo')!;

const HOMES = [
  { name: 'Bungalow', side: 'sell', energyWh: 2000, limit: 120_000, importWh: 0, exportWh: 3500 },
  { name: 'Flat', side: 'buy', energyWh: 1000, limit: 160_000, importWh: 2200, exportWh: 0 },
  { name: 'Townhouse', side: 'buy', energyWh: 2000, limit: 280_000, importWh: 2000, exportWh: 0 },
];
const TARIFF = {
  ...NO_TARIFF,
  bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh: 300_000 }],
  feedInMicroEurPerKwh: 100_000,
};

const kwh = (wh: number) => (wh / 1000).toFixed(1);
const price = (microEurPerKwh: number) => (microEurPerKwh / 1e6).toFixed(2);
const row = (...cells: string[]) => `| ${cells.join(' | ')} |`;

/** The page rounds nothing, so every amount must be whole cents. */
function eur(nanoEur: number | bigint): string {
  expect(BigInt(nanoEur) % 10_000_000n).toBe(0n);
  return (Number(nanoEur) / 1e9).toFixed(2);
}

function runStep() {
  const policy = { objective: 0, tariff: TARIFF };
  const market = createTestMarket(
    createTestGenesis({ version: demo.protocol, params: demo.params, members: 3, miners: 1, policy }),
  );

  const step = 0;
  market.accept(market.startMs(step) - 1, [
    ...HOMES.map((home, account) => (home.side === 'sell' ? ask : bid)({ ...home, step, account })),
    contract({ step, seller: 0, buyer: 1, energyWh: 1000, price: 180_000 }),
  ]);
  const cleared = market.accept(market.startMs(step), []);

  const endMs = market.startMs(step + 1);
  const readings = HOMES.map((home, account) => reading(step, account, home.importWh, home.exportWh));
  market.accept(endMs, readings);
  const settled = market.accept(endMs + demo.params.readingWindowMs, []);

  return {
    state: market.state(),
    trades: [...cleared.trades, ...settled.trades],
    lines: settled.settlements,
  };
}

const { state, trades, lines } = runStep();
const outcomes = computeMemberOutcomes(lines, trades);
const findTrades = (kind: string) => trades.filter((trade) => TRADE_KINDS[trade.kind] === kind);

it.each(HOMES.map((home, member) => ({ ...home, member })))('has the rows of the $name', (home) => {
  const { name, member } = home;
  const { boughtWh, soldWh, importWh, exportWh, sharing } = lines[member]!;
  const own = (kind: string) =>
    findTrades(kind).filter(({ buyer, seller }) => [buyer, seller].includes(member));

  const filledWh = own('AUCTION').reduce((sum, trade) => sum + trade.energyWh, 0);
  expect(page).toContain(
    row(name, `${home.side} ${kwh(home.energyWh)} kWh`, price(home.limit), `${kwh(filledWh)} kWh`),
  );

  const shortWh = importWh - exportWh - boughtWh + soldWh;
  const difference = `${kwh(Math.abs(shortWh))} kWh ${shortWh > 0 ? 'short' : 'to spare'}`;
  expect(page).toContain(
    row(name, kwh(boughtWh + soldWh), kwh(importWh + exportWh), shortWh === 0 ? 'none' : difference),
  );

  const paid = (kind: string) =>
    own(kind).reduce(
      (sum, trade) => sum + (trade.buyer === member ? 1 : -1) * trade.energyWh * trade.priceMicroEurPerKwh,
      0,
    );
  const netted = (sharing!.nettedBoughtWh - sharing!.nettedSoldWh) * sharing!.poolMicroEurPerKwh;
  const bill = -balanceOf(state, member);
  const alone = outcomes[member]!.standAloneNanoEur!;
  const amounts = [paid('P2P'), paid('AUCTION'), netted, paid('GRID_BUY'), bill, alone, alone - bill];
  expect(page).toContain(row(name, ...amounts.map(eur)));
});

it('has the trades in its diagram, and the prices and totals in its text', () => {
  const node = (account: number) => HOMES[account]?.name.toLowerCase() ?? 'grid';
  const labels: Record<string, string> = { P2P: 'negotiated', AUCTION: 'auction', GRID_BUY: 'the rest' };
  const { nettedBoughtWh, poolMicroEurPerKwh } = lines[1]!.sharing!;
  const arrows = trades.map(
    ({ kind, seller, buyer, energyWh, priceMicroEurPerKwh }) =>
      `${node(seller)} -- "${labels[TRADE_KINDS[kind]!]}: ${kwh(energyWh)} kWh at ${price(priceMicroEurPerKwh)}" --> ${node(buyer)}`,
  );
  arrows.push(`bungalow -- "netting: ${kwh(nettedBoughtWh)} kWh at ${price(poolMicroEurPerKwh)}" --> flat`);
  expect(page.match(/\w+ -- ".+" --> \w+/g)!.sort()).toEqual(arrows.sort());

  const saving = outcomes.reduce((sum, own) => sum + own.standAloneNanoEur! - own.costNanoEur, 0n);
  expect(page).toContain(`takes the middle: ${price(findTrades('AUCTION')[0]!.priceMicroEurPerKwh)} EUR`);
  expect(page).toContain(`two prices: ${price(poolMicroEurPerKwh)} EUR`);
  expect(page).toContain(`shared ${kwh(outcomes[0]!.sharedWh)} kWh and saved ${eur(saving)} EUR`);
  expect(page).toContain(`follow it, ${demo.params.finalityDepth} in the small testnet`);
});
