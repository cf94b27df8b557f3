/** What a custom negotiation strategy changed for the members who used it. */
import type { StrategyTally } from '../../home/agent/negotiation/guard.ts';
import { countText } from '../../platform/util/text.ts';
import { withCurrency } from './format.ts';

/** Null: not counted. */
type Tally = { [Key in keyof StrategyTally]: StrategyTally[Key] | null };

export interface StrategyReport extends Tally {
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

type CountedCalls = Pick<StrategyReport, 'name' | keyof StrategyTally>;

/** Such a run measures the absence of negotiation, and not the strategy. */
const hasNeverWorked = ({ failedCalls, validMoves }: CountedCalls): boolean =>
  Boolean(failedCalls) && validMoves === 0;

/** Empty if no call failed. */
export function describeStrategyFailures(report: CountedCalls | undefined): string[] {
  if (!report?.firstFault) return [];

  const { name, calls, failedCalls, firstFault } = report;
  const result = hasNeverWorked(report) ? ' It made no valid offer or response, so no effect is stated.' : '';
  return [
    `Strategy ${name}: ${failedCalls} of ${countText(calls!, 'call')} failed, first for ${firstFault.member} in step ${firstFault.step} (${firstFault.message}).${result}`,
  ];
}

function compareCosts(report: StrategyReport): string[] {
  if (hasNeverWorked(report))
    return report.isDisabled ? ['It was disabled during the run, and the built-in strategy took over.'] : [];

  const { name, member, currency, costNanoEur, costWithoutNanoEur, isDisabled } = report;
  const amount = (nanoEur: string) => withCurrency(nanoEur, currency);
  const income = Math.min(Number(costNanoEur), Number(costWithoutNanoEur)) < 0 ? '; negative is income' : '';
  return [
    `Strategy ${name}${isDisabled ? ' (disabled during the run)' : ''}: the cost of ${member ?? 'all members'} is ${amount(costNanoEur)} with it and ${amount(costWithoutNanoEur)} without, stores counted${income}.`,
  ];
}

/** What follows the failures. */
export function describeStrategyEffect(report: StrategyReport | undefined): string[] {
  if (report === undefined) return [];

  return [
    ...compareCosts(report),
    ...(report.unitWarning === undefined ? [] : [`Warning: ${report.unitWarning}.`]),
  ];
}

export function describeStrategy(report: StrategyReport | undefined): string[] {
  return [...describeStrategyFailures(report), ...describeStrategyEffect(report)];
}
