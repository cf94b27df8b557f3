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

export interface BugRecord {
  /** Occurrences since the process started. */
  count(): number;
  /** The first bug of each location, including those of earlier starts. */
  list(): Bug[];
  /** Writes what a full disk has held back. */
  flush(): void;
}

const BUGS_FILE = 'bugs.json';
const MAX_BUGS = 32;
const MAX_TEXT_LENGTH = 300;

/** The file exists only after a bug, so one that cannot be read counts as a bug too. */
export function readBugs(dataDir: string): Bug[] {
  const path = join(dataDir, BUGS_FILE);
  if (!existsSync(path)) return [];

  const text = z.string().max(MAX_TEXT_LENGTH);
  const bug = z.object({ context: text, error: text, location: text.nullable() });
  try {
    return z.array(bug).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return [{ context: `${BUGS_FILE} cannot be read`, error: 'an earlier bug', location: null }];
  }
}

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

/** Calls `onBug` for each line that has the field `bug`, and logs it as an error at least. pino's hooks would miss disabled levels. */
function interceptBugs(log: Logger, onBug: (context: string, error: unknown) => void): void {
  const { warn, error, fatal } = log;

  const intercept =
    (write: Logger['warn'], writeBug = write): Logger['warn'] =>
    (...line: unknown[]) => {
      const { bug, err } = (line[0] ?? {}) as { bug?: boolean; err?: unknown };
      Reflect.apply(bug ? writeBug : write, log, line);
      if (bug) onBug(String(line[1]), err);
    };
  Object.assign(log, { warn: intercept(warn, error), error: intercept(error), fatal: intercept(fatal) });
}

/** Records the bugs that are logged at `warn` or above. A failed write is logged, and does not stop the node. */
export function recordBugs(log: Logger, dataDir: string): BugRecord {
  let count = 0;
  let unsaved: Bug[] = [];
  const list = (): Bug[] => [...readBugs(dataDir), ...unsaved];

  const flush = (): void => {
    if (unsaved.length === 0) return;

    try {
      writeFileAtomic(join(dataDir, BUGS_FILE), `${JSON.stringify(list(), null, 2)}\n`);
      unsaved = [];
    } catch (err) {
      log.warn({ err }, 'cannot save the list of bugs: trying again when the node stops');
    }
  };

  interceptBugs(log, (context, error) => {
    count++;

    const bug = summariseBug(context, error);
    const known = list().map(identifyBug);
    if (known.length >= MAX_BUGS || known.includes(identifyBug(bug))) return;

    unsaved.push(bug);
    flush();
  });

  return { count: () => count, list, flush };
}
