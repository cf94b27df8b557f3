/** The options of `wattmesh simulate swarm|replay`; implemented in swarm-actions.ts. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { type ArgumentsOf, requiredString, switchOption } from '../../options.ts';

/** Parses an inclusive range `A..B` or a single seed. */
export function parseSeeds(text: string): { from: bigint; to: bigint } {
  const match = /^(\d{1,18})(?:\.\.(\d{1,18}))?$/.exec(text);
  const from = match === null ? 1n : BigInt(match[1]!);
  const to = match === null ? 0n : BigInt(match[2] ?? match[1]!);
  if (from <= to) return { from, to };
  throw usageError(`invalid seed range "${text}"`, 'use FIRST..LAST, for example --seeds 1..100');
}

/** Throws USAGE if the node count is outside the simulator's range. */
export function checkNodes(nodes: number | undefined): number | undefined {
  if (nodes === undefined || (Number.isInteger(nodes) && nodes >= 3 && nodes <= 200)) return nodes;
  throw usageError(`invalid --nodes ${nodes}`, 'use an integer from 3 to 200');
}

const PROTOCOL = {
  type: 'string',
  choices: ['5', '6', '7', 'upgrade', '6-to-7', '5-to-7', 'miner-changes'],
  describe:
    'Protocol version of the chains, upgrades ("upgrade" is 5 to 6), or 6 with changing miners (default: seeds take turns)',
} as const;

const PACE = {
  choices: ['lesson', 'pilot', 'founded'] as const,
  default: 'lesson' as const,
  describe:
    'A step every six blocks; 15-minute steps with 10 s blocks for six hours; or 30 s blocks with outages of hours to weeks',
};

export function withSwarmOptions(y: Argv) {
  return y
    .option('seeds', { type: 'string', default: '1..100', describe: 'Seed range (FIRST..LAST)' })
    .option('nodes', {
      type: 'number',
      coerce: checkNodes,
      describe: 'Nodes per community (default: random, 3 to 40)',
    })
    .option(
      'everything',
      switchOption(
        'Use 5 s blocks, every fault class in each seed and rotating adversary types; node setup is unchanged',
      ),
    )
    .option('pace', PACE)
    .option('protocol', PROTOCOL)
    .option('execute', {
      choices: ['shared', 'all'] as const,
      default: 'shared' as const,
      describe:
        'Block execution: share results and recheck one in eight, or execute on every node (one in eight earlier blocks after a restart)',
    })
    .option('keep', {
      type: 'string',
      default: 'swarm-failures',
      describe: 'Output directory for the minimised plans of failing seeds',
    })
    .option('json', switchOption('Print the report as JSON'))
    .example('$0 simulate swarm --seeds 1..200', 'Simulate 200 communities')
    .example(
      '$0 simulate swarm --seeds 1..20 --nodes 10 --everything --json',
      'Measure simulator throughput',
    );
}

export type SwarmArguments = ArgumentsOf<typeof withSwarmOptions> & ReturnType<typeof parseSeeds>;

export function withReplayOptions(y: Argv) {
  return y
    .positional('plan', requiredString('Plan file or seed'))
    .option('nodes', {
      type: 'number',
      coerce: checkNodes,
      describe: 'Same value as in the original swarm run',
    })
    .option('everything', switchOption('Same value as in the original swarm run'))
    .option('pace', { ...PACE, describe: 'Same value as in the original swarm run' })
    .option('protocol', { ...PROTOCOL, describe: 'Same value as in the original swarm run' })
    .option('minimise', switchOption('Find and print a smaller plan with the same failure'))
    .option('json', switchOption('Print the result as JSON'))
    .example('$0 simulate replay 4711', 'Replay a swarm seed')
    .example('$0 simulate replay swarm-failures/liveness-4711.json', 'Replay a saved plan');
}

export type ReplayArguments = ArgumentsOf<typeof withReplayOptions>;
