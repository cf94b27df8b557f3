/** Author spacing: one miner's share of blocks is bounded whatever its hash power (a genesis parameter). */
import type { HeaderNode } from './header-chain.ts';

/** Spacings without a block required for the waiver of `computeAdmittedSpacing`: e^-6 = 0.25 % of gaps are this long. */
const SILENT_SPACINGS = 6;

/** Heights that an author must leave between its blocks, given the number of miners. */
export function spacingOf(miners: number): number {
  return Math.max(1, Math.floor(miners / 3));
}

/** Heights between two blocks of an author, and the timestamp gap in ms that waives them. */
export interface AuthorSpacing {
  readonly spacing: number;
  readonly waiverMs: number;
}

/**
 * Author spacing based on the admitted miners rather than the recently active ones, so mining alone for a while gains
 * nothing. The waiver is the future-timestamp tolerance (`latestTimestampMs`) plus six spacings without a block.
 */
export function computeAdmittedSpacing(minerCount: number, spacingMs: number): AuthorSpacing {
  const futureMs = Math.max(2 * spacingMs, 10_000);
  return { spacing: spacingOf(minerCount), waiverMs: SILENT_SPACINGS * spacingMs + futureMs };
}

/** Whether `author` may follow `parent` with a block of this timestamp. */
export function mayAuthor(
  parent: HeaderNode,
  block: { author: number; timestampMs: number },
  { spacing, waiverMs }: AuthorSpacing,
): boolean {
  // The waiver keeps the chain growing when too few miners are left to take turns.
  if (block.timestampMs - parent.timestampMs >= waiverMs) return true;

  let node: HeaderNode | null = parent;
  for (let i = 1; i < spacing && node !== null && node.height > 0; i++, node = node.parent) {
    if (node.author === block.author) return false;
  }
  return true;
}

/** Earliest timestamp at which `author` may follow `parent`: the parent's own, or the end of the waiver. */
export function earliestAuthorMs(
  parent: HeaderNode,
  author: number,
  given: { minerCount: number; spacingMs: number },
): number {
  const spacing = computeAdmittedSpacing(given.minerCount, given.spacingMs);
  const { timestampMs } = parent;
  const mayAtOnce = mayAuthor(parent, { author, timestampMs }, spacing);
  return mayAtOnce ? timestampMs : timestampMs + spacing.waiverMs;
}
