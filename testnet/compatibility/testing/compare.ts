/** Compares what a release answered and named with what the current code does. Prose may be reworded. */

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Recorded in place of a sentence; matches any string. */
const PROSE = '<prose>';
/** Prose that can be a single word. */
const PROSE_FIELDS = new Set(['usedFor']);

/** Replaces every string that contains a space. Names, codes, hashes and amounts contain none. */
export function withoutProse<T>(value: T): T {
  return JSON.parse(JSON.stringify(value), (key, item) =>
    typeof item === 'string' && (item.includes(' ') || PROSE_FIELDS.has(key)) ? PROSE : item,
  );
}

/** Every place where `current` lacks or changes a value of `released`. Objects may gain fields; lists may not grow. */
export function changedValues(released: unknown, current: unknown, path = ''): string[] {
  if (Array.isArray(released) && Array.isArray(current)) {
    if (released.length !== current.length)
      return [`${path}: ${released.length} items, now ${current.length}`];
    return released.flatMap((item, i) => changedValues(item, current[i], `${path}[${i}]`));
  }
  if (isObject(released) && isObject(current)) {
    return Object.keys(released).flatMap((key) =>
      changedValues(released[key], current[key], `${path}.${key}`),
    );
  }
  if (released === current || (released === PROSE && typeof current === 'string')) return [];
  return [`${path}: ${JSON.stringify(released)}, now ${JSON.stringify(current)}`];
}

/** Names by their owner, such as flags by command. */
export type Names = Record<string, string[]>;

/** The names of `released` that no name in `current` provides. */
export function missingNames(
  released: Names,
  current: Names,
  provides = (now: string, before: string) => now === before,
): string[] {
  return Object.entries(released).flatMap(([owner, names]) => {
    const present = current[owner];
    if (present === undefined) return [owner];
    return names
      .filter((name) => !present.some((now) => provides(now, name)))
      .map((name) => `${owner}: ${name}`);
  });
}

/**
 * Whether a current entry provides a released one. An input that took a fixed set of words (`name=word`) may take any
 * string; a result must keep its words.
 */
export function coversEntry(now: string, before: string): boolean {
  return now === before || (!before.startsWith('result') && now === before.replace(/=.*/, ':string'));
}

/** Inputs that a released command, method or settings object did not require, and now does. */
export function newlyRequired(released: Names, current: Names): string[] {
  const known = Object.entries(current).filter(([owner]) => owner in released);
  return missingNames(Object.fromEntries(known), released);
}
