/** `wattmesh proof trade|transaction|settlement|balance|action|policy|clearing|verify`. */
import type { Argv } from 'yargs';
import type { ParamsInput } from '../../../rpc/schema/methods.ts';
import { ACTION_NAMES } from '../../../rpc/schema/regulator.ts';
import { type NodeOptions, withNodeOptions } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';

interface ExportOptions extends NodeOptions {
  out: string | undefined;
  headers: number;
}

function withExportOptions<T>(y: Argv<T>): Argv<T & ExportOptions> {
  return withNodeOptions(y)
    .option('out', { type: 'string', describe: 'file to write to (default: stdout)' })
    .option('headers', {
      type: 'number',
      default: 0,
      describe: 'further headers above the block, as a chain; at most 500',
    }) as unknown as Argv<T & ExportOptions>;
}

/** Asks for a proof, checks it as a stranger would, and writes the file. */
async function exportProof(args: ExportOptions, asked: ParamsInput<'chain_getProof'>): Promise<void> {
  const [{ findNode }, { provenLines }, { requireProof }, { proofTextOf }, { writeText }] = await Promise.all(
    [
      import('../../target.ts'),
      import('./verify.ts'),
      import('../../../proofs/verify.ts'),
      import('../../../rpc/proof-text.ts'),
      import('../../document-files.ts'),
    ],
  );
  const { client } = await findNode(args);
  const text = proofTextOf([await client.call('chain_getProof', { ...asked, headers: args.headers })]);
  const proven = requireProof(text);
  writeText(args.out, text);
  for (const line of provenLines(proven)) printNote(line);
  if (args.out !== undefined)
    printNote(`written to ${args.out}; check it with: wattmesh proof verify ${args.out}`);
}

function tradeCommand(y: Argv): Argv {
  return y.command(
    'trade <id>',
    'that a trade is on the chain',
    (options) =>
      withExportOptions(options)
        .positional('id', { type: 'string', demandOption: true, describe: 'id of the trade' })
        .example('$0 proof trade 7b02ce41… --out trade.json', 'market trades lists the ids'),
    (args) => exportProof(args, { tradeId: args.id }),
  );
}

function transactionCommand(y: Argv): Argv {
  return y.command(
    'transaction <id>',
    'that a transaction is on the chain',
    (options) =>
      withExportOptions(options)
        .positional('id', { type: 'string', demandOption: true, describe: 'id of the transaction' })
        .example('$0 proof transaction 7b02ce41… --out tx.json', 'an order, a reading, a contract'),
    (args) => exportProof(args, { transactionId: args.id }),
  );
}

function settlementCommand(y: Argv): Argv {
  return y.command(
    'settlement',
    'how a step was settled for a member',
    (options) =>
      withExportOptions(options)
        .option('step', { type: 'number', demandOption: true, describe: 'number of the step' })
        .option('member', { type: 'string', demandOption: true, describe: 'such as p-0003' })
        .example('$0 proof settlement --step 3 --member p-0003 --out line.json', 'its settlement line'),
    ({ step, member, ...args }) => exportProof(args, { settlement: { step, member } }),
  );
}

const heightOption = {
  type: 'number',
  describe: 'after this block, from the final one to the tip (default: the final one)',
} as const;

function balanceCommand(y: Argv): Argv {
  return y.command(
    'balance',
    'what stood on an account after a block',
    (options) =>
      withExportOptions(options)
        .option('member', { type: 'string', demandOption: true, describe: 'such as p-0003, or fund' })
        .option('height', heightOption)
        .example('$0 proof balance --member p-0003 --out balance.json', 'after the newest final block'),
    ({ member, height, ...args }) =>
      exportProof(args, { balance: { account: member, ...(height === undefined ? {} : { height }) } }),
  );
}

function actionCommand(y: Argv): Argv {
  return y.command(
    'action [id]',
    'what the regulator or its policy did',
    (options) =>
      withExportOptions(options)
        .positional('id', { type: 'string', describe: 'id of the action (regulator actions lists them)' })
        .option('kind', { choices: ACTION_NAMES, describe: 'the newest of a kind' })
        .option('member', { type: 'string', describe: 'about one member' })
        .check((args) => {
          if (args.id === undefined && args.kind === undefined)
            throw new Error('name an action, or a kind by --kind');
          return true;
        })
        .example('$0 proof action 7b02ce41… --out action.json', 'by its id')
        .example('$0 proof action --kind suspended-by-policy --member p-0003', 'the newest that fits'),
    ({ id, kind, member, ...args }) =>
      exportProof(args, {
        action: {
          ...(id === undefined ? {} : { id }),
          ...(kind === undefined ? {} : { kind }),
          ...(member === undefined ? {} : { member }),
        },
      }),
  );
}

