/** Validates a policy's return value and converts it to integer orders. */

import { inspect } from 'node:util';
import { z } from 'zod';
import { maxRateMicroEurPerKwh } from '../../../chain/market/incentives.ts';
import { MAX_POLICY_NANO_EUR } from '../../../chain/market/postings.ts';
import { MAX_SUSPENSION_STEPS } from '../../../chain/market/rules/sanctions.ts';
import { accountFromName } from '../../../chain/protocol/accounts.ts';
import { currencyScale } from '../../../chain/protocol/currency-scale.ts';
import { type AnnouncedStep, NO_RATES } from '../../../chain/protocol/incentives.ts';
import type { Tariff } from '../../../chain/protocol/types.ts';
import type { PolicyStep } from './interface.ts';

/** NanoEUR by account. */
export type Amounts = ReadonlyMap<number, bigint>;

export type Order =
  | { kind: 'suspend'; member: number; steps: number; reason?: string }
  | { kind: 'expel'; member: number; reason?: string }
  | { kind: 'post'; rewards: Amounts; penalties: Amounts }
  | { kind: 'announce'; entries: AnnouncedStep[] };

/** The capacity of one `post` transaction. */
const MAX_ENTRIES = 1024;
const MAX_REASON_LENGTH = 200;

const expected = (what: string) => ({
  error: ({ input }: { input?: unknown }) =>
    `expected ${what}, got ${inspect(input, { depth: 0, breakLength: Infinity }).slice(0, 100)}`,
});
const member = z.string(expected('a member ID such as "p-0003"'));
const listOf = <T extends z.ZodRawShape>(shape: T) => {
  const entry = `{ ${Object.keys(shape)
    .filter((key) => key !== 'reason')
    .join(', ')} }`;
  return z.array(z.strictObject(shape, expected(entry)), expected(`an array of ${entry}`)).default([]);
};
const amount = z.number(expected('an amount of 0 or more')).min(0);
const steps = z
  .int(expected(`an integer from 1 to ${MAX_SUSPENSION_STEPS}`))
  .min(1)
  .max(MAX_SUSPENSION_STEPS);
const reason = z.string(expected('a text')).optional();
const rate = z.number(expected('an amount per kWh of 0 or more, such as 0.2')).min(0).optional();
const incentives = listOf({
  step: z.int(expected('a step number, such as upcoming[0].step')),
  importLevyPerKwh: rate,
  exportLevyPerKwh: rate,
  sharedRewardPerKwh: rate,
});
const RATE_NAMES = [
  ['importLevyPerKwh', 'importLevyMicroEurPerKwh'],
  ['exportLevyPerKwh', 'exportLevyMicroEurPerKwh'],
  ['sharedRewardPerKwh', 'sharedRewardMicroEurPerKwh'],
] as const;
const Decision = z.strictObject(
  {
    rewards: listOf({ member, amount }),
    penalties: listOf({ member, amount }),
    suspensions: listOf({ member, steps, reason }),
    expulsions: listOf({ member, reason }),
    incentives,
  },
  expected('an object with any of rewards, penalties, suspensions, expulsions and incentives'),
);

/** Ascending. Entries for one step are merged, and the last of each amount counts. */
function mergeIncentives(list: z.infer<typeof incentives>, maxMicroEurPerKwh: number): AnnouncedStep[] {
  const byStep = new Map<number, AnnouncedStep>();
  for (const [i, given] of list.entries()) {
    const entry = byStep.get(given.step) ?? { step: given.step, ...NO_RATES };
    byStep.set(given.step, entry);

    for (const [name, field] of RATE_NAMES) {
      const perKwh = given[name];
      if (perKwh === undefined) continue;

      entry[field] = Math.round(perKwh * 1e6);
      if (entry[field] <= maxMicroEurPerKwh) continue;
      throw new Error(
        `invalid incentives[${i}].${name}: expected at most ${maxMicroEurPerKwh / 1e6} per kWh, in whole currency units and not cents, got ${perKwh}`,
      );
    }
  }

  return [...byStep.values()].sort((a, b) => a.step - b.step);
}

/** Throws an error that names the invalid field. */
export function ordersOf(returned: unknown, view: Pick<PolicyStep, 'members'>, tariff: Tariff): Order[] {
  const { data, error } = Decision.safeParse(returned);
  if (error) {
    const { path, message } = error.issues[0]!;
    throw new Error(`invalid ${z.core.toDotPath(path) || 'result'}: ${message}`);
  }

  const ids = new Set(view.members.map(({ id }) => id));
  const accountOf = (id: string): number => {
    if (!ids.has(id)) throw new Error(`${JSON.stringify(id)} is not among this step's members`);
    return accountFromName(id)!;
  };

  const limitNanoEur = MAX_POLICY_NANO_EUR * BigInt(currencyScale(tariff));
  const totals = (list: 'rewards' | 'penalties'): Amounts => {
    const sums = new Map<number, bigint>();
    for (const entry of data[list]) {
      const account = accountOf(entry.member);
      const sum = (sums.get(account) ?? 0n) + BigInt(Math.round(Math.min(entry.amount, 1e9) * 1e9));
      if (sum > limitNanoEur)
        throw new Error(`the ${list} of ${entry.member} total more than ${limitNanoEur / 10n ** 9n}`);
      if (sum > 0n) sums.set(account, sum);
    }
    return sums;
  };

  const rewards = totals('rewards');
  const penalties = totals('penalties');
  const entries = rewards.size + penalties.size;
  if (entries > MAX_ENTRIES)
    throw new Error(`${entries} rewards and penalties exceed ${MAX_ENTRIES} per step`);

  const announced = mergeIncentives(data.incentives, maxRateMicroEurPerKwh(tariff));
  const sanctioned = (entry: { member: string; reason?: string | undefined }) => ({
    member: accountOf(entry.member),
    ...(entry.reason && { reason: entry.reason.slice(0, MAX_REASON_LENGTH) }),
  });

  return [
    ...data.suspensions.map(
      (entry): Order => ({ kind: 'suspend', ...sanctioned(entry), steps: entry.steps }),
    ),
    ...data.expulsions.map((entry): Order => ({ kind: 'expel', ...sanctioned(entry) })),
    ...(entries > 0 ? [{ kind: 'post', rewards, penalties } as const] : []),
    ...(announced.length > 0 ? [{ kind: 'announce', entries: announced } as const] : []),
  ];
}
