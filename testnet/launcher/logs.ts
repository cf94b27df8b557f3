/** Reads the log of one node, or those of a testnet's nodes, merged by time. */

import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { METERS, processFolder } from '../../node/inputs/community/folder.ts';
import { readManifest } from '../../node/inputs/community/manifest-file.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { outputPath } from './launcher.ts';
import {
  createLineReader,
  type LineReader,
  type LogFilter,
  type LogLine,
  matchesFilter,
  parseLogLine,
} from './log-lines.ts';
import { createNamer } from './log-names.ts';
import type { Testnet } from './state.ts';

const FOLLOW_POLL_MS = 250;

export interface LogsOptions {
  /** Nodes to read, or the meters; empty: all. */
  names: readonly string[];
  filter: LogFilter;
  /** Number of existing lines to show; negative: all. */
  tail: number;
  follow: boolean;
  signal: AbortSignal;
}

/** Returns a function that gives the namer of the present manifest, which changes when a home joins. */
function followNames({ dir, manifest }: Testnet): () => ReturnType<typeof createNamer> {
  let known = manifest;
  let namer = createNamer({ dir, manifest });

  return () => {
    const current = readManifest(dir) ?? known;
    if (!isDeepStrictEqual(current.nodes, known.nodes)) namer = createNamer({ dir, manifest: current });
    known = current;
    return namer;
  };
}

/** Calls `print` for each line, oldest first; with `follow` until the signal. */
export async function readLogs(
  testnet: Testnet,
  options: LogsOptions,
  print: (line: LogLine) => void,
): Promise<void> {
  const names =
    options.names.length > 0 ? options.names : [...testnet.manifest.nodes.map(({ name }) => name), METERS];
  const readers = names.flatMap((name): { name: string; reader: LineReader; lastMs: number }[] => {
    const root = processFolder(testnet.dir, name);
    return [dataFolder(root).log, outputPath(root)].map((path) => ({
      name,
      reader: createLineReader(path),
      lastMs: 0,
    }));
  });

  const findNamer = followNames(testnet);
  const collect = (): LogLine[] => {
    const addNames = findNamer();
    const lines = readers.flatMap((source) =>
      source.reader.read().map((text) => {
        const line = parseLogLine(source.name, text);
        line.fields = addNames(line.fields);

        // A non-JSON line sorts after the line that preceded it.
        source.lastMs = line.timeMs || source.lastMs;
        return { line, sortMs: source.lastMs };
      }),
    );
    return lines
      .sort((a, b) => a.sortMs - b.sortMs)
      .map(({ line }) => line)
      .filter((line) => matchesFilter(line, options.filter));
  };

  await printLines(collect, options, print);
}

/** `readLogs` for a node outside a testnet. Its lines begin with those from before the latest rotation. */
export async function readNodeLog(
  dataDir: string,
  options: Omit<LogsOptions, 'names'>,
  print: (line: LogLine) => void,
): Promise<void> {
  const { log, previousLog } = dataFolder(dataDir);
  const reader = createLineReader(log);

  // A full log has 200 000 lines, so only as many are parsed as are shown.
  const parseLast = (texts: string[], count: number): LogLine[] => {
    const lines: LogLine[] = [];
    while (texts.length > 0 && lines.length < count) {
      const line = parseLogLine(basename(dataDir), texts.pop()!);
      if (matchesFilter(line, options.filter)) lines.push(line);
    }
    return lines.reverse();
  };

  let isFirst = true;
  const collect = (): LogLine[] => {
    if (!isFirst) return parseLast(reader.read(), Infinity);
    isFirst = false;

    const count = options.tail < 0 ? Infinity : options.tail;
    const lines = parseLast(reader.read(), count);
    const older = lines.length < count ? createLineReader(previousLog).read() : [];
    return [...parseLast(older, count - lines.length), ...lines];
  };

  await printLines(collect, options, print);
}

/** Prints the last of the lines that `collect` gives first, and with `follow` all later ones. */
async function printLines(
  collect: () => LogLine[],
  options: Omit<LogsOptions, 'names'>,
  print: (line: LogLine) => void,
): Promise<void> {
  const existing = collect();
  const skipped = options.tail < 0 ? 0 : Math.max(0, existing.length - Math.floor(options.tail));
  for (const line of existing.slice(skipped)) print(line);

  while (options.follow && !options.signal.aborted) {
    await delay(FOLLOW_POLL_MS, undefined, { signal: options.signal }).catch(() => {});
    for (const line of collect()) print(line);
  }
}
