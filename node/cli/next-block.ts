/** Lets a command that waits for a node's chain ask a testnet's manual clock for blocks. */
import { clientOf } from '../daemon/rpc/client-pool.ts';
import type { Result } from '../daemon/rpc/schema/methods.ts';
import { readGuardedToken } from '../inputs/config/folder-secrets.ts';
import { describeStepChange } from '../platform/util/step-text.ts';
import { printNote } from './output.ts';
import type { Target } from './target.ts';

/** Longer than `lab_advance` may take. */
const ADVANCE_TIMEOUT_MS = 200_000;

/** Gives the work a function that advances by a block, and says afterwards if the step has changed. */
export async function withNextBlock<T>(
  { url, dataDir }: Target,
  work: (nextBlock: () => Promise<Result<'lab_advance'>>) => Promise<T>,
): Promise<T> {
  let steps: { from: number; to: number } | null = null;

  try {
    return await work(async () => {
      const client = clientOf({
        url,
        token: dataDir === null ? null : readGuardedToken(dataDir),
        timeoutMs: ADVANCE_TIMEOUT_MS,
      });
      const advanced = await client.call('lab_advance', { blocks: 1 });
      steps = { from: steps?.from ?? advanced.from.step, to: advanced.step };
      return advanced;
    });
  } finally {
    for (const line of describeStepChange(steps)) printNote(line);
  }
}
