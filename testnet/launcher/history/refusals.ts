/** The blocks that broke a rule of a node's build. */

import type { Sighting } from './merge.ts';
import { shortenHash } from './names.ts';
import { listEntries, type Sources } from './sources.ts';

/** Tells each node's first refusal of a block, and the first start that ignored it; with `wanted`, only of that block. */
export function listRefusals(sources: Sources, wanted?: string): Sighting[] {
  const told = new Set<string>();

  return [...listEntries(sources, 'invalid')].flatMap(([node, entry]) => {
    const { rule, source } = entry;
    const { height, hash, miner } = entry.block;
    const key = `refusal ${source} ${hash}`;
    if ((wanted !== undefined && hash !== wanted) || told.has(`${node} ${key}`)) return [];
    told.add(`${node} ${key}`);

    const block = { height, hash, miner: sources.nameMiner(miner) };
    const what = `block ${height} (${shortenHash(hash)}), mined by ${block.miner}`;
    const text =
      source === 'peer'
        ? `refused ${what}: it breaks the rule ${rule}`
        : `ignored the stored branch from ${what}: it breaks the rule ${rule}`;
    return { stamp: entry, nodes: [node], key, content: { type: 'refusal', text, block, rule } };
  });
}
