/** The selected nodes. They are in the address, so that a reload or Back returns to them. */
import { useSearch } from 'wouter/use-browser-location';
import { setQuery } from '../../app/urls.ts';

export interface Selection {
  /** In the order of selection. The page describes the last one. */
  readonly names: readonly string[];
  /** Selects the node, or deselects it. */
  toggle(name: string): void;
  add(names: readonly string[]): void;
  replace(names: readonly string[]): void;
  /** Lets the next choice begin a new selection, so that it does not repeat an action on these nodes. */
  finish(): void;
}

/** Names in the address that are not `known` are left out. */
export function useSelection(known: readonly string[]): Selection {
  const query = new URLSearchParams(useSearch());
  const asked = query.get('nodes')?.split(',') ?? [];
  const names = [...new Set(asked)].filter((name) => known.includes(name));
  const isFinished = query.has('acted');

  const replace = (next: readonly string[]): void => {
    setQuery({ nodes: next.length === 0 ? null : next.join(','), acted: null }, 'replace');
  };
  const add = (added: readonly string[]): void => {
    const kept = isFinished ? [] : names.filter((name) => !added.includes(name));
    replace([...kept, ...added]);
  };

  return {
    names,
    add,
    replace,
    toggle(name) {
      if (names.includes(name) && !isFinished) replace(names.filter((other) => other !== name));
      else add([name]);
    },
    finish() {
      setQuery({ acted: '1' }, 'replace');
    },
  };
}
