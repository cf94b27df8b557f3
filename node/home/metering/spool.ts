/** A meter's on-disk offline queue, which preserves undelivered readings if the process is killed. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { appendFileAtomic, writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { createFolder } from '../../platform/files/folder-watch.ts';
import { isLackOfSpace } from '../../platform/files/no-space.ts';

/** A reading ready to be sent. */
export interface Entry {
  readonly sequence: number;
  readonly payload: string;
}

/**
 * Survives a process crash at any point, but not a machine crash. It is not synced because registers are cumulative, so
 * only the load curve between two readings would be lost.
 */
export interface Spool {
  /** Entries left by the previous process, ascending; empty at the first start. */
  readonly left: readonly Entry[];
  /** The highest sequence ever appended; null: none. */
  readonly lastSequence: number | null;
  append(entry: Entry): void;
  /** Call when the entry was delivered or dropped. */
  remove(sequence: number): void;
  close(): void;
}

/** Lines after which the file is compacted to its remaining entries. */
const COMPACT_AFTER = 20_000;

interface Content {
  left: Map<number, Entry>;
  last: number | null;
  lines: number;
}

/** Lines: `+ sequence payload`, `- sequence`, `= sequence` (the highest so far). Ignores an unterminated last line. */
function readContent(file: string): Content {
  const left = new Map<number, Entry>();
  let last: number | null = null;
  let text = '';
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }

  const lines = text.split('\n').slice(0, -1);
  for (const line of lines) {
    const match = /^([+=-]) (\d{1,16})(?: (.*))?$/.exec(line);
    if (match === null) continue;

    const sequence = Number(match[2]);
    if (match[1] === '-') left.delete(sequence);
    else {
      last = Math.max(last ?? 0, sequence);
      if (match[1] === '+') left.set(sequence, { sequence, payload: match[3] ?? '' });
    }
  }

  return { left, last, lines: lines.length };
}

function writeContent(file: string, { left, last }: Content): void {
  const lines = [...left.values()].map(({ sequence, payload }) => `+ ${sequence} ${payload}\n`);
  if (last !== null) lines.unshift(`= ${last}\n`);
  writeFileAtomic(file, lines.join(''));
}

/** Opens or creates the file; one process at a time. While the disk is full, changes stay in memory. */
export function openSpool(file: string, onFull: (error: Error) => void): Spool {
  createFolder(dirname(file));
  const content = readContent(file);
  // Rewriting also removes a truncated last line.
  writeContent(file, content);
  let lines = content.left.size + 1;
  let fd = openSync(file, 'a');
  const left = [...content.left.values()].sort((a, b) => a.sequence - b.sequence);

  let isStale = false;

  function append(line: string): void {
    appendFileAtomic(fd, line);
    lines += 1;
    if (!isStale && lines < COMPACT_AFTER + 2 * content.left.size) return;

    closeSync(fd);
    try {
      writeContent(file, content);
    } finally {
      fd = openSync(file, 'a');
    }
    lines = content.left.size + 1;
  }

  function write(line: string): void {
    try {
      append(line);
      isStale = false;
    } catch (error) {
      if (!isLackOfSpace(error)) throw error;
      if (!isStale) onFull(error as Error);
      isStale = true;
    }
  }

  return {
    left,
    lastSequence: content.last,
    append(entry) {
      content.left.set(entry.sequence, entry);
      content.last = Math.max(content.last ?? 0, entry.sequence);
      write(`+ ${entry.sequence} ${entry.payload}\n`);
    },
    remove(sequence) {
      if (content.left.delete(sequence)) write(`- ${sequence}\n`);
    },
    close() {
      if (isStale) write(`= ${content.last}\n`);
      closeSync(fd);
    },
  };
}
