/** What has become of a signed decree, by the chain's log of actions. */
import type { Result } from '../../../../daemon/rpc/schema/methods.ts';

type Log = Pick<Result<'regulator_listActions'>, 'items' | 'pending'>;
type Entry = Log['items'][number];

/** `over`: it has ended or was undone. */
export type Fate =
  | { readonly state: 'unlisted' | 'over' }
  | { readonly state: 'scheduled' | 'in force'; readonly entry: Entry; readonly fromStep: number };

/** The later actions that end or replace an action on the same member. */
const ENDED_BY: Partial<Record<Entry['kind'], readonly Entry['kind'][]>> = {
  suspend: ['suspend', 'lift', 'expelled'],
  lift: ['suspend', 'suspended-by-policy', 'expel'],
  policy: ['policy'],
};

/** `nextStep` is the next step to clear. */
export function followDecree(id: string, { items, pending }: Log, nextStep: number): Fate {
  const place = items.findIndex(({ transaction }) => transaction === id);
  const entry = items[place];
  if (entry === undefined) return { state: 'unlisted' };

  const later = items.slice(0, place).filter(({ member }) => member === entry.member);
  if (later.some(({ kind }) => ENDED_BY[entry.kind]?.includes(kind))) return { state: 'over' };
  if (entry.kind === 'suspend' && nextStep > entry.untilStep) return { state: 'over' };

  // An appeal puts an expulsion off, and a lift cancels it.
  if (entry.kind === 'expel') {
    const waiting = pending.find(({ action }) => action === entry.action);
    if (waiting !== undefined) return { state: 'scheduled', entry, fromStep: waiting.fromStep };

    const done = later.find(({ kind, action }) => kind === 'expelled' && action === entry.action);
    return done === undefined ? { state: 'over' } : { state: 'in force', entry, fromStep: done.fromStep };
  }

  return { state: nextStep > entry.fromStep ? 'in force' : 'scheduled', entry, fromStep: entry.fromStep };
}
