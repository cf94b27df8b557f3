/** `wattmesh regulator admit|suspend|lift|expel|rotate-key|set-policy|cosign`. */
import type { Argv } from 'yargs';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../files/read-file.ts';
import type { ParamsInput, Result } from '../../../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../../../rpc/schema/regulator.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { type NodeOptions, withNodeOptions } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';

type Proposal = ParamsInput<'regulator_propose'>['action'];
type PolicyChange = Extract<Proposal, { kind: 'policy' }>['change'];

const EVIDENCE = {
  type: 'string',
  demandOption: true,
  describe: 'Hash of the transaction or block cited as evidence',
} as const;
const MEMBER = { type: 'string', demandOption: true, describe: 'Member, such as p-0003' } as const;

function actLines(act: Result<'regulator_propose'>): string[] {
  const from = act.fromStep === null ? '' : `, from step ${act.fromStep}`;
  if (act.status === 'pending') {
    return [
      `${act.kind}${from}: submitted`,
      `transaction ${act.id}`,
      'Check the result: wattmesh regulator actions',
    ];
  }
  return [
    `${act.kind}${from}: needs ${act.missing} more signature(s) before step ${act.step} begins`,
    'The next regulator signs with:',
    `wattmesh regulator cosign ${act.transaction}`,
  ];
}

export async function propose(args: NodeOptions, action: Proposal): Promise<void> {
  const { findNode } = await import('../../target.ts');
  const { client } = await findNode(args);
  const act = await client.call('regulator_propose', { action });
  printResult(args.json, act, () => actLines(act));
  if (act.kind !== 'policy') return;
  const { pending } = await client.call('regulator_getPolicy');
  for (const step of new Set(pending.map(({ fromStep }) => fromStep))) {
    if (step <= act.fromStep!) continue;
    printNote(
      `warning: the policy scheduled for step ${step} replaces this change; to keep it, repeat the command with --from-step ${step}`,
    );
  }
}

function admitCommand(y: Argv): Argv {
  return y.command(
    'admit <registration>',
    'Admit a registered household',
    (options) =>
      withNodeOptions(options)
        .positional('registration', {
          type: 'string',
          demandOption: true,
          describe: 'Registration ID from "wattmesh regulator registrations"',
        })
        .example('$0 regulator admit 3f2a...', 'Metering starts at the next step'),
    ({ registration, ...args }) => propose(args, { kind: 'admit', registration }),
  );
}

function suspendCommand(y: Argv): Argv {
  return y.command(
    'suspend <member>',
    'Suspend a member from local trading; the aggregator continues to supply it',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .option('until-step', {
          type: 'number',
          demandOption: true,
          describe: 'First step in which the member may trade again',
        })
        .option('evidence', EVIDENCE)
        .example(
          '$0 regulator suspend p-0003 --until-step 40 --evidence 00a1...',
          'A suspension lasts up to 672 steps',
        ),
    ({ member, untilStep, evidence, ...args }) =>
      propose(args, { kind: 'suspend', member, untilStep, evidence }),
  );
}

function liftCommand(y: Argv): Argv {
  return y.command(
    'lift <member>',
    'Lift a suspension immediately and cancel any pending expulsion',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .example('$0 regulator lift p-0003', 'Trading resumes at the next step'),
    ({ member, ...args }) => propose(args, { kind: 'lift', member }),
  );
}

function expelCommand(y: Argv): Argv {
  return y.command(
    'expel <member>',
    'Permanently expel a member after the time lock',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .option('evidence', EVIDENCE)
        .example(
          '$0 regulator expel p-0003 --evidence 00a1...',
          'Cancel while pending: wattmesh regulator lift p-0003',
        ),
    ({ member, evidence, ...args }) => propose(args, { kind: 'expel', member, evidence }),
  );
}

function rotateKeyCommand(y: Argv): Argv {
  return y.command(
    'rotate-key <member> <key>',
    "Replace a member's account key after the time lock",
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .positional('key', {
          type: 'string',
          demandOption: true,
          describe: 'Ed25519 public key (64 hex digits) from "wattmesh member status"',
        })
        .example('$0 regulator rotate-key p-0003 8a88...', 'The old key stays valid during the time lock'),
    ({ member, key, ...args }) => propose(args, { kind: 'rotateKey', member, key }),
  );
}

async function changeOf(args: { file?: string | undefined } & PolicyChange): Promise<PolicyChange> {
  const { file, ...options } = args;
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  let change: PolicyChange = given;
  if (file !== undefined) {
    try {
      change = { ...(JSON.parse(readTextFile(file, MAX_BYTES.settings)) as PolicyChange), ...given };
    } catch (cause) {
      rethrowTooLarge(cause, 'USAGE');
      throw new WattmeshError({
        code: 'USAGE',
        message: `${file} cannot be read as JSON: ${(cause as Error).message}`,
        remedy: 'use a file such as {"objective": "none", "tariff": {"vatBps": 1000}}',
        cause,
      });
    }
  }
  if (Object.keys(change).length > 0) return change;
  throw new WattmeshError({
    code: 'USAGE',
    message: 'no policy changes specified',
    remedy: 'specify a change, for example --objective none; see: wattmesh regulator set-policy --help',
  });
}

function setPolicyCommand(y: Argv): Argv {
  return y.command(
    'set-policy',
    'Update the policy after the time lock; omitted fields are unchanged',
    (options) =>
      withNodeOptions(options)
        .option('objective', { choices: OBJECTIVE_NAMES, describe: 'Objective that the policy rewards' })
        .option('aggregator-fee-bps', {
          type: 'number',
          describe: 'Aggregator margin in basis points (100 = 1 %)',
        })
        .option('network-fee-bps', {
          type: 'number',
          describe: 'Fee on trades between neighbourhoods, in basis points',
        })
        .option('miner-fee-share-bps', {
          type: 'number',
          describe: "Miner's share of the network fee, in basis points",
        })
        .option('file', {
          type: 'string',
          describe:
            'JSON file with fields from "wattmesh regulator policy --json"; required to set tariff and tiers',
        })
        .option('from-step', {
          type: 'number',
          describe: 'Effective step (default: earliest allowed by the time lock)',
        })
        .example('$0 regulator set-policy --objective none', 'Disable bonuses and penalties')
        .example(
          '$0 regulator set-policy --file tariff.json --from-step 96',
          'Apply a new tariff from step 96',
        ),
    async (args) => {
      const { objective, aggregatorFeeBps, networkFeeBps, minerFeeShareBps, file, fromStep } = args;
      const change = await changeOf({ objective, aggregatorFeeBps, networkFeeBps, minerFeeShareBps, file });
      await propose(args, { kind: 'policy', change, ...(fromStep === undefined ? {} : { fromStep }) });
    },
  );
}

function cosignCommand(y: Argv): Argv {
  return y.command(
    'cosign <transaction>',
    "Co-sign another regulator's proposal and submit it once fully signed",
    (options) =>
      withNodeOptions(options)
        .positional('transaction', {
          type: 'string',
          demandOption: true,
          describe: 'Hex transaction from the previous signer',
        })
        .example('$0 regulator cosign 0c00...', 'Review the transaction first: it is signed as is'),
    async (args) => {
      const { findNode } = await import('../../target.ts');
      const { client } = await findNode(args);
      const act = await client.call('regulator_cosign', { transaction: args.transaction });
      printResult(args.json, act, () => actLines(act));
    },
  );
}

export const actCommands = [
  admitCommand,
  suspendCommand,
  liftCommand,
  expelCommand,
  rotateKeyCommand,
  setPolicyCommand,
  cosignCommand,
];
