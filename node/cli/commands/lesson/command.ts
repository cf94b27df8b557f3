/** `wattmesh lesson list|start|check|tamper`. */
import type { Argv } from 'yargs';
import { priceText } from '../../../reports/format.ts';
import { WattmeshError } from '../../../util/errors.ts';
import { withNodeOptions } from '../../options.ts';
import { printResult } from '../../output.ts';

interface LessonOptions {
  'data-dir': string | undefined;
  node: string | undefined;
  dir: string | undefined;
  json: boolean;
}

function tamperCommand(y: Argv): Argv {
  return y.command(
    'tamper',
    'changes one stored prediction in a copy of a node, and in a bundle, and shows how both are found',
    (options) =>
      options
        .option('data-dir', { type: 'string', describe: 'data folder of a node that is down' })
        .option('node', { type: 'string', describe: 'a node of the testnet that is down, such as n03' })
        .option('dir', { type: 'string', describe: 'folder of the testnet (default: the one started last)' })
        .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
        .example('$0 testnet kill n03 && $0 lesson tamper --node n03', 'on a node of a running testnet')
        .example('$0 lesson tamper --data-dir ./node', 'the folder itself stays as it is'),
    (args) => runTamper(args as unknown as LessonOptions),
  );
}

async function runTamper(args: LessonOptions): Promise<void> {
  const [{ stoppedFolder }, { tamperLesson }, { failureLines }, { accountName, NOBODY }] = await Promise.all([
    import('./folder.ts'),
    import('./tamper.ts'),
    import('../audit/verify.ts'),
    import('../../../protocol/accounts.ts'),
  ]);
  const lesson = await tamperLesson(stoppedFolder(args));
  const { edit, node, bundle, seed, soundBefore } = lesson;
  const nameOf = (member: number | null) =>
    member === null ? null : member === NOBODY ? 'nobody' : accountName(member);
  const named = <F extends { member: number | null }>(failures: readonly F[]) =>
    failures.map((failure) => ({ ...failure, member: nameOf(failure.member) }));
  const found = node.length > 0 && bundle.length > 0;
  const shown = { ...lesson, node: named(node), bundle: named(bundle), found };
  const price = priceText(edit.afterMicroEurPerKwh);
  printResult(args.json, shown, () => [
    `1. Before: the newest predictions of this node are ${soundBefore ? 'sound' : 'NOT sound'}, in its store and in an exported bundle.`,
    `2. The edit: in block ${edit.blockHeight}, receipt predictions[${edit.index}] of ${edit.member}: the price of step ${edit.targetStep}`,
    `   becomes ${price} EUR/kWh instead of ${priceText(edit.beforeMicroEurPerKwh)}. The record's checksum is made to fit.`,
    '',
    '3. What the node finds when it reads the record back:',
    ...named(node).flatMap((failure) => failureLines(failure).map((line) => `   ${line}`)),
    '   The price does not follow from the inputs that stand beside it; and the receipts hash to another root than',
    '   the one in the header, which the author signed and worked for. To hide the edit one would have to mine this',
    '   block and every later one again, under the keys of their authors.',
    '',
    '4. What anybody finds in the bundle with the same edit, with no node:',
    ...named(bundle).flatMap((failure) => failureLines(failure).map((line) => `   ${line}`)),
    '',
    `5. The same edit in a ledger whose hash covers number, previous hash, time and the number of transactions:`,
    `   ${seed.blocks} blocks, ${seed.broken === null ? 'every hash and every link is right' : `block ${seed.broken} is broken`}; it shows ${seed.shows} EUR/kWh as if that had always stood there.`,
  ]);
  if (found && soundBefore && seed.broken === null) return;
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: 'the lesson did not go as it should: an edit was not found, or the data was damaged before',
    remedy: 'check the node first: wattmesh audit verify',
  });
}

function labCommands(y: Argv): Argv {
  const name = { type: 'string', demandOption: true, describe: 'as "lesson list" names it' } as const;
  return y
    .command(
      'list',
      'the labs, each with its question',
      (options) =>
        options
          .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
          .example('$0 lesson list', 'they need a running testnet: wattmesh testnet up'),
      async (args) => (await import('./actions.ts')).list(args),
    )
    .command(
      'start <name>',
      'what there is to do in a lab',
      (options) =>
        options
          .positional('name', name)
          .option('json', { type: 'boolean', default: false, describe: 'JSON on stdout' })
          .example('$0 lesson start finality', 'commands, in their order'),
      async (args) => (await import('./actions.ts')).start(args),
    )
    .command(
      'check <name>',
      'marks a lab by what the nodes and your files say; exit code 7: not done yet',
      (options) =>
        withNodeOptions(options)
          .positional('name', name)
          .option('file', { type: 'string', describe: 'file that you made in the lab' })
          .option('answer', { type: 'string', describe: 'your answer to its question' })
          .example('$0 lesson check finality --answer 2', 'may be given again and again'),
      async (args) => (await import('./actions.ts')).check(args),
    );
}

export function lessonCommand(y: Argv): Argv {
  return y.command('lesson', 'labs that mark themselves, and experiments', (group) => {
    tamperCommand(labCommands(group));
    return group.demandCommand(1, 'name one of: list, start, check, tamper');
  });
}
