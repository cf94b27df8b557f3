/** The data of the topic `member`: a member's recent orders and statement rows, step by step. */

import { isDeepStrictEqual } from 'node:util';
import { accountName } from '../../chain/protocol/accounts.ts';
import type { RpcContext } from '../rpc/schema/methods.ts';
import type { TopicData } from '../rpc/schema/rpc.ts';
import { openView } from './history/view.ts';
import { captureOrderSource, findRecentSteps, readStepOrders } from './orders/list.ts';
import type { Queries } from './queries.ts';
import { findFirstStatementStep } from './statements/kept-steps.ts';
import { readStatement } from './statements/statement.ts';

type MemberData = TopicData<'member'>;

interface ReadStep {
  /** Describes everything that the rows were read from. */
  readonly inputs: string;
  readonly rows: MemberData['steps'][number];
}

export interface MemberState extends Pick<MemberData, 'member' | 'fromStep' | 'asOf'> {
  /** Oldest first. */
  readonly steps: ReadonlyMap<number, ReadStep>;
  /** The first step whose settlement is not final. */
  readonly firstLive: number;
  readonly revision: number;
}

interface Request {
  account: number;
  context: RpcContext;
  /** Rises whenever blocks that were read before may have changed. */
  revision: number;
  /** Its steps are kept if their inputs are the same. */
  last: MemberState | null;
}

/** Each block reads every step that is not final again, and a snapshot is one message. Two days of 15-minute steps. */
const MAX_STEPS = 192;

/** The first step that is still owed an event. A step leaves only after a reading has reported it as final. */
function findFirstOwed(firstLive: number, { revision, last }: Pick<Request, 'revision' | 'last'>): number {
  if (last === null) return firstLive;
  // On a light node, a final step changes if a peer had omitted part of it.
  return revision === last.revision ? Math.min(firstLive, last.firstLive) : last.fromStep;
}

/** Reads the member's state at the tip. Throws LIGHT_DISABLED or PROSUMER_NOT_FOUND while the node lacks it. */
export async function readMemberState(
  queries: Queries,
  { account, context, revision, last }: Request,
): Promise<MemberState> {
  const { access } = queries;
  const member = accountName(account);
  const view = await openView(queries);
  const source = captureOrderSource(access, account, view.tip);
  const baseHeight = view.base.node.height;
  const finalHeight = Math.min(access.core.chain.finalOnDisk().height, view.tip.height);

  // A step whose statement the node lacks is left out, because it would seem empty.
  const firstKnown = await findFirstStatementStep(queries, view, account);
  // New blocks cannot change a step whose settlement is final.
  const { nextToSettle: firstLive } = await view.totals(Math.max(finalHeight, baseHeight));
  const recent = findRecentSteps(access, source);
  const wanted = Math.min(recent.first, findFirstOwed(firstLive, { revision, last }));
  // A reorganisation can set the market clock back, but a step that has left the window does not return.
  const fromStep = Math.max(wanted, recent.end - MAX_STEPS, firstKnown, last?.fromStep ?? 0);

  // The steps need not be adjacent: while a node syncs again, its outbox is far ahead of its tip.
  const opened = Array.from({ length: recent.end - fromStep }, (_, index) => fromStep + index);
  const listed = new Set([
    ...opened,
    ...source.held.map(({ body }) => body.step),
    ...(last?.steps.keys() ?? []),
  ]);
  const followed = [...listed].filter((step) => step >= fromStep).sort((a, b) => a - b);
  const held = Map.groupBy(source.held, ({ body }) => body.step);

  const inputs = new Map<number, string>();
  for (const step of followed) {
    const chain = step < firstLive ? null : [view.tip.idHex, finalHeight];
    const own = held.get(step)?.map(({ id, status, reason }) => [id, status, reason]);
    inputs.set(step, JSON.stringify([account, revision, baseHeight, chain, own]));
  }

  const isStale = (step: number): boolean => last?.steps.get(step)?.inputs !== inputs.get(step);
  const stale = followed.filter(isStale);
  const range = { id: member, fromStep: stale[0]!, toStep: stale.at(-1) };
  const statement = stale.length === 0 ? null : await readStatement(queries, view, range, Infinity);
  const lines = Map.groupBy(statement?.lines ?? [], ({ step }) => step);
  const readings = Map.groupBy(statement?.readings ?? [], ({ step }) => step);

  const readRows = async (step: number) => ({
    step,
    orders: await readStepOrders(queries, source, { step }, context),
    lines: lines.get(step) ?? [],
    readings: readings.get(step) ?? [],
  });

  const steps = new Map<number, ReadStep>();
  for (const step of followed) {
    const rows = isStale(step) ? await readRows(step) : last!.steps.get(step)!.rows;
    steps.set(step, { inputs: inputs.get(step)!, rows });
  }
  return { member, fromStep, steps, firstLive, revision, asOf: view.asOf };
}

/** Describes what differs from `last`, or everything if that is null. */
export function describeChanges(state: MemberState, last: MemberState | null): MemberData {
  const { member, fromStep, asOf } = state;
  const snapshot = last?.member !== member;
  const steps = [...state.steps.values()]
    .map(({ rows }) => rows)
    .filter((rows) => snapshot || !isDeepStrictEqual(rows, last?.steps.get(rows.step)?.rows));

  return { member, snapshot, fromStep, steps, asOf };
}
