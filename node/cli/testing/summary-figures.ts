/** Recomputes a printed summary from the run's CSV files, as docs/reference/run-files.md tells a reader to. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect } from 'vitest';
import type { RunLedger } from '../../outputs/reports/chain/ledger.ts';

type Row = Record<string, string>;
type ReadCsv = (name: string) => Row[];

const sum = (rows: Row[], column: string) => rows.reduce((total, row) => total + Number(row[column]), 0);

/** The number at `#`; 0 if the summary has no such phrase. */
const readNumber = (text: string, phrase: string) =>
  Number(new RegExp(phrase.replace('#', '(\\d+(?:\\.\\d+)?)')).exec(text)?.[1] ?? 0);

function expectWithin(limit: number, figures: Record<string, [shown: number, computed: number]>): void {
  for (const [name, [shown, computed]] of Object.entries(figures))
    expect(Math.abs(shown - computed), `${name}: ${shown} for ${computed}`).toBeLessThan(limit + 1e-9);
}

function expectEnergy(text: string, read: ReadCsv): void {
  const stats = read('prosumer_stats');
  const trades = read('trades');
  const netsWh = [...new Set(stats.map(({ step }) => step))].map((step) => {
    const rows = stats.filter((row) => row.step === step);
    return sum(rows, 'import_wh') - sum(rows, 'export_wh');
  });
  const sumGridWh = (sign: number) => netsWh.reduce((total, wh) => total + Math.max(0, sign * wh), 0);
  const select = (kind: string) => trades.filter((row) => row.kind === kind);
  const wh = (phrase: string) => Math.round(1000 * readNumber(text, phrase));

  expectWithin(50, {
    solar: [wh('made #'), sum(stats, 'pv_generation_wh')],
    load: [wh('used #'), sum(stats, 'load_wh')],
    import: [wh('grid gave #'), sumGridWh(1)],
    export: [wh('exported #'), sumGridWh(-1)],
    shared: [wh('shared #'), 1000 * sum(read('shared_energy'), 'shared_kwh')],
    negotiated: [wh('# kWh negotiated'), sum(select('P2P'), 'energy_wh')],
    auction: [wh('#(?: kWh)? by auction'), sum(select('AUCTION'), 'energy_wh')],
  });
  expect(readNumber(text, '# trades? made in advance')).toBe(select('P2P').length + select('AUCTION').length);

  // This also fixes what the batteries took, which has no column of its own.
  expect(wh('made #') + wh('grid gave #') + wh('levels fell by #')).toBe(
    wh('used #') + wh('exported #') + wh('levels rose by #') + wh('battery losses were #'),
  );
}

function expectMoney(text: string, read: ReadCsv, ledger: RunLedger | undefined): void {
  const stats = read('prosumer_stats');
  const savings = read('savings');
  const eur = (phrase: string) => readNumber(text, phrase);
  const minerFees = Number(ledger?.minerFeesNanoEur ?? 0) / 1e9;
  const total = ledger ? 'Their bills total #' : 'Their costs total #';
  const losers = savings.filter(({ loss }) => loss === 'clear');
  const isNegative = savings.map((row) => Number(row.saving_with_stores) < 0);

  expect(savings.map(({ loss }) => loss !== 'none')).toEqual(isNegative);
  expect(readNumber(text, '# homes? (?:is|are) up to')).toBe(losers.length);
  expect(text.includes('No home is worse off')).toBe(!isNegative.includes(true));

  const largestLoss = -Math.min(...savings.map((row) => Number(row.saving_with_stores)));
  expectWithin(0.005, {
    saving: [eur('# EUR better') - eur('# EUR worse off than'), sum(savings, 'saving_with_stores')],
    bills: [eur(total) - eur('They earned #'), sum(savings, 'community_cost') - minerFees],
    loss: [eur('up to # EUR worse off'), losers.length > 0 ? largestLoss : 0],
  });

  const paid = sum(stats, 'shared_reward_nano_eur') / 1e9;
  const unpaid = sum(stats, 'unpaid_reward_nano_eur') / 1e9;
  if (text.includes('due in rewards'))
    expectWithin(0.005, { paid: [eur('It paid #'), paid], due: [eur('# EUR due'), paid + unpaid] });
  else expect(unpaid).toBeLessThan(0.01);
}

export function expectSummaryFromCsv(output: string, folder: string): void {
  const text = output.slice(output.indexOf(' homes traded for '));
  const read: ReadCsv = (name) => parse<Row>(readFileSync(join(folder, `${name}.csv`)), { columns: true });

  expectEnergy(text, read);
  const { ledger } = JSON.parse(readFileSync(join(folder, 'summary.json'), 'utf8'));
  expectMoney(text, read, ledger);
}
