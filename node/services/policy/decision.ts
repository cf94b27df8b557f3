/** Validates what a policy returns and converts it to integer orders. */
import { inspect } from 'node:util';
import { z } from 'zod';
import { MAX_POLICY_NANO_EUR } from '../../market/postings.ts';
import { MAX_SUSPENSION_STEPS } from '../../market/rules/sanctions.ts';
import { accountFromName } from '../../protocol/accounts.ts';
import type { PolicyStep } from './interface.ts';

/** NanoEUR by account. */
export type Amounts = ReadonlyMap<number, bigint>;

export type Order =
  | { kind: 'suspend'; member: number; steps: number }
  | { kind: 'expel'; member: number }
  | { kind: 'post'; rewards: Amounts; penalties: Amounts };

/** The capacity of one `post` transaction. */
const MAX_ENTRIES = 1024;
const MAX_AMOUNT = Number(MAX_POLICY_NANO_EUR) / 1e9;

const expected = (what: string) => ({
  error: ({ input }: { input?: unknown }) =>
    `expected ${what}, got ${inspect(input, { depth: 0, breakLength: Infinity }).slice(0, 100)}`,
});
const member = z.string(expected('a member ID such as "p-0003"'));
const listOf = <T extends z.ZodRawShape>(shape: T) => {
  const entry = `{ ${Object.keys(shape).join(', ')} }`;
  return z.array(z.strictObject(shape, expected(entry)), expected(`an array of ${entry}`)).default([]);
};
const amount = z
  .number(expected(`a number from 0 to ${MAX_AMOUNT}`))
  .min(0)
  .max(MAX_AMOUNT);
const steps = z
  .int(expected(`an integer from 1 to ${MAX_SUSPENSION_STEPS}`))
  .min(1)
  .max(MAX_SUSPENSION_STEPS);
const Decision = z.strictObject(
  {
    rewards: listOf({ member, amount }),
    penalties: listOf({ member, amount }),
    suspensions: listOf({ member, steps }),
    expulsions: listOf({ member }),
  },
  expected('an object with any of rewards, penalties, suspensions and expulsions'),
);

/** Throws an error that names the invalid field. */
export function ordersOf(returned: unknown, view: Pick<PolicyStep, 'members'>): Order[] {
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
  const totals = (list: 'rewards' | 'penalties'): Amounts => {
    const sums = new Map<number, bigint>();
    for (const entry of data[list]) {
      const account = accountOf(entry.member);
      const sum = (sums.get(account) ?? 0n) + BigInt(Math.round(entry.amount * 1e9));
      if (sum > MAX_POLICY_NANO_EUR)
        throw new Error(`the ${list} of ${entry.member} total more than ${MAX_AMOUNT}`);
      if (sum > 0n) sums.set(account, sum);
    }
    return sums;
  };
  const [rewards, penalties] = [totals('rewards'), totals('penalties')];
  const entries = rewards.size + penalties.size;
  if (entries > MAX_ENTRIES)
    throw new Error(`${entries} rewards and penalties exceed ${MAX_ENTRIES} per step`);
  return [
    ...data.suspensions.map(
      (entry): Order => ({ kind: 'suspend', member: accountOf(entry.member), steps: entry.steps }),
    ),
    ...data.expulsions.map((entry): Order => ({ kind: 'expel', member: accountOf(entry.member) })),
    ...(entries > 0 ? [{ kind: 'post', rewards, penalties } as const] : []),
  ];
}
