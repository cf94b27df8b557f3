/** The subject of the price panels. */

/** Undefined: the community. */
export type Whose = string | undefined;
