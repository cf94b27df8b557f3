/** Connections between nodes, as reported by both ends. */

export interface Edge {
  readonly a: string;
  readonly b: string;
  readonly mesh: boolean;
}

/** Deduplicates links reported by both ends. A link is in the mesh if either end says so. */
export function unique(edges: readonly Edge[]): Edge[] {
  const known = new Map<string, Edge>();
  for (const edge of edges) {
    const [a, b] = edge.a < edge.b ? [edge.a, edge.b] : [edge.b, edge.a];
    const key = `${a}|${b}`;
    known.set(key, { a, b, mesh: edge.mesh || known.get(key)?.mesh === true });
  }
  return [...known.values()];
}

/** The shortest ways from `origin` to the `reached` nodes: each node with its number of hops and its predecessor. */
export function traceSpread(edges: readonly Edge[], origin: string, reached: ReadonlySet<string>) {
  const ways = new Map([[origin, { from: origin, hops: 0 }]]);
  for (const [from, { hops }] of ways) {
    for (const { a, b } of edges) {
      const to = a === from ? b : b === from ? a : from;
      if (reached.has(to) && !ways.has(to)) ways.set(to, { from, hops: hops + 1 });
    }
  }
  return ways;
}
