/** Names the advance that a command's result needs on a testnet's manual clock. */
import type { RpcClient } from '../daemon/rpc/client.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { hasManualClock } from './connect.ts';
import { printResult } from './output.ts';

async function needsAdvance(client: RpcClient): Promise<boolean> {
  try {
    return await hasManualClock(client);
  } catch (error) {
    // The node has accepted the write, so a failed hint must not fail the command.
    if (error instanceof WattmeshError) return false;
    throw error;
  }
}

interface Pending {
  client: RpcClient;
  json: boolean;
  /** The steps after which the result shows; default: the next. */
  steps?: number;
}

/** The hint as a line of output. Empty on any other clock, and for JSON. */
export async function describeAdvance({ client, json, steps }: Pending): Promise<string[]> {
  if (json || !(await needsAdvance(client))) return [];

  const goal = steps === undefined ? '' : ` --steps ${steps}`;
  return [`The clock is manual, so this takes effect only after: wattmesh testnet advance${goal}`];
}

/** Prints what was submitted, then the advance if one is needed, and then what to do next. */
export async function printPending(
  pending: Pending,
  result: unknown,
  submitted: readonly string[],
  next: readonly string[] = [],
): Promise<void> {
  const advance = await describeAdvance(pending);
  printResult(pending.json, result, () => [...submitted, ...advance, ...next]);
}
