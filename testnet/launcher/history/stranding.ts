/** The nodes whose final block the network has left. */

import type { Sighting } from './merge.ts';
import { type Entry, listEntries, type Sources } from './sources.ts';

function describeStranding({ forkHeight, finalHeight }: Entry<'stranded'>): Sighting['content'] {
  if (forkHeight === null) return { type: 'strandedEnded', text: 'no longer stranded' };

  const text = `stranded: most peers extend a branch that forks after block ${forkHeight}, below final block ${finalHeight}`;
  return { type: 'stranded', text, finalHeight };
}

export function listStrandings(sources: Sources): Sighting[] {
  return [...listEntries(sources, 'stranded')].map(([node, entry]) => {
    const content = describeStranding(entry);
    return { stamp: entry, nodes: [node], key: content.text, content };
  });
}
