/** The subject of the price panels. */

/** Undefined: the community. */
export type Whose = string | undefined;

/** URL of the breakdown of a step's prediction. */
export function explanationHref(step: number, member: Whose): string {
  return `/prices?explain=${step}${member === undefined ? '' : `&member=${encodeURIComponent(member)}`}`;
}
