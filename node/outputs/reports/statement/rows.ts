/** The rows and cells of a human-readable statement. */

import { partyOf } from '../../../chain/accounting/statement-kinds.ts';
import { formatTerm } from '../../../chain/protocol/display-terms.ts';
import { displayName, type HomeNames } from '../../../chain/protocol/home-names.ts';
import { currencyOf, DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { kwhText, moneyText, priceText, timeText, withCurrency } from '../format.ts';

export type Statement = Result<'prosumer_getStatement'> & {
  /** By member id; only a testnet's homes have one. */
  displayNames?: Record<string, string>;
};
export type Line = Statement['lines'][number];
export type Parts = NonNullable<Line['tariff']>;

const KIND_TEXTS: Readonly<Record<Line['kind'], string>> = {
  'contract-purchase': 'bought by negotiation',
  'contract-sale': 'sold by negotiation',
  'auction-purchase': 'bought in the auction',
  'auction-sale': 'sold in the auction',
  'aggregator-purchase': 'bought from the grid',
  'aggregator-sale': 'sold to the grid',
  correction: 'correction of an estimate',
  'network-fee-share': 'share of network fees',
  deposit: 'sealed order not revealed',
  'netting-purchase': 'bought by netting',
  'netting-sale': 'sold by netting',
  'sharing-charges': 'charges on shared energy',
  'delivery-bonus': 'bonus on delivered energy',
  'sharing-incentive': 'incentive on shared energy',
  'relief-received': 'loss relief received',
  'relief-paid': 'loss relief paid',
  'fund-refund': 'refund from the fund',
  'import-levy': 'levy on import not shared',
  'export-levy': 'levy on export not shared',
  'shared-reward': 'reward on shared energy',
  payment: 'payment received',
  payout: 'paid out',
  'correction-credit': 'meter correction, credit',
  'correction-debit': 'meter correction, charge',
  reward: 'policy reward',
  penalty: 'policy penalty',
};

const PART_TEXTS: Readonly<Record<keyof Parts, string>> = {
  energyNanoEur: 'energy',
  networkNanoEur: 'network charge',
  leviesNanoEur: 'levies',
  vatNanoEur: 'VAT',
  roundingNanoEur: 'rounding',
  surchargeNanoEur: 'surcharge',
};

/** `2025-08-15 09:00`, in the community's time zone; a statement omits the default one. */
export const minuteText = (utcMs: number, timeZone = DEFAULT_LOCALE.timeZone): string =>
  timeText(utcMs, timeZone).slice(0, 16);

export const kindText = (kind: Line['kind']): string => KIND_TEXTS[kind];

export const SIMULATED_TEXT = 'Simulated home: this statement includes energy that no meter measured.';

/** Where the energy of a settled step comes from. */
export function sourceText({ substituted, simulated }: Statement['readings'][number]): string {
  if (substituted) return 'substituted';
  return simulated ? 'simulated' : 'metered';
}

/** Shared kWh and saving in EUR of a settled step. */
export function outcomeCells({ outcome }: Statement['readings'][number]): string[] {
  return [
    outcome ? kwhText(outcome.sharedWh) : '-',
    outcome?.savingNanoEur ? moneyText(outcome.savingNanoEur) : '-',
  ];
}

/** Name and amount of each part that is not zero, in nanoEUR. */
export function partsOf(parts: Parts): [string, string][] {
  return Object.entries(PART_TEXTS).flatMap(([part, name]): [string, string][] => {
    const amount = parts[part as keyof Parts];
    return amount === '0' ? [] : [[name, amount]];
  });
}

/** The remarks on a line. */
export function notesOf(line: Line): string {
  const { fromStep = 0, untilStep = 0 } = line.posting ?? {};
  const notes = [
    untilStep > fromStep ? `for steps ${fromStep} to ${untilStep - 1}` : '',
    line.substituted ? 'without a reading' : '',
    line.corrected && line.kind !== 'correction' ? 'reading corrects earlier steps' : '',
    line.final ? '' : 'not final yet',
  ];
  return notes.filter((note) => note !== '').join(', ');
}

/** The lines to print: network fee shares of the same block and step are merged. */
export function printedLines(lines: readonly Line[]): { line: Line; count: number }[] {
  const printed: { line: Line; count: number }[] = [];
  const plus = (a: string, b: string) => (BigInt(a) + BigInt(b)).toString();
  for (const line of lines) {
    const { kind, step, blockHash } = line;
    const held =
      kind === 'network-fee-share' &&
      printed.findLast(
        (row) => row.line.kind === kind && row.line.step === step && row.line.blockHash === blockHash,
      );
    if (!held) {
      printed.push({ line, count: 1 });
      continue;
    }
    held.count++;
    held.line = {
      ...held.line,
      valueNanoEur: plus(held.line.valueNanoEur, line.valueNanoEur),
      amountNanoEur: plus(held.line.amountNanoEur, line.amountNanoEur),
    };
  }
  return printed;
}

/** Adds the display names of the statement's member and its counterparties. */
export function addDisplayNames(statement: Statement, homes: readonly HomeNames[]): Statement {
  const accounts = new Set([statement.member, ...statement.lines.map((line) => line.counterparty)]);
  const named = [...accounts].map((id) => [id, displayName(homes, id)]).filter(([id, name]) => name !== id);
  return named.length === 0 ? statement : { ...statement, displayNames: Object.fromEntries(named) };
}

export function formatAccount({ displayNames }: Statement, account: string): string {
  return displayNames?.[account] ?? account;
}

export function formatTitle(statement: Statement): string {
  const { member, community, fromStep, toStep } = statement;
  return `Statement for ${formatAccount(statement, member)} in ${community}, steps ${fromStep} to ${toStep}`;
}

/** Cells of a printed line: kind, counterparty, energy, price, value, fee, bonus, penalty, amount. */
export function cellsOf(statement: Statement, { line, count }: { line: Line; count: number }): string[] {
  const amount = (nanoEur: string) => (nanoEur === '0' ? '-' : moneyText(nanoEur));
  return [
    count === 1 ? kindText(line.kind) : `${kindText(line.kind)} (${count} trades)`,
    formatTerm(formatAccount(statement, partyOf(line))),
    line.energyWh === 0 ? '-' : kwhText(line.energyWh),
    priceText(line.priceMicroEurPerKwh),
    amount(line.valueNanoEur),
    amount(line.feeNanoEur),
    amount(line.bonusNanoEur),
    amount(line.penaltyNanoEur),
    moneyText(line.amountNanoEur),
  ];
}

/** A statement's balances and totals, as name and text. */
export function balanceFields(statement: Statement): [string, string][] {
  const { totals, laterNanoEur, residualNanoEur } = statement;
  const currency = currencyOf(statement);
  return [
    ['opening balance', withCurrency(statement.openingNanoEur, currency)],
    ...totals.kinds.map(({ kind, lines, energyWh, amountNanoEur }): [string, string] => [
      kindText(kind),
      `${withCurrency(amountNanoEur, currency)} (${lines} ${lines === 1 ? 'line' : 'lines'}${energyWh === 0 ? '' : `, ${kwhText(energyWh)} kWh`})`,
    ]),
    ['total of all lines', withCurrency(totals.amountNanoEur, currency)],
    ['closing balance', withCurrency(statement.closingNanoEur, currency)],
    ['residual', `${residualNanoEur} nano${currency}`],
    ...(laterNanoEur === '0'
      ? []
      : ([['posted for later steps', withCurrency(laterNanoEur, currency)]] satisfies [string, string][])),
    [`account balance at block ${statement.asOf.height}`, withCurrency(statement.balanceNanoEur, currency)],
  ];
}
