/** What has become of a signed decree: by the chain's log of actions, and until then by the mempool. */
import type { ParamsInput, Result } from '../../../../daemon/rpc/schema/methods.ts';
import { WAITING_DECREES } from '../../../../daemon/rpc/suspension-warning.ts';
import { call, isUnanswered, RpcFailure } from '../../rpc/client.ts';

const LOG_ROWS = 100;

export type Action = ParamsInput<'regulator_propose'>['action'];
export type Decree = Result<'regulator_propose'>;
type Log = Pick<Result<'regulator_listActions'>, 'items' | 'pending'>;
type Entry = Log['items'][number];

/** `over`: it has ended or was undone. */
type Listed =
  | { readonly state: 'over' }
  | { readonly state: 'scheduled' | 'in force'; readonly entry: Entry; readonly fromStep: number };

/** `unsigned`: it lacks signatures. `refused`: the node would refuse them by now. */
type Unlisted =
  | { readonly state: 'unsigned'; readonly decree: Decree }
  | { readonly state: 'refused'; readonly reason: string }
  | { readonly state: 'waiting' | 'dropped'; readonly id: string };

export type Fate = Listed | Unlisted;

/** The later actions that end or replace an action on the same member. */
const ENDED_BY: Partial<Record<Entry['kind'], readonly Entry['kind'][]>> = {
  suspend: ['suspend', 'lift', 'expelled'],
  lift: ['suspend', 'suspended-by-policy', 'expel'],
  policy: ['policy'],
};

/** Null: the log does not have the decree. `nextStep` is the next step to clear. */
export function followDecree(
  { id, action: own }: Pick<Decree, 'id' | 'action'>,
  { items, pending }: Log,
  nextStep: number,
): Listed | null {
  // Each further signature changes the transaction's id. An action's first entry is the last in the log.
  const place = items.findLastIndex(({ transaction, action }) =>
    id === null ? action === own : transaction === id,
  );
  const entry = items[place];
  if (entry === undefined) return null;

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

/** Whether the node has judged the request, rather than failed to. */
const isVerdict = (error: unknown): error is RpcFailure =>
  error instanceof RpcFailure && !isUnanswered(error) && !error.code.startsWith('RPC_');

async function readSubmitted(id: string): Promise<Unlisted> {
  try {
    await call('tx_get', { id });
    return { state: 'waiting', id };
  } catch (error) {
    if (isVerdict(error) && error.code === 'TX_NOT_FOUND') return { state: 'dropped', id };
    throw error;
  }
}

async function readPartlySigned({ transaction, sequence }: Decree): Promise<Unlisted> {
  let found: Unlisted;
  try {
    found = { state: 'unsigned', decree: await call('regulator_review', { transaction }) };
  } catch (error) {
    if (!isVerdict(error)) throw error;
    found = { state: 'refused', reason: error.message };
  }

  // A rival can have the same number, but only this decree carries this node's signature.
  const { items } = await call('tx_getPending', WAITING_DECREES);
  const cosigned = items.find(
    (item) => item.sequence === sequence && item.signatures.some((one) => transaction.includes(one)),
  );
  return cosigned === undefined ? found : { state: 'waiting', id: cosigned.id };
}

/** The part of the log in which the action will stand. */
function chooseLogFilter(action: Action) {
  if ('member' in action) return { member: action.member };
  return { kind: action.kind === 'admit' ? ('admit' as const) : ('policy' as const) };
}

export async function readFate(action: Action, decree: Decree): Promise<Fate> {
  const unlisted = await (decree.id === null ? readPartlySigned(decree) : readSubmitted(decree.id));

  // The log is read last, or a decree that is mined between two answers would seem refused.
  const [log, { nextStep }] = await Promise.all([
    call('regulator_listActions', { ...chooseLogFilter(action), limit: LOG_ROWS }),
    call('regulator_getPolicy', {}),
  ]);
  return followDecree(decree, log, nextStep) ?? unlisted;
}
