/** The ways to name a block. Free of schema imports, for the dashboard and the command line. */

export const BLOCK_TAGS = ['latest', 'final'] as const;

export type NamedHeight = number | (typeof BLOCK_TAGS)[number];

/** Reads a height, `latest` or `final`; null for any other text. */
export function parseHeight(text: string): NamedHeight | null {
  if (/^\d{1,11}$/.test(text)) return Number(text);
  return BLOCK_TAGS.find((tag) => tag === text.toLowerCase()) ?? null;
}

/** The parameters of `chain_getBlock` for a height, tag or hash. */
export function parseBlockName(text: string): { height: NamedHeight } | { hash: string } {
  const height = parseHeight(text);
  return height === null ? { hash: text } : { height };
}
