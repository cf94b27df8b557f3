/** The warning that few admissions are left. */
import { countMemberLimit } from '../../chain/market/limits.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const WARNING_SHARE = 0.9;

/** `admitted`: all members so far, including those who left. */
export function checkAdmissions({ params }: Genesis, admitted: number): Warning[] {
  const limit = countMemberLimit(params, admitted);
  if (admitted < WARNING_SHARE * limit) return [];

  return [
    {
      code: 'ADMISSIONS_LOW',
      message: `this chain can admit ${limit - admitted} more members: ${admitted} of its ${limit} member numbers are used, and none is reused`,
      remedy: 'the limit cannot be raised; see "Limits" in docs/guides/membership.md before it is reached',
    },
  ];
}
