/** Numbers in English messages and tables, and users' text in markup. */

/** `12.5 %` for 0.125, and a dash for null. */
export const shareText = (share: number | null): string =>
  share === null ? '-' : `${(100 * share).toFixed(1)} %`;

/** `12.5 %` for 1250 basis points, and a dash for null. */
export const bpsText = (bps: number | null, decimals = 1): string =>
  bps === null ? '-' : `${(bps / 100).toFixed(decimals)} %`;

/** `1 step`, `2 steps`. */
export const countText = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** For the text and the attributes of HTML, SVG and XML. */
export const escapeMarkup = (text: string): string => text.replace(/[&<>"']/g, (mark) => ENTITIES[mark]!);
