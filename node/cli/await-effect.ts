/** `--wait` of the commands that change the membership; loaded on demand. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Result } from '../daemon/rpc/schema/methods.ts';
import { ignoreCodes, WattmeshError } from '../platform/util/errors.ts';
import { HOUR_MS } from '../platform/util/time.ts';
import { waitForOrder } from './commands/market/order-wait.ts';
import { hasManualClock } from './connect.ts';
import { withNextBlock } from './next-block.ts';
import { printNote } from './output.ts';
import type { Target } from './target.ts';

type Sent = { id: string; step: number };

const POLL_MS = 500;

/** Returns the first result of `find` that is not null. Throws TX_WAIT_TIMEOUT after an hour. */
export async function pollUntil<T>(
  goal: string,
  find: () => Promise<T | null>,
  pause: () => Promise<unknown> = () => delay(POLL_MS),
): Promise<T> {
  const endMs = performance.now() + HOUR_MS;

  for (let isFirst = true; performance.now() < endMs; isFirst = false) {
    const found = await find();
    if (found !== null) return found;

    if (isFirst) printNote(`waiting until ${goal}`);
    await pause();
  }

  throw new WattmeshError({
    code: 'TX_WAIT_TIMEOUT',
    message: `gave up after an hour of waiting until ${goal}`,
    remedy: 'see whether the chain advances: wattmesh status',
  });
}

/** Repeats a write that the node refuses while it catches up. Nothing is submitted by a refused one. */
export function submitInSync<T>(submit: () => Promise<T>): Promise<T> {
  return pollUntil('the node is in sync', () => submit().catch(ignoreCodes('NODE_NOT_IN_SYNC')));
}

/** `pollUntil`, which advances a manual clock block by block. */
async function pollChain<T>(target: Target, goal: string, find: () => Promise<T | null>): Promise<T> {
  const isManual = await hasManualClock(target.client);
  return withNextBlock(target, (nextBlock) => pollUntil(goal, find, isManual ? nextBlock : undefined));
}

/** Asks for the state, because a light node does not see the block of its registration. */
export async function awaitRegistration(target: Target, id: string): Promise<void> {
  const reader = target.follow('read');

  await pollChain(target, 'the registration is in a block', async () => {
    const { status } = await reader.call('member_status');
    if (status === 'registered' || status === 'admitted') return status;

    // This throws once the registration can no longer reach a block.
    await reader.call('tx_get', { id });
    return null;
  });
}

/** Returns the height of the transaction's block. */
export async function awaitBlock(target: Target, sent: Sent, until: 'mined' | 'final'): Promise<number> {
  printNote(`submitted ${sent.id}; waiting until it is ${until}`);

  const waiting = { until, seconds: undefined, isManual: await hasManualClock(target.client) };
  return (await waitForOrder(target, sent, waiting)).blockHeight!;
}

/** Waits until a change of miners is in force, which takes longer than its finality if another one precedes it. */
export async function awaitMiners(
  target: Target,
  height: number,
): Promise<Result<'regulator_getAuthorities'>> {
  const reader = target.follow('read');
  const find = async () => {
    const found = await reader.call('regulator_getAuthorities', {});
    return found.pendingMiners.some((change) => change.height === height) ? null : found;
  };

  return pollChain(target, 'the change is in force', find);
}
