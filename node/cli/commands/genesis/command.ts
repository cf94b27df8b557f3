/** `wattmesh genesis`. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { declareGroup } from '../../command-tree.ts';
import { withDetailGroups } from '../../option-groups.ts';
import { JSON_OPTION, repeatableString, requiredString, switchOption } from '../../options.ts';
import { defaultDataDir } from '../../paths.ts';

const load = () => import('./actions.ts');

/** yargs would turn a repeated option into a list. */
function single(describe: string) {
  const coerce = (value: string | string[]): string => {
    if (typeof value === 'string') return value;
    throw usageError(`expected one value, got: ${value}`, 'give the option once');
  };
  return { type: 'string', requiresArg: true, describe, coerce } as const;
}

const community = { ...single('The agreed community file'), demandOption: true } as const;
const dataDir = () => single(`Data directory (default: ${defaultDataDir()})`);
const forRehearsal = (describe: string) => ({ type: 'number', implies: 'rehearsal', describe }) as const;

function requestCommand(y: Argv): Argv {
  return y.command(
    'request',
    "Generate this founder's keys and a signed request",
    (options) =>
      options
        .options({
          community,
          member: { ...single('Your name in the community file'), demandOption: true },
          address: single(
            'Where others can reach this node, such as /dns4/HOST/tcp/4001 (default: it only dials out)',
          ),
          mining: { type: 'boolean', default: true, describe: 'Be a miner; --no-mining: only trade' },
          out: single('New file for the request (default: founding-request.json in the data directory)'),
          'data-dir': dataDir(),
          'password-file': single('Password of encrypted keys from an earlier request (default: prompt)'),
          json: JSON_OPTION,
        })
        .example(
          '$0 genesis request --community community.json --member "No. 4" --out no4.json',
          'The keys stay in the data directory',
        ),
    async (args) => (await load()).request(args),
  );
}

const BUILD_GROUPS = {
  Roles: ['regulator', 'threshold', 'oracle', 'without-node'],
  Rehearsal: ['rehearsal', 'step-seconds', 'block-seconds', 'start-in'],
};

function buildCommand(y: Argv): Argv {
  return y.command(
    'build <requests..>',
    'Build the founding file from at least ten requests',
    (options) =>
      withDetailGroups(options, BUILD_GROUPS)
        .positional('requests', {
          type: 'string',
          array: true,
          demandOption: true,
          describe: 'Request files, or a folder of them',
        })
        .options({
          community,
          out: {
            ...single('New founding file; register.csv is written beside it'),
            default: 'founding.json',
          },
          start: single(
            'Local start of billing, YYYY-MM-DD[THH:MM] (default: the first midnight after 24 hours)',
          ),
          regulator: repeatableString('Founder with a regulator key; repeatable (default: the first three)'),
          threshold: {
            type: 'number',
            describe: 'Signatures per regulator decision (default: a majority, at most 4)',
          },
          oracle: repeatableString('Founder who reports prices; repeatable (default: the fourth to sixth)'),
          'without-node': repeatableString(
            "Member that runs no node and is billed from the grid operator's files; repeatable",
          ),
          'sealed-orders': switchOption(
            'Hide orders until they are revealed; an offline node forfeits its deposits',
          ),
          rehearsal: {
            type: 'boolean',
            describe: 'Use an accelerated calendar from any date; not for real bills',
          },
          'step-seconds': forRehearsal('Duration of a step (default: 15 blocks)'),
          'block-seconds': forRehearsal('Block spacing (default: 2)'),
          'start-in': forRehearsal('Seconds until the first step (default: 300)'),
          json: JSON_OPTION,
        })
        .example(
          '$0 genesis build requests/ --community community.json',
          'Then send founding.json to every founder',
        ),
    async (args) => (await load()).build(args),
  );
}

function acceptCommand(y: Argv): Argv {
  return y.command(
    'accept <file>',
    'Verify the founding file, show its terms and hash, and set up this node',
    (options) =>
      options
        .positional('file', requiredString('File from "genesis build"'))
        .options({
          hash: single('Refuse the file unless it has this genesis hash'),
          'dry-run': switchOption('Verify and show the terms, but write nothing'),
          set: repeatableString('Write a setting (NAME=VALUE) to node.json; repeatable'),
          'data-dir': dataDir(),
          json: JSON_OPTION,
        })
        .example('$0 genesis accept founding.json', 'Compare the hash, then: wattmesh start'),
    async (args) => (await load()).accept(args),
  );
}

export const genesisCommand = declareGroup('genesis', "Found a community from its members' own keys", [
  requestCommand,
  buildCommand,
  acceptCommand,
]);
