/** Files with one JSON line per step, from which a home's agent relearns after a restart. */
import { appendFileSync, existsSync } from 'node:fs';
import * as z from 'zod';
import type { MeteredStep } from '../../../home/agent/interface.ts';
import type { MeteringLog } from '../../../home/metering/open-readings.ts';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import { removeTemporaryFiles, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { requireFolder } from '../../../platform/files/folder-watch.ts';
import { parseJsonLines } from '../../../platform/files/json-lines.ts';
import { MAX_BYTES, readTextFile } from '../../../platform/files/read-file.ts';

export interface StepLog<Entry> {
  /** The entries of earlier steps, oldest first. Later ones were written under a clock that was ahead. */
  read(untilStep: number): Entry[];
  /** `keptSteps` limits the file by count, so that a wrong clock cannot erase it. */
  append(entry: Entry, keptSteps: number): void;
}

/** Each member's import less export in a settled step, by account; null: not metered. */
const CommunityStep = z.object({ step: z.int(), netImportsWh: z.array(z.int().nullable()) });
export type CommunityStep = z.infer<typeof CommunityStep>;

const wh = z.int().min(0);
const HomeStep = z.object({
  step: z.int(),
  loadWh: wh,
  pvWh: wh,
  storedWh: wh.nullable(),
  sent: z.object({ floorWh: z.number(), capWh: z.number(), gridWh: z.int() }).optional(),
  flexible: z.array(z.object({ chargedWh: wh, owedWh: wh })).exactOptional(),
  temperatureCentiC: z.int().optional(),
  wholesaleMicroEurPerKwh: z.int().optional(),
});

/** A metered step, with the chain's temperature and reference price if the agent knew them. */
export interface HomeStep extends MeteredStep {
  readonly temperatureCentiC?: number | undefined;
  readonly wholesaleMicroEurPerKwh?: number | undefined;
}

/** Why a main meter is not followed. */
const MainMeterFault = z.object({
  cause: z.enum(['sign', 'ratio', 'delay', 'frozen', 'coarse', 'members']),
  /** What was observed, as a clause of the warning. */
  evidence: z.string(),
  /** The latest time at which it was observed. */
  atMs: z.number(),
});
export type MainMeterFault = z.infer<typeof MainMeterFault>;

/** The main meter's register at the start of a step, and the state of its check during that step. */
const MainMeterStep = z.object({
  step: z.int(),
  meterId: z.string(),
  start: z.object({ netWh: z.number(), slackWh: z.number() }).nullable(),
  /** The latest settled step that disagreed. */
  mismatch: z
    .object({ step: z.int(), mainWh: z.number(), membersWh: z.number(), toleranceWh: z.number() })
    .nullable(),
  fault: MainMeterFault.nullable(),
  /** The causes of recent faults, one entry each. */
  pastCauses: z.array(MainMeterFault.shape.cause),
  resumedMs: z.number(),
});
export type MainMeterStep = z.infer<typeof MainMeterStep>;

export interface StepLogs {
  readonly home: StepLog<HomeStep>;
  readonly community: StepLog<CommunityStep>;
  readonly mainMeter: StepLog<MainMeterStep>;
}

/** Appends between two rewrites of a file. */
const REWRITE_AFTER = 96;

/** A line replaces those before it that have the same step or a later one: the clock was set back in between. */
function readEntries<Entry extends { step: number }>(path: string, schema: z.ZodType<Entry>): Entry[] {
  const lines = existsSync(path) ? readTextFile(path, MAX_BYTES.records).split('\n') : [];
  const entries: Entry[] = [];
  for (const entry of parseJsonLines(lines, (value) => schema.safeParse(value).data).entries) {
    while (entries.length > 0 && entries.at(-1)!.step >= entry.step) entries.pop();
    entries.push(entry);
  }

  return entries;
}

export const readHomeSteps = (path: string): HomeStep[] => readEntries(path, HomeStep);

/** File errors are logged: a lost history must not stop metering or the battery. */
function openStepLog<Entry extends { step: number }>(
  path: string,
  schema: z.ZodType<Entry>,
  log: MeteringLog,
): StepLog<Entry> {
  const formatLine = (entry: Entry): string => `${JSON.stringify(entry)}\n`;
  let appended = 0;

  return {
    read(untilStep) {
      try {
        return readEntries(path, schema).filter(({ step }) => step < untilStep);
      } catch (err) {
        log.warn({ path, err }, 'cannot read the history: forecasts start afresh');
        return [];
      }
    },
    append(entry, keptSteps) {
      try {
        if (appended++ % REWRITE_AFTER === 0) {
          const kept = readEntries(path, schema).slice(-keptSteps);
          removeTemporaryFiles(path);
          writeFileAtomic(path, kept.map(formatLine).join(''), { mode: 0o600 });
        }
        requireFolder(path);
        appendFileSync(path, formatLine(entry), { mode: 0o600 });
      } catch (err) {
        // A full disk can leave half a line, which the next one must not continue.
        appended = 0;
        log.warn({ path, err }, 'cannot record the step: a restart will lose it from the forecasts');
      }
    },
  };
}

export function openStepLogs(folder: DataFolder, log: MeteringLog): StepLogs {
  return {
    home: openStepLog<HomeStep>(folder.homeSteps, HomeStep, log),
    community: openStepLog(folder.communitySteps, CommunityStep, log),
    mainMeter: openStepLog(folder.mainMeterSteps, MainMeterStep, log),
  };
}
