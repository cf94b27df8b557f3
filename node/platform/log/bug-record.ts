/** The bugs that a node has caught. Their file outlives restarts, and does not depend on the log's level or rotation. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { writeFileAtomic } from '../files/atomic-write.ts';
import type { Logger } from './logger.ts';
import { mapLocations } from './source-maps.ts';

export interface Bug {
  /** The message of its log line. */
  context: string;
  /** Such as `TypeError: x is not a function`. */
  error: string;
  /** The source file and line; null if the error has no stack. */
  location: string | null;
}

/** A bug as its file holds it. */
export interface BugEntry extends Bug {
  /** When it last stopped the node, UTC ms. Absent if it never has, and in entries of releases up to 0.7.0. */
  stoppedAtMs?: number | undefined;
  /** The node's tip at that stop; absent if its chain was not open yet. */
  tipHeight?: number | undefined;
  /** The node has since moved beyond that tip. */
  isPassed?: boolean | undefined;
}

export interface BugRecord {
  /** Occurrences since the process started. */
  count(): number;
  /** The first bug of each location, or its latest stop, including those of earlier starts. */
  list(): Bug[];
  /** Call it when the chain is opened, and on every new tip. */
  noteTip(height: number): void;
  /** The last height given to `noteTip`. */
  tipHeight(): number | undefined;
  /** Writes what a full disk has held back. */
  flush(): void;
}

export const BUGS_FILE = 'bugs.json';
const MAX_BUGS = 32;
const MAX_TEXT_LENGTH = 300;
const LAST_DATE_MS = 8.64e15;

/** The file exists only after a bug, so one that cannot be read counts as a bug too. */
export function readBugEntries(dataDir: string): BugEntry[] {
  const path = join(dataDir, BUGS_FILE);
  if (!existsSync(path)) return [];

  const text = z.string().max(MAX_TEXT_LENGTH);
  const bug = z.object({
    context: text,
    error: text,
    location: text.nullable(),
    stoppedAtMs: z.int().min(0).max(LAST_DATE_MS).optional(),
    tipHeight: z.int().optional(),
    isPassed: z.boolean().optional(),
  });
  try {
    return z.array(bug).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return [{ context: `${BUGS_FILE} cannot be read`, error: 'an earlier bug', location: null }];
  }
}

const omitStop = ({ context, error, location }: BugEntry): Bug => ({ context, error, location });

export const readBugs = (dataDir: string): Bug[] => readBugEntries(dataDir).map(omitStop);

/** Finds the first frame of a stack in our own source, other than `assert` itself; failing that, the first frame. */
export function findLocation(stack: string): string | null {
  const frames = [...stack.matchAll(/^\s+at (?:async )?(?:.*?\()?(.+:\d+):\d+\)?$/gm)].map(
    ([, frame]) => frame!,
  );
  const own = frames.find((frame) => !/^node:|node_modules|util[/\\]errors\.ts/.test(frame));
  return own ?? frames[0] ?? null;
}

function summariseBug(context: string, thrown: unknown): Bug {
  // A wrapper's stack shows only where its cause was caught.
  const error = thrown instanceof Error && thrown.cause instanceof Error ? thrown.cause : thrown;
  const location = error instanceof Error ? findLocation(mapLocations(error.stack ?? '')) : null;
  const shorten = (text: string): string => text.replace(/\s+/g, ' ').slice(0, MAX_TEXT_LENGTH);

  return {
    context: shorten(context),
    error: shorten(String(error)),
    location: location && shorten(location),
  };
}

/** One bug may have many messages, such as one for each height. */
export const identifyBug = ({ location, error }: Bug): string => location ?? error;

type OnBug = (context: string, error: unknown, isFatal: boolean) => void;

/**
 * Calls `onBug` for each line that has the field `bug`, and logs it as an error at least. A fatal line also gets the
 * tip's height. pino's hooks would miss disabled levels.
 */
function interceptBugs(log: Logger, onBug: OnBug, tipHeight: BugRecord['tipHeight']): void {
  const { warn, error, fatal } = log;

  const intercept =
    (write: Logger['warn'], writeBug = write, isFatal = false): Logger['warn'] =>
    (...line: unknown[]) => {
      const { bug, err } = (line[0] ?? {}) as { bug?: boolean; err?: unknown };
      if (isFatal && err !== undefined) line[0] = { ...(line[0] as object), tipHeight: tipHeight() };

      Reflect.apply(bug ? writeBug : write, log, line);
      if (bug) onBug(String(line[1]), err, isFatal);
    };
  Object.assign(log, {
    warn: intercept(warn, error),
    error: intercept(error),
    fatal: intercept(fatal, fatal, true),
  });
}

/** Returns the list with this stop in the place of its bug. A full list gives up its last entry. */
function addStop(bugs: readonly BugEntry[], stop: BugEntry): BugEntry[] {
  const index = bugs.findIndex((bug) => identifyBug(bug) === identifyBug(stop));
  return index >= 0 ? bugs.with(index, stop) : [...bugs.slice(0, MAX_BUGS - 1), stop];
}

const isStanding = ({ stoppedAtMs, isPassed }: BugEntry): boolean => stoppedAtMs !== undefined && !isPassed;

/** Records the bugs that are logged at `warn` or above. A failed write is logged, and does not stop the node. */
export function recordBugs(log: Logger, dataDir: string): BugRecord {
  let count = 0;
  let tipHeight: number | undefined;
  /** The whole list, while it differs from the file. */
  let unsaved: BugEntry[] | null = null;
  const list = (): BugEntry[] => unsaved ?? readBugEntries(dataDir);
  /** Spares a healthy node a look at the file for each block. */
  let hasStandingStop = list().some(isStanding);

  const flush = (): void => {
    if (unsaved === null) return;

    try {
      writeFileAtomic(join(dataDir, BUGS_FILE), `${JSON.stringify(unsaved, null, 2)}\n`);
      unsaved = null;
    } catch (err) {
      log.warn({ err }, 'cannot save the list of bugs: trying again when the node stops');
    }
  };

  const save = (bugs: BugEntry[]): void => {
    unsaved = bugs;
    flush();
  };

  const onBug: OnBug = (context, error, isFatal) => {
    count++;
    const bug = summariseBug(context, error);
    const known = list();

    if (isFatal) {
      // A tip that arrives while this process stops does not show that the node gets past the bug.
      hasStandingStop = false;
      save(addStop(known, { ...bug, stoppedAtMs: Date.now(), tipHeight }));
    } else if (known.length < MAX_BUGS && !known.map(identifyBug).includes(identifyBug(bug)))
      save([...known, bug]);
  };

  const noteTip = (height: number): void => {
    tipHeight = height;
    if (!hasStandingStop) return;

    const known = list();
    const isPassedNow = (bug: BugEntry): boolean => isStanding(bug) && height > (bug.tipHeight ?? -1);
    if (known.some(isPassedNow))
      save(known.map((bug) => (isPassedNow(bug) ? { ...bug, isPassed: true } : bug)));
    hasStandingStop = list().some(isStanding);
  };

  // pino replaces a logger's methods whenever its level is set.
  const intercept = (): void => interceptBugs(log, onBug, () => tipHeight);
  intercept();
  log.on('level-change', intercept);

  return { count: () => count, list: () => list().map(omitStop), noteTip, tipHeight: () => tipHeight, flush };
}
