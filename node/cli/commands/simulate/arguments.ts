/** What both kinds of `simulate run` receive. */
import type { Language } from '../../../inputs/community/file/billing-schema.ts';
import type { RunOptions } from '../../../inputs/community/run-option-lists.ts';
import type { Notices } from '../../../library/study-input.ts';
import { printNote, printWarning } from '../../output.ts';

export interface SimulateArguments extends RunOptions<'simulate run'> {
  out: string;
  /** Language of the report's first page. */
  language: Language | undefined;
  json: boolean;
  verbose: boolean;
}

export const PRINTED: Notices = { warn: printWarning, note: printNote };
