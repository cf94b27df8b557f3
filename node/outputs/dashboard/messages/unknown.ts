/** Text about answers that a page lacks. */
export const unknown = {
  lacking: (what: string) => `Not known, and so not shown: ${what}.`,
  warnings: "this node's warnings",
} as const;
