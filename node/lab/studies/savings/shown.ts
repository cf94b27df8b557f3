/** The savings as reports take them: a study's own, or stored ones in which some figures are unknown, and null. */
import type { MemberSavings, SavingsReport, SavingsRow } from './types.ts';

type WithUnknown<T, K extends keyof T> = Omit<T, K> & { [Key in K]: T[Key] | null };

export const LATER_FIGURES = [
  'ownDevicesGainNanoEur',
  'storedDifferenceWh',
  'storedDifferenceNanoEur',
  'storedUncertaintyNanoEur',
  'curtailedWh',
] as const;

type LaterFigure = (typeof LATER_FIGURES)[number];

export type ShownRow = WithUnknown<SavingsRow, LaterFigure>;
export type ShownMember = WithUnknown<MemberSavings, LaterFigure | 'nettedCostNanoEur'>;

/**
 * A report without `days` has only costs and shared energy: no equipment or prices, and a saving that leaves out the
 * incentive.
 */
export interface ShownSavings
  extends WithUnknown<Omit<SavingsReport, 'members' | 'total'>, 'days' | 'energy' | 'nettedCostNanoEur'> {
  members: ShownMember[];
  total: ShownRow;
}
