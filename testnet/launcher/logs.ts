/** The logs of a testnet's nodes, merged by time. */

import { setTimeout as delay } from 'node:timers/promises';
import { METERS, processFolder } from '../../node/inputs/community/folder.ts';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { outputPath } from './launcher.ts';
import {
  createLineReader,
  type LineReader,
  type LogFilter,
  type LogLine,
  matchesFilter,
  parseLogLine,
} from './log-lines.ts';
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

/** Maps peer ids to node names. An added node has keys of its own, so it is known only while it runs. */
function namePeers({ dir, manifest }: Testnet): Map<unknown, string> {
  const names = new Map<unknown, string>();
  for (const node of manifest.nodes) {
    const known =
      readRunningFile(processFolder(dir, node.name)) ??
      (node.member === null ? null : identityFromSeed(keySeedsOf(manifest, node).peer));
    if (known !== null) names.set(known.peerId, node.name);
  }
  return names;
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

  const peerNames = namePeers(testnet);
  const collect = (): LogLine[] => {
    const lines = readers.flatMap((source) =>
      source.reader.read().map((text) => {
        const line = parseLogLine(source.name, text);
        const peerName = peerNames.get(line.fields.peer ?? line.fields.peerId);
        if (peerName !== undefined) line.fields = { ...line.fields, peerName };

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

  const existing = collect();
  const skipped = options.tail < 0 ? 0 : Math.max(0, existing.length - Math.floor(options.tail));
  for (const line of existing.slice(skipped)) print(line);

  while (options.follow && !options.signal.aborted) {
    await delay(FOLLOW_POLL_MS, undefined, { signal: options.signal }).catch(() => {});
    for (const line of collect()) print(line);
  }
}
