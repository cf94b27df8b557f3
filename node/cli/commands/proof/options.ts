/** Shared by `proof verify` and `audit verify`. */
export const CHECKPOINT_OPTION = {
  type: 'string',
  array: true,
  nargs: 1,
  describe: 'Block hash of a recovery checkpoint that you trust; repeat for several',
} as const;