function policyCommand(y: Argv): Argv {
  return y.command(
    'policy',
    'the policy in force after a block',
    (options) =>
      withExportOptions(options)
        .option('height', heightOption)
        .example('$0 proof policy --out policy.json', 'after the newest final block'),
    ({ height, ...args }) => exportProof(args, { policy: height === undefined ? {} : { height } }),
  );
}

function clearingCommand(y: Argv): Argv {
  return y.command(
    'clearing [step]',
    'why the auction of a step came out as it did; checked without holding it again',
    (options) =>
      withNodeOptions(options)
        .positional('step', {
          type: 'number',
          describe: 'number of the step (default: the newest cleared one)',
        })
        .option('out', { type: 'string', describe: 'file to write to (default: stdout)' })
        .example('$0 proof clearing --out clearing.json', 'orders, fills and prices, with their proofs'),
    async (args) => {
      const [{ findNode }, { certificateLines }, { certificateText, requireCertificate }, { writeText }] =
        await Promise.all([
          import('../../target.ts'),
          import('./verify.ts'),
          import('../../../proofs/certificate-file.ts'),
          import('../../document-files.ts'),
        ]);
      const { client } = await findNode(args);
      const asked = args.step === undefined ? {} : { step: args.step };
      const text = certificateText(await client.call('market_getCertificate', asked));
      const checked = requireCertificate(text)!;
      writeText(args.out, text);
      for (const line of certificateLines(checked)) printNote(line);
      if (args.out !== undefined)
        printNote(`written to ${args.out}; check it with: wattmesh proof verify ${args.out}`);
    },
  );
}

function verifyCommand(y: Argv): Argv {
  return y.command(
    'verify <file>',
    'checks a file of proofs with no node: work, authors, links and branches',
    (options) =>
      options
        .positional('file', { type: 'string', demandOption: true, describe: 'file of proofs' })
        .option('genesis', {
          type: 'string',
          describe: 'the community that you trust: its genesis.json, or its genesis root in hex',
        })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 proof verify trade.json', 'exit code 7 when anything is wrong, with the place')
        .example('$0 proof verify trade.json --genesis genesis.json', 'and of this community'),
    async (args) => {
      const [
        { certificateLines, provenLines },
        { proofRules, requireProof },
        { requireCertificate },
        { genesisRootFrom, readText },
        { jsonOf },
        { installHasher },
      ] = await Promise.all([
        import('./verify.ts'),
        import('../../../proofs/verify.ts'),
        import('../../../proofs/certificate-file.ts'),
        import('../../document-files.ts'),
        import('../../../rpc/codec.ts'),
        import('../../../crypto/hasher.ts'),
      ]);
      await installHasher();
      const trusted = args.genesis === undefined ? null : genesisRootFrom(args.genesis);
      const text = readText(args.file);
      // The signature library is loaded like the hasher: part of the start, not of the check.
      const rules = proofRules();
      const startedMs = performance.now();
      const certified = requireCertificate(text, trusted, rules);
      const proven = certified?.proven ?? requireProof(text, trusted, rules);
      const tookMs = performance.now() - startedMs;
      printResult(args.json, jsonOf({ ...proven, ...certified }), () => [
        ...(certified === null ? provenLines(proven) : certificateLines(certified)),
        `checked in ${tookMs.toFixed(1)} ms`,
        trusted === null
          ? 'sound, in the community of that genesis root; compare it, or name yours by --genesis'
          : 'sound',
      ]);
    },
  );
}

export function proofCommand(y: Argv): Argv {
  const commands = [
    tradeCommand,
    transactionCommand,
    settlementCommand,
    balanceCommand,
    actionCommand,
    policyCommand,
    clearingCommand,
    verifyCommand,
  ];
  return y.command('proof', 'proofs that anybody can check with no node', (group) => {
    for (const register of commands) register(group);
    return group.demandCommand(
      1,
      'name one of: trade, transaction, settlement, balance, action, policy, clearing, verify',
    );
  });
}
