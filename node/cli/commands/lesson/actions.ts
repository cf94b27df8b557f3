/** Implements `wattmesh lesson list|start|check`; loaded on demand. */

import { setTimeout as delay } from 'node:timers/promises';
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { colorsOf } from '../../../outputs/reports/terminal/colors.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { hasManualClock } from '../../connect.ts';
import { withInterrupt } from '../../interrupt.ts';
import { withNextBlock } from '../../next-block.ts';
import type { NodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';
import { findNode } from '../../target.ts';
import { LESSONS, requireLesson } from './lessons/table.ts';

const POLL_MS = 500;
/** A node that is cut off never sees the blocks, so a check asks a manual clock for no more than these. */
const MAX_BLOCKS = 30;

/** Returns a function that waits a moment, or asks a manual clock for a block. That throws TESTNET_STALLED. */
function createTimePasser(
  client: RpcClient,
  signal: AbortSignal,
  nextBlock: () => Promise<unknown>,
): () => Promise<void> {
  let isManual: boolean | undefined;
  let blocks = 0;

  return async () => {
    isManual ??= await hasManualClock(client);
    if (!isManual) return delay(POLL_MS, undefined, { signal });

    signal.throwIfAborted();
    if (blocks++ < MAX_BLOCKS) return void (await nextBlock());
    throw new WattmeshError({
      code: 'TESTNET_STALLED',
      message: `this node has not seen what the check needs within ${MAX_BLOCKS} blocks`,
      remedy: 'look for a fault: wattmesh testnet status',
    });
  };
}

export function list({ json }: { json: boolean }): void {
  const rows = LESSONS.map(({ name, minutes, question }) => ({ name, minutes, question }));
  printResult(json, rows, () => [
    ...tableLines(
      ['LAB', '>MINUTES', 'QUESTION'],
      rows.map(({ name, minutes, question }) => [name, String(minutes), question]),
    ),
    'To begin, run "wattmesh testnet up", then "wattmesh lesson start NAME". For a quick demo: wattmesh lesson tamper',
  ]);
}

export function start({ name, json }: { name: string; json: boolean }): void {
  const { question, steps } = requireLesson(name);
  printResult(json, { name, question, steps }, () => [
    question,
    '',
    ...steps.map((step, i) => `${i + 1}. ${step}`),
  ]);
}

/** Throws CHECK_FAILED unless all of the lab's checks pass. */
export async function check(
  args: NodeOptions & { name: string; file: string | undefined; answer: string | undefined },
): Promise<void> {
  const lesson = requireLesson(args.name);
  const target = await findNode(args);
  const { client } = target;
  const { file, answer } = args;
  const marks = await withInterrupt((signal) =>
    withNextBlock(target, (nextBlock) =>
      lesson.check({ client, file, answer, passTime: createTimePasser(client, signal, nextBlock) }),
    ),
  );
  const passed = marks.every(({ ok }) => ok);
  const colors = colorsOf(process.stdout);
  printResult(args.json, { lesson: lesson.name, passed, marks }, () => [
    ...marks.map(({ ok, text }) => `${ok ? colors.green('right') : colors.red('open ')}  ${text}`),
    ...(passed ? ['Passed.'] : []),
  ]);
  if (passed) return;
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: `lab ${lesson.name} is not complete`,
    remedy: `show the instructions: wattmesh lesson start ${lesson.name}`,
  });
}
