/** Persists the reasons for dropped transactions across restarts, because their senders may query them later. */
import { existsSync, readFileSync } from 'node:fs';
import type { Violation } from '../../../chain/market/violation.ts';
import { appendFileAtomic, writeFileAtomic } from '../../../platform/files/atomic-write.ts';
import { parseJsonLines } from '../../../platform/files/json-lines.ts';
import type { Logger } from '../../../platform/log/logger.ts';

/** Number of newest entries kept. The file grows to twice this before it is trimmed. */
const MAX_KEPT = 4096;

interface Dropped extends Violation {
  readonly id: string;
}

export interface DroppedFile {
  /** Entries from previous runs, oldest first. */
  readonly before: readonly Dropped[];
  add(idHex: string, violation: Violation): void;
}

/** Releases up to 0.6.0 stored only these words of an orphaned transaction. */
function inferReadmissionCode(message: string): Violation['readmissionCode'] {
  if (!message.startsWith('its block was orphaned')) return undefined;
  return /window.* closed/.test(message) ? 'TX_WINDOW_CLOSED' : 'TX_EXPIRED';
}

function acceptDropped(value: unknown): Dropped | undefined {
  const { id, code, message, readmissionCode: stored } = (value ?? {}) as Partial<Dropped>;
  const isWhole = [id, code, message].every((text) => typeof text === 'string');
  if (!isWhole) return undefined;

  const readmissionCode = typeof stored === 'string' ? stored : inferReadmissionCode(message!);
  return { id: id!, code: code!, message: message!, ...(readmissionCode && { readmissionCode }) };
}

/** Opens the JSON Lines file. If a write fails, the node continues and the entry is lost on restart. */
export function openDroppedFile(path: string, log: Pick<Logger, 'warn'>): DroppedFile {
  const write = (act: () => void): void => {
    try {
      act();
    } catch (error) {
      log.warn({ err: error }, 'cannot persist dropped transactions: their reasons will be lost on restart');
    }
  };
  const lineOf = (dropped: Dropped): string => `${JSON.stringify(dropped)}\n`;

  const trim = (): readonly Dropped[] => {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    const kept = parseJsonLines(text.split('\n'), acceptDropped).entries.slice(-MAX_KEPT);

    const trimmed = kept.map(lineOf).join('');
    if (trimmed !== text) write(() => writeFileAtomic(path, trimmed));
    return kept;
  };

  const before = trim();
  let lines = before.length;
  return {
    before,
    add(id, violation) {
      write(() => appendFileAtomic(path, lineOf({ id, ...violation })));
      if (++lines >= 2 * MAX_KEPT) lines = trim().length;
    },
  };
}
