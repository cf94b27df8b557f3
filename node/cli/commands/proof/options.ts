import { repeatableString } from '../../options.ts';

/** Shared by `proof verify` and `audit verify`. */
export const CHECKPOINT_OPTION = repeatableString(
  'Block hash of a recovery checkpoint that you trust; repeat for several',
);
