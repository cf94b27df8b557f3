/** The ways to name a block or shorten an id. Free of schema imports, for the dashboard and the command line. */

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

export const ID_DIGITS = 64;
export const MIN_PREFIX_DIGITS = 4;

/** The lower-case digits of an id or its start, as printed or pasted; null for any other text. */
export function parseIdPrefix(text: string): string | null {
  const digits = /^(?:0x)?([\da-f]+)(?:…|\.{3})?$/.exec(text.trim().toLowerCase())?.[1] ?? '';
  return digits.length >= MIN_PREFIX_DIGITS && digits.length <= ID_DIGITS ? digits : null;
}
