/** `wattmesh regulator admit|suspend|lift|expel|rotate-key|set-policy|cosign`. */
import type { Argv } from 'yargs';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../../files/read-file.ts';
import type { ParamsInput, Result } from '../../../rpc/schema/methods.ts';
import { OBJECTIVE_NAMES } from '../../../rpc/schema/regulator.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { type NodeOptions, withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

type Proposal = ParamsInput<'regulator_propose'>['action'];
type PolicyChange = Extract<Proposal, { kind: 'policy' }>['change'];

const EVIDENCE = {
  type: 'string',
  demandOption: true,
  describe: 'hash of the transaction or block that it rests on',
} as const;
const MEMBER = { type: 'string', demandOption: true, describe: 'such as p-0003' } as const;

function actLines(act: Result<'regulator_propose'>): string[] {
  const from = act.fromStep === null ? '' : `, from step ${act.fromStep}`;
  if (act.status === 'pending') {
    return [
      `${act.kind}${from}: on its way into a block`,
      `transaction ${act.id}`,
      'See what came of it: wattmesh regulator actions',
    ];
  }
  return [
    `${act.kind}${from}: ${act.missing} more to sign, before step ${act.step} begins`,
    'The next regulator signs with:',
    `wattmesh regulator cosign ${act.transaction}`,
  ];
}

async function propose(args: NodeOptions, action: Proposal): Promise<void> {
  const { findNode } = await import('../../target.ts');
  const act = await (await findNode(args)).client.call('regulator_propose', { action });
  printResult(args.json, act, () => actLines(act));
}

function admitCommand(y: Argv): Argv {
  return y.command(
    'admit <registration>',
    'takes a household into the community',
    (options) =>
      withNodeOptions(options)
        .positional('registration', {
          type: 'string',
          demandOption: true,
          describe: 'as "wattmesh regulator registrations" lists it',
        })
        .example('$0 regulator admit 3f2a...', 'it is metered from the next step on'),
    ({ registration, ...args }) => propose(args, { kind: 'admit', registration }),
  );
}

function suspendCommand(y: Argv): Argv {
  return y.command(
    'suspend <member>',
    'keeps a member from trading with the others for a while; the aggregator goes on supplying it',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .option('until-step', {
          type: 'number',
          demandOption: true,
          describe: 'first step in which it may trade again',
        })
        .option('evidence', EVIDENCE)
        .example('$0 regulator suspend p-0003 --until-step 40 --evidence 00a1...', 'at most 672 steps'),
    ({ member, untilStep, evidence, ...args }) =>
      propose(args, { kind: 'suspend', member, untilStep, evidence }),
  );
}

function liftCommand(y: Argv): Argv {
  return y.command(
    'lift <member>',
    'ends a suspension at once and withdraws an expulsion that still waits',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .example('$0 regulator lift p-0003', 'it may trade from the next step on'),
    ({ member, ...args }) => propose(args, { kind: 'lift', member }),
  );
}

function expelCommand(y: Argv): Argv {
  return y.command(
    'expel <member>',
    'excludes a member for ever, after the time lock',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .option('evidence', EVIDENCE)
        .example(
          '$0 regulator expel p-0003 --evidence 00a1...',
          'until then: wattmesh regulator lift p-0003',
        ),
    ({ member, evidence, ...args }) => propose(args, { kind: 'expel', member, evidence }),
  );
}

function rotateKeyCommand(y: Argv): Argv {
  return y.command(
    'rotate-key <member> <key>',
    'gives a member who lost its account key another one, after the time lock',
    (options) =>
      withNodeOptions(options)
        .positional('member', MEMBER)
        .positional('key', {
          type: 'string',
          demandOption: true,
          describe: 'ed25519 public key, 64 hex digits; "wattmesh member status" shows it',
        })
        .example('$0 regulator rotate-key p-0003 8a88...', 'until then the old key counts'),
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
        remedy: 'give a file such as {"objective": "none", "tariff": {"vatBps": 1000}}',
        cause,
      });
    }
  }
  if (Object.keys(change).length > 0) return change;
  throw new WattmeshError({
    code: 'USAGE',
    message: 'nothing is to change',
    remedy: 'name what changes, for example --objective none; see: wattmesh regulator set-policy --help',
  });
}

function setPolicyCommand(y: Argv): Argv {
  return y.command(
    'set-policy',
    'changes parts of the policy after the time lock; what is not named stays',
    (options) =>
      withNodeOptions(options)
        .option('objective', { choices: OBJECTIVE_NAMES, describe: 'what the regulator rewards' })
        .option('aggregator-fee-bps', { type: 'number', describe: 'margin of the aggregator; 100: 1 %' })
        .option('network-fee-bps', { type: 'number', describe: 'fee of trades across neighbourhoods' })
        .option('miner-fee-share-bps', { type: 'number', describe: "the block author's share of that fee" })
        .option('file', {
          type: 'string',
          describe: 'JSON with the names of "wattmesh regulator policy --json"; tariff and tiers go this way',
        })
        .option('from-step', { type: 'number', describe: 'default: as early as the time lock allows' })
        .example('$0 regulator set-policy --objective none', 'no bonus and no penalty')
        .example(
          '$0 regulator set-policy --file tariff.json --from-step 96',
          'a new tariff from that step on',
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
    'adds a signature to an act that another regulator proposed, and submits it once it is complete',
    (options) =>
      withNodeOptions(options)
        .positional('transaction', {
          type: 'string',
          demandOption: true,
          describe: 'hex, as the other regulator was given it',
        })
        .example('$0 regulator cosign 0c00...', 'look at it first: it is signed as it stands'),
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
