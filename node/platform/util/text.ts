/** Numbers in English messages and tables. */

/** `12.5 %` for 0.125, and a dash for null. */
export const shareText = (share: number | null): string =>
  share === null ? '-' : `${(100 * share).toFixed(1)} %`;

/** `12.5 %` for 1250 basis points, and a dash for null. */
export const bpsText = (bps: number | null, decimals = 1): string =>
  bps === null ? '-' : `${(bps / 100).toFixed(decimals)} %`;

/** `1 step`, `2 steps`. */
export const countText = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
