/** Describes a policy decree's changes and the resulting schedule for its signers. */

import { localeOf } from '../../../chain/protocol/locale.ts';
import type { PendingPolicy } from '../../../chain/protocol/state.ts';
import { calendarText } from '../../../platform/time/local-time.ts';
import { genesisOf, type NodeAccess, tipState } from '../../access/node-access.ts';
import { type PolicySchedule, policyStartMs } from '../../roles/policy/schedule.ts';
import { policyChangeLines, scheduleLines } from '../../rpc/policy-text.ts';
import { describeEffectivePolicy, policyAt } from '../policy-json.ts';
import { withEntries } from './policy-schedule.ts';

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/**
 * Formats the changes and the resulting schedule, from the signed entries and never from the proposer's description.
 */
export function formatPolicyDetails(
  access: NodeAccess,
  before: PolicySchedule,
  signed: readonly PendingPolicy[],
): string[] {
  const after = withEntries(before, signed);
  const rowOf = ({ policy, fromStep }: PendingPolicy) => describeEffectivePolicy(access, policy, fromStep);
  const dateOf = ({ policy, fromStep }: PendingPolicy) =>
    `${calendarText(policyStartMs(genesisOf(access), fromStep), localeOf(policy).timeZone)} (step ${fromStep})`;

  const changes = after.entries
    .filter((entry) => signed.includes(entry))
    .flatMap((entry) => {
      const replaced = { ...entry, policy: policyAt(before.current, before.entries, entry.fromStep) };
      const lines = policyChangeLines(rowOf(replaced), rowOf(entry));
      return [
        `Changes from ${dateOf(entry)}:`,
        ...indented(lines.length > 0 ? lines : ['no price, fee or holiday']),
      ];
    });

  const now = { policy: after.current, fromStep: tipState(access).market().nextToClear };
  const periods = [
    { heading: 'now', policy: rowOf(now) },
    ...after.entries.map((entry) => ({ heading: `from ${dateOf(entry)}`, policy: rowOf(entry) })),
  ];
  return [...changes, 'Resulting schedule:', ...indented(scheduleLines(periods))];
}
