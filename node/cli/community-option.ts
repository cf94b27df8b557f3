/** `--community FILE`, shared by the simulate and testnet commands. */
import type { LoadedCommunity } from '../inputs/community/file/plan.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { printNote } from './output.ts';

export const COMMUNITY_OPTION = {
  type: 'string',
  requiresArg: true,
  conflicts: 'config',
  describe: 'Community file with members, data and tariff (see docs/guides/community-file.md)',
} as const;

/** Loads the file and prints its warnings; null without the option. Throws USAGE and the errors of `loadCommunity`. */
export async function loadCommunityOption(
  args: {
    community?: string | undefined;
    variant?: string | undefined;
    steps?: number | undefined;
    prices?: string | undefined;
  },
  use?: 'testnet',
): Promise<LoadedCommunity | null> {
  if (args.community === undefined) return null;
  if (Array.isArray(args.community)) throw usageError('--community is given more than once', 'give one file');
  if (Array.isArray(args.variant)) throw usageError('--variant is given more than once', 'give one name');
  const { loadVariant } = await import('../inputs/community/file/variants.ts');
  const community = loadVariant(args.community, args.variant, args);
  const { unusedKeyWarnings } = await import('../inputs/community/file/unused-keys.ts');
  const unused = use === undefined ? [] : unusedKeyWarnings(community.plan.file, use);
  for (const warning of [...community.warnings, ...unused]) printNote(`warning: ${warning}`);
  return community;
}

/** The community's period, cut to `most` steps with a note; undefined without a community. */
export function defaultSteps(community: LoadedCommunity | null, most: number): number | undefined {
  const steps = community?.plan.steps;
  if (steps === undefined || steps <= most) return steps;
  printNote(
    `running the first ${most} of ${steps} steps; set --steps, or use \`simulate run --market-only\` for the whole period`,
  );
  return most;
}
