/** Lists and compares the fields of nested values by path, such as `accounts[3].debitNanoEur`. */
import { toHex } from './hex.ts';

/** Values are text: integers in decimal, bytes in hex. Null: that side has no such field. */
export interface FieldChange {
  path: string;
  before: string | null;
  after: string | null;
}

type Nested = Readonly<Record<string, unknown>>;

function isNested(value: unknown): value is Nested {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
}

function formatLeaf(value: unknown): string | null {
  if (value === undefined || value === null || isNested(value)) return null;
  return value instanceof Uint8Array ? toHex(value) : String(value);
}

function collectChanges(path: string, before: unknown, after: unknown, changes: FieldChange[]): void {
  if (before === after) return;

  const change = { path, before: formatLeaf(before), after: formatLeaf(after) };
  if (change.before !== change.after) changes.push(change);
  if (!isNested(before) && !isNested(after)) return;

  const left = isNested(before) ? before : {};
  const right = isNested(after) ? after : {};
  if (Array.isArray(before) || Array.isArray(after)) {
    const length = Math.max(Number(left.length ?? 0), Number(right.length ?? 0));
    for (let i = 0; i < length; i++) {
      // Most entries of a long list are equal numbers, which need no path.
      if (left[i] !== right[i]) collectChanges(`${path}[${i}]`, left[i], right[i], changes);
    }
    return;
  }

  for (const key of new Set([...Object.keys(left), ...Object.keys(right)])) {
    collectChanges(path === '' ? key : `${path}.${key}`, left[key], right[key], changes);
  }
}

/** The fields that differ, in the order of the values' keys. Lists are compared by position. */
export function listChanges(before: object, after: object): FieldChange[] {
  const changes: FieldChange[] = [];
  collectChanges('', before, after, changes);
  return changes;
}

export function listFields(value: object): { path: string; value: string }[] {
  return listChanges({}, value).map(({ path, after }) => ({ path, value: after! }));
}
