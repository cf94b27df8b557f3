/** Notes for read commands that were asked for steps which the chain does not have yet. */
import type { RpcClient } from '../daemon/rpc/client.ts';
import { describeStep } from '../platform/util/step-text.ts';
import { printNote } from './output.ts';

interface Steps {
  fromStep?: number | null | undefined;
  toStep?: number | null | undefined;
}

/** Says which steps an answer covers, if it ends before the last one that the user named. Both ends are inclusive. */
export function noteCoveredSteps(asked: Steps, covered: Steps): void {
  const first = covered.fromStep ?? 0;
  const last = covered.toStep ?? -1;
  // Step 0 is where a range begins by default.
  const wanted = asked.toStep ?? (asked.fromStep || -1);
  if (wanted <= last) return;

  const range = first === last ? `only step ${last}` : `steps ${first} to ${last}`;
  printNote(`note: step ${wanted} has no results; this covers ${last < first ? 'no steps' : range}`);
}

/** Explains an empty answer about one step, if that step lies ahead. */
export async function noteFutureStep(client: RpcClient, step: number | undefined): Promise<void> {
  if (step === undefined) return;

  const current = (await client.call('chain_getInfo')).step;
  if (step <= current) return;

  printNote(`note: step ${step} has not begun; the chain is ${describeStep(current)}`);
}
