/** Repairs the copy of Lunr in TypeDoc's script. */
import { readFileSync, writeFileSync } from 'node:fs';

/** Where Lunr appends an edge's label and its target's number to the key of a node in its tree of words. */
const APPENDED_EDGE = /(this\.final\?"1":"0".{0,160}?\+\w+\.id)\}/;

/**
 * Ends each edge of a key with a comma. Without one, a digit's edge and a number run together, different nodes are merged,
 * and a search throws on a word that was never indexed. Throws if an upgrade has changed that code.
 */
export function repairSearch(path: string): void {
  const script = readFileSync(path, 'utf8');
  if (!APPENDED_EDGE.test(script))
    throw new Error(
      `Lunr has changed in ${path}; check whether scripts/site/repair-search.ts is still needed`,
    );

  writeFileSync(path, script.replace(APPENDED_EDGE, '$1+","}'));
}
