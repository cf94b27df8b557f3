/** Compares a run that has a custom negotiation strategy with the same run without it. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import type { FileStrategy } from '../../../daemon/roles/member/strategy-file.ts';
import type { StrategyReport } from '../../../outputs/reports/strategy.ts';
import type { SavingsReport } from '../savings/types.ts';

export interface MemberStrategy {
  readonly use: FileStrategy;
  /** Null: every member. */
  readonly member: number | null;
  readonly isDisabled?: () => boolean;
}

/** Stores count, or selling a battery's charge would look like a gain. */
function sumCostNanoEur({ members }: SavingsReport, member: string | null): string {
  const costs = members
    .filter(({ id }) => member === null || id === member)
    .map(
      (row) =>
        BigInt(row.costNanoEur) - BigInt(row.incentiveNanoEur ?? 0) - BigInt(row.storedDifferenceNanoEur),
    );
  return String(costs.reduce((sum, cost) => sum + cost, 0n));
}

export function compareStrategy(
  strategy: MemberStrategy,
  savings: SavingsReport,
  without: SavingsReport,
): StrategyReport {
  const member = strategy.member === null ? null : accountName(strategy.member);
  return {
    name: strategy.use.name,
    member,
    currency: savings.currency,
    costNanoEur: sumCostNanoEur(savings, member),
    costWithoutNanoEur: sumCostNanoEur(without, member),
    isDisabled: strategy.isDisabled?.() ?? false,
  };
}
