/** The panels below the pictures are refreshed slowly, so that an open page costs the node little. */
export const DETAILS_PACE = { fresh: { everyMs: 6000 } } as const;
