/** Compares two nodes' traces of one block. */
import { type FieldChange, listChanges, listFields } from '../../../../platform/util/field-paths.ts';
import type { Trace } from '../trace.ts';
import type { Pair } from './nodes.ts';

/** What a node makes of a block. It has no trace if the node refused the header, and executed nothing. */
export interface Verdict {
  violation: Trace['violation'];
  trace: Trace | null;
}

export interface Difference {
  /** `roots` only if no field explains them. */
  part: 'receipts' | 'state' | 'roots';
  path: string;
  /** In the order of the nodes. Null: the field does not exist there. */
  values: Pair<string | null>;
}

/** Messages are not compared, because releases may word them differently. */
export function haveSameViolation([{ violation: first }, { violation: second }]: Pair<Verdict>): boolean {
  return first?.rule === second?.rule && first?.transactionIndex === second?.transactionIndex;
}

function compareFields(part: Difference['part'], first: object, second: object): Difference[] {
  return listChanges(first, second).map(({ path, before, after }) => ({
    part,
    path,
    values: [before, after],
  }));
}

function measureLists({ raw }: Trace): object {
  const lists = Object.entries(raw!.receipts!).filter(([, value]) => Array.isArray(value));
  return Object.fromEntries(lists.map(([name, list]) => [`${name}.length`, (list as unknown[]).length]));
}

const tabulateReceipts = ({ receipts }: Trace): Map<string, string> =>
  new Map(listFields(receipts!).map(({ path, value }) => [path, value]));

/**
 * Compares the raw receipts, which alone have every field, and shows accounts and kinds by name. Different lengths come
 * first, because one missing entry shifts all later ones.
 */
function compareReceipts(first: Trace, second: Trace): Difference[] {
  const fields = compareFields('receipts', first.raw!.receipts!, second.raw!.receipts!);
  if (fields.length === 0) return [];

  const firstNames = tabulateReceipts(first);
  const secondNames = tabulateReceipts(second);
  const named = fields.map((field): Difference => {
    const { path, values } = field;
    const names = [firstNames.get(path) ?? values[0], secondNames.get(path) ?? values[1]] as const;
    return names[0] === names[1] ? field : { ...field, values: names };
  });

  return [...compareFields('receipts', measureLists(first), measureLists(second)), ...named];
}

/** Both nodes began with the same state, so a field that one of them left alone has the other's value before. */
function compareStates(first: readonly FieldChange[], second: readonly FieldChange[]): Difference[] {
  const firstByPath = new Map(first.map((change) => [change.path, change]));
  const secondByPath = new Map(second.map((change) => [change.path, change]));

  return [...new Map([...firstByPath, ...secondByPath]).values()]
    .map(({ path, before }): Difference => {
      const readAfter = (changes: Map<string, FieldChange>) =>
        changes.has(path) ? changes.get(path)!.after : before;
      return { part: 'state', path, values: [readAfter(firstByPath), readAfter(secondByPath)] };
    })
    .filter(({ values }) => values[0] !== values[1]);
}

function readComputedRoots({ roots }: Trace): object {
  return Object.fromEntries(Object.entries(roots).map(([name, { computed }]) => [name, computed]));
}

/** Empty unless both nodes executed the block to its end. */
export function listDifferences([{ trace: first }, { trace: second }]: Pair<Verdict>): Difference[] {
  if (!first?.changes || !second?.changes) return [];

  const fields = [...compareReceipts(first, second), ...compareStates(first.changes, second.changes)];
  return fields.length > 0
    ? fields
    : compareFields('roots', readComputedRoots(first), readComputedRoots(second));
}
