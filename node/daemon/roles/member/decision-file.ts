/** A home's record of decisions on disk: JSON lines, in the order of the steps. */

import { existsSync, readSync, statSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import * as z from 'zod';
import { appendFileAtomic } from '../../../platform/files/atomic-write.ts';
import { requireFolder } from '../../../platform/files/folder-watch.ts';
import { parseJsonLines } from '../../../platform/files/json-lines.ts';
import { openFile } from '../../../platform/files/open-file.ts';
import { MIB } from '../../../platform/files/read-file.ts';
import { uint32 } from '../../rpc/schema/common.ts';
import { controllerTally, negotiationDecision, stepDecision } from '../../rpc/schema/decisions.ts';
import type { DecisionSink, StepRecord } from './decision-record.ts';

const CHUNK_BYTES = 32 * 1024;
/** Longer than any line, so that a restart finds the last step without reading the whole file. */
const TAIL_BYTES = MIB;

let schema: z.ZodType<StepRecord> | undefined;

function acceptRecord(value: unknown): StepRecord | undefined {
  schema ??= z.object({
    step: uint32(),
    isWhole: z.boolean(),
    plan: stepDecision().nullable(),
    negotiations: z.array(negotiationDecision()),
    hasOwnTariff: z.boolean(),
    controller: controllerTally().optional(),
  });

  return schema.safeParse(value).data;
}

/** Keeps no file open between calls, because the records of hundreds of homes are read side by side. */
function readChunk(path: string, offset: number): Buffer {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  using file = openFile(path, 'r');
  return chunk.subarray(0, readSync(file.fd, chunk, 0, chunk.length, offset));
}

/** Yields the records of the complete, undamaged lines from a byte offset on. */
function* readRecords(path: string, fromOffset: number): Generator<StepRecord> {
  const decoder = new StringDecoder();
  let begun = '';

  for (let offset = fromOffset; ;) {
    const chunk = readChunk(path, offset);
    if (chunk.length === 0) return;
    offset += chunk.length;

    const lines = decoder.write(chunk).split('\n');
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    yield* parseJsonLines(lines, acceptRecord).entries;
  }
}

/** Joins the parts of a step from before and after a restart. */
function joinRecords(earlier: StepRecord, later: StepRecord): StepRecord {
  // The home traded on the earlier plan. After a handover, the later one is the same plan with its outcome.
  const isContinued = later.plan?.atMs !== undefined && later.plan.atMs === earlier.plan?.atMs;

  return {
    ...later,
    isWhole: earlier.isWhole || later.isWhole,
    plan: isContinued ? later.plan : (earlier.plan ?? later.plan),
    negotiations: [...earlier.negotiations, ...later.negotiations],
    hasOwnTariff: earlier.hasOwnTariff || later.hasOwnTariff,
  };
}

/** Yields one record for each step that the file has, in ascending order. The step of a damaged line is absent. */
export function* readDecisionFile(path: string, fromOffset = 0): Generator<StepRecord, undefined> {
  if (!existsSync(path)) return;

  // After a handover, a later line may continue any of the steps that are not whole yet.
  const held: StepRecord[] = [];
  for (const record of readRecords(path, fromOffset)) {
    const index = held.findIndex(({ step }) => step === record.step);
    if (index >= 0) held[index] = joinRecords(held[index]!, record);
    else if (record.step > (held.at(-1)?.step ?? -1)) held.push(record);

    while (record.isWhole && held[0]!.step < record.step) yield held.shift()!;
  }

  yield* held;
}

const findNextStep = ({ step, isWhole }: StepRecord): number => (isWhole ? step + 1 : step);

interface FileOptions {
  /** Nothing is written beyond this size; default: no limit. */
  maxBytes?: number;
  /** Called with the cause when a step is not written. Readers then report that step as missing. */
  onLost(cause: unknown, step: number): void;
}

/** Continues the file, or creates it with mode 0600 at the first record. */
export function openDecisionFile(path: string, { maxBytes, onLost }: FileOptions): DecisionSink {
  let bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const last = [...readDecisionFile(path, Math.max(0, bytes - TAIL_BYTES))].at(-1);
  let nextStep = last === undefined ? null : findNextStep(last);

  // A partial line left by a power cut would corrupt the next one.
  let separator = bytes > 0 && readChunk(path, bytes - 1).toString() !== '\n' ? '\n' : '';

  const write = (text: string): void => {
    if (maxBytes !== undefined && bytes >= maxBytes) throw new Error(`${path} has reached its size limit`);

    requireFolder(path);
    using file = openFile(path, 'a', 0o600);
    appendFileAtomic(file.fd, text);
    bytes += Buffer.byteLength(text);
  };

  return {
    nextStep: () => nextStep,
    append(record) {
      nextStep = findNextStep(record);
      try {
        write(`${separator}${JSON.stringify(record)}\n`);
        separator = '';
      } catch (error) {
        onLost(error, record.step);
      }
    },
  };
}
