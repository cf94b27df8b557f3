/** Implements `testnet advance`; loaded on demand. */
import { requireNode } from '../../../../testnet/launcher/locate.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import type { Goal } from '../../../../testnet/network/clock/advance.ts';
import {
  type Advanced,
  type Progress,
  requestAdvance,
} from '../../../../testnet/network/clock/clock-requests.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { countText } from '../../../platform/util/text.ts';
import { spanText } from '../../../platform/util/time.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { printWithEffect } from '../../finality-stall.ts';
import { withInterrupt } from '../../interrupt.ts';
import { checkCount, type TestnetArguments } from '../../options.ts';
import { printJson, printNote } from '../../output.ts';

interface AdvanceArguments extends TestnetArguments {
  steps: number | undefined;
  blocks: number | undefined;
  by: string[] | undefined;
  toStep: number | undefined;
  seconds: number | undefined;
  waitSeconds: number | undefined;
  jsonErrors: boolean | undefined;
}

/** Outside a terminal, progress takes a line at most this often. */
const PROGRESS_LINE_MS = 10_000;
/** The time left is estimated once the rate has been seen for this long. */
const ESTIMATE_AFTER_MS = 5000;
const CLEAR_LINE = '\r\x1b[2K';

/** Throws USAGE. */
function readGoal(args: AdvanceArguments): Goal {
  const { seconds, by } = args;
  if (by !== undefined && args.blocks === undefined)
    throw usageError('--by needs --blocks', 'for example: wattmesh testnet advance --blocks 3 --by n01');

  if (seconds !== undefined) {
    if (Number.isFinite(seconds) && seconds > 0) return { seconds };
    throw usageError(`invalid --seconds ${seconds}`, 'use a number above 0');
  }

  const blocks = checkCount(args.blocks, '--blocks');
  if (blocks !== undefined) return { blocks };

  const settledStep = checkCount(args.toStep, '--to-step', 0);
  return settledStep === undefined ? { steps: checkCount(args.steps, '--steps') ?? 1 } : { settledStep };
}

/** Returns a function that words each progress. Its estimate leaves out the first unit, which may have been begun or not. */
export function createProgressText(unit: string): (progress: Progress, nowMs: number) => string {
  let first: { done: number; atMs: number } | undefined;
  let last = { done: 0, atMs: 0 };

  return ({ done, total }, nowMs) => {
    if (done > last.done) {
      last = { done, atMs: nowMs };
      first ??= last;
    }

    const text = `${done}/${total} ${unit}`;
    if (first === undefined || last.atMs - first.atMs < ESTIMATE_AFTER_MS) return text;

    const leftMs = ((total - done) * (last.atMs - first.atMs)) / (last.done - first.done);
    return `${text}, about ${spanText(leftMs)} left`;
  };
}

/** Shows progress on stderr: in place on a terminal, and otherwise as an occasional line. */
function createProgress(goal: Goal): (progress: Progress) => void {
  const describe = createProgressText(
    'seconds' in goal ? 'seconds' : 'blocks' in goal ? 'blocks' : 'steps settled',
  );
  let shownMs = performance.now();

  return (progress) => {
    const text = `Advancing: ${describe(progress, performance.now())}`;
    if (process.stderr.isTTY) return void process.stderr.write(CLEAR_LINE + text);
    if (performance.now() - shownMs < PROGRESS_LINE_MS) return;

    shownMs = performance.now();
    printNote(text);
  };
}

function describePosition({ height, settledStep }: Advanced): string {
  const settled = settledStep < 0 ? 'no step is settled yet' : `step ${settledStep} is settled`;
  return `${settled}, and the tip is block ${height}`;
}

function describeAdvance(goal: Goal, advanced: Advanced, durationMs: number): string {
  const { from, height, settledStep } = advanced;
  const reached = describePosition(advanced);
  if ('settledStep' in goal && goal.settledStep <= from.settledStep) return `Nothing to do: ${reached}.`;

  const time =
    'seconds' in goal ? countText(goal.seconds, 'second') : countText(settledStep - from.settledStep, 'step');
  const blocks = countText(height - from.height, 'block');
  return `Advanced ${time} and ${blocks} in ${(durationMs / 1000).toFixed(1)} s: ${reached}.`;
}

function describeSkew({ skewedNode: name }: Advanced): string[] {
  if (name === undefined) return [];
  return [
    `Every running full node has a skewed clock, so this is the tip of ${name}; to reset its clock: wattmesh testnet skew ${name} 0`,
  ];
}

/** Throws USAGE, NODE_NOT_RUNNING, TESTNET_STALLED, ADVANCE_TIMEOUT. */
async function advanceAndPrint(args: AdvanceArguments): Promise<void> {
  const asked = readGoal(args);
  const waitSeconds = checkCount(args.waitSeconds, '--wait-seconds');
  const testnet = findTestnet(args.dir);
  const { dir } = testnet;
  const goal = args.by ? { ...asked, by: args.by.map((name) => requireNode(testnet, name).name) } : asked;
  const asking = { onProgress: createProgress(goal), limitMs: waitSeconds && 1000 * waitSeconds };

  const startMs = performance.now();
  const { timedOut, ...advanced } = await withInterrupt((signal) =>
    requestAdvance(dir, goal, { ...asking, signal }),
  ).finally(() => process.stderr.isTTY && process.stderr.write(CLEAR_LINE));
  const durationMs = Math.round(performance.now() - startMs);

  if (timedOut) {
    throw new WattmeshError({
      code: 'ADVANCE_TIMEOUT',
      message: `the advance stopped at its limit of ${waitSeconds} s: ${describePosition(advanced)}`,
      remedy: 'advance again for the rest',
      details: { ...advanced, durationMs },
    });
  }

  await printWithEffect({ dir }, args.json, { ...advanced, durationMs }, () => [
    describeAdvance(goal, advanced, durationMs),
    ...describeSkew(advanced),
  ]);
}

export async function advance(args: AdvanceArguments): Promise<void> {
  try {
    await advanceAndPrint(args);
  } catch (error) {
    if (!args.jsonErrors || !(error instanceof WattmeshError)) throw error;

    const { code, message, remedy, details } = error;
    printJson({ error: { code, message, remedy, details } });
  }
}
