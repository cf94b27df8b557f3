/** Implements `testnet advance`; loaded on demand. */
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import type { ChainGoal } from '../../../../testnet/network/advance.ts';
import { type Advanced, type Progress, requestAdvance } from '../../../../testnet/network/clock-requests.ts';
import { countText } from '../../../platform/util/text.ts';
import { printWithEffect } from '../../finality-stall.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkCount } from '../../options.ts';
import { printNote } from '../../output.ts';

interface AdvanceArguments {
  dir: string | undefined;
  steps: number | undefined;
  blocks: number | undefined;
  toStep: number | undefined;
  json: boolean;
}

/** Outside a terminal, progress takes a line at most this often. */
const PROGRESS_LINE_MS = 10_000;
const CLEAR_LINE = '\r\x1b[2K';

/** Throws USAGE. */
function readGoal(args: AdvanceArguments): ChainGoal {
  const blocks = checkCount(args.blocks, '--blocks');
  if (blocks !== undefined) return { blocks };

  const settledStep = checkCount(args.toStep, '--to-step', 0);
  return settledStep === undefined ? { steps: checkCount(args.steps, '--steps') ?? 1 } : { settledStep };
}

/** Shows progress on stderr: in place on a terminal, and otherwise as an occasional line. */
function createProgress(unit: string): (progress: Progress) => void {
  let shownMs = performance.now();

  return ({ done, total }) => {
    const text = `${done}/${total} ${unit}`;
    if (process.stderr.isTTY) return void process.stderr.write(CLEAR_LINE + text);
    if (performance.now() - shownMs < PROGRESS_LINE_MS) return;

    shownMs = performance.now();
    printNote(text);
  };
}

function describeAdvance(
  goal: ChainGoal,
  { from, height, settledStep }: Advanced,
  durationMs: number,
): string {
  const settled = settledStep < 0 ? 'no step is settled yet' : `step ${settledStep} is settled`;
  const reached = `${settled}, and the tip is block ${height}`;
  if ('settledStep' in goal && goal.settledStep <= from.settledStep) return `Nothing to do: ${reached}.`;

  const steps = countText(settledStep - from.settledStep, 'step');
  const blocks = countText(height - from.height, 'block');
  return `Advanced ${steps} and ${blocks} in ${(durationMs / 1000).toFixed(1)} s: ${reached}.`;
}

export async function advance(args: AdvanceArguments): Promise<void> {
  const goal = readGoal(args);
  const { dir } = findTestnet(args.dir);
  const onProgress = createProgress('blocks' in goal ? 'blocks' : 'steps settled');

  const startMs = performance.now();
  const advanced = await withInterrupt((signal) => requestAdvance(dir, goal, { signal, onProgress })).finally(
    () => process.stderr.isTTY && process.stderr.write(CLEAR_LINE),
  );

  const durationMs = Math.round(performance.now() - startMs);
  await printWithEffect({ dir }, args.json, { ...advanced, durationMs }, () => [
    describeAdvance(goal, advanced, durationMs),
  ]);
}
