/** Compares a run that has a custom negotiation strategy with the same run without it. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import type { FileStrategy } from '../../../daemon/roles/member/strategy-file.ts';
import type { StrategyTally } from '../../../home/agent/negotiation/guard.ts';
import type { StrategyReport } from '../../../outputs/reports/strategy.ts';
import { sumCostNanoEur } from '../savings/members.ts';
import type { SavingsReport } from '../savings/types.ts';

export interface MemberStrategy {
  readonly use: FileStrategy;
  /** Null: every member. */
  readonly member: number | null;
  readonly isDisabled?: () => boolean;
}

export function compareStrategy(
  strategy: MemberStrategy,
  tally: StrategyTally,
  savings: SavingsReport,
  without: SavingsReport,
): StrategyReport {
  const member = strategy.member === null ? null : accountName(strategy.member);
  const sumCost = ({ members }: SavingsReport) =>
    sumCostNanoEur(members.filter(({ id }) => member === null || id === member));
  return {
    name: strategy.use.name,
    member,
    currency: savings.currency,
    costNanoEur: sumCost(savings),
    costWithoutNanoEur: sumCost(without),
    isDisabled: strategy.isDisabled?.() ?? false,
    unitWarning: strategy.use.getUnitWarning(),
    ...tally,
  };
}
