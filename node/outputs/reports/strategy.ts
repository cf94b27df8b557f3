/** What a custom negotiation strategy changed for the members who used it. */
import { withCurrency } from './format.ts';

export interface StrategyReport {
  name: string;
  /** Null: every member used it. */
  member: string | null;
  currency: string;
  /** Decimal. Bills less incentives and the value of the energy that stores gained. */
  costNanoEur: string;
  /** The same in a second run, with the built-in strategy. */
  costWithoutNanoEur: string;
  /** The strategy failed during the run, and the built-in one took over. */
  isDisabled: boolean;
  /** About its first price that seemed to have the wrong unit. */
  unitWarning?: string | undefined;
}

export function describeStrategy(report: StrategyReport | undefined): string[] {
  if (report === undefined) return [];

  const { name, member, currency, costNanoEur, costWithoutNanoEur, isDisabled } = report;
  const amount = (nanoEur: string) => withCurrency(nanoEur, currency);
  const income = Math.min(Number(costNanoEur), Number(costWithoutNanoEur)) < 0 ? '; negative is income' : '';
  return [
    `Strategy ${name}${isDisabled ? ' (disabled during the run)' : ''}: the cost of ${member ?? 'all members'} is ${amount(costNanoEur)} with it and ${amount(costWithoutNanoEur)} without, stores counted${income}.`,
    ...(report.unitWarning === undefined ? [] : [`Warning: ${report.unitWarning}.`]),
  ];
}
