/** The options of `wattmesh simulate compare`; implemented in compare-actions.ts. */

import type { Argv } from 'yargs';
import { type ArgumentsOf, requiredString, seedOption, switchOption } from '../../options.ts';
import { withRunFlags } from '../../run-flags.ts';

/** Splits a comma-separated list. */
function listOf(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

const BEHAVIOUR = "Members' behaviour";

export function withCompareOptions(y: Argv) {
  return withRunFlags(y, 'simulate compare', { 'Market only': BEHAVIOUR })
    .option('rules', {
      type: 'string',
      default: 'kda,pairwise-midpoint,trade-reduction,mid-market-rate',
      describe: 'Comma-separated clearing rules',
    })
    .option('policies', {
      type: 'string',
      default: 'none',
      describe: 'Comma-separated policy names or files (./file.mjs); every rule runs under each policy',
    })
    .option('rule', { type: 'string', describe: 'Custom clearing rule file' })
    .option('seeds', { type: 'number', describe: 'Number of seeds (default: 30; with --community 1)' })
    .option('first-seed', seedOption('1', 'First random seed'))
    .option('pricing', {
      choices: ['zero-intelligence', 'truthful', 'seed'] as const,
      group: `${BEHAVIOUR}:`,
      describe: 'Limit pricing strategy (default: from the preset)',
    })
    .option('out', requiredString('Output directory for compare.csv, compare.json, compare.md and figures'))
    .option('json', switchOption('Also print compare.json'))
    .example('$0 simulate compare --seeds 30 --out ./compared', 'Compare four rules and seven baselines')
    .example(
      '$0 simulate compare --rules kda --policies none,rush-hours --out ./compared',
      'Measure the effect of a policy',
    )
    .example('$0 simulate compare --rule ./my-rule.mjs --out ./compared', 'Compare a custom rule');
}

/** Splits the lists, and fills in the number of seeds, which depends on `--community`. */
export function resolveCompareArguments(args: ArgumentsOf<typeof withCompareOptions>) {
  const seeds = args.seeds ?? (args.community ? 1 : 30);
  return { ...args, rules: listOf(args.rules), policies: listOf(args.policies), seeds };
}

export type CompareArguments = ReturnType<typeof resolveCompareArguments>;
