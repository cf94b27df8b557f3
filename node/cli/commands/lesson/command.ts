/** `wattmesh lesson`. */
import type { Argv } from 'yargs';
import { priceText } from '../../../outputs/reports/format.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { declareGroup } from '../../command-tree.ts';
import {
  JSON_OPTION,
  requiredString,
  type StoppedNode,
  withNodeOptions,
  withStoppedNodeOptions,
} from '../../options.ts';
import { printResult } from '../../output.ts';

function tamperCommand(y: Argv): Argv {
  return y.command(
    'tamper',
    'Demonstrate tamper detection on a copy of a node and an audit bundle',
    (options) =>
      withStoppedNodeOptions(options)
        .example('$0 testnet kill n03 && $0 lesson tamper --node n03', 'Use a node from a running testnet')
        .example('$0 lesson tamper --data-dir ./node', 'Leaves the data directory unchanged'),
    (args) => runTamper(args),
  );
}

async function runTamper(args: StoppedNode & { json: boolean }): Promise<void> {
  const { stoppedFolder } = await import('./folder.ts');
  const { tamperLesson } = await import('./tamper.ts');
  const { failureLines, nameMember } = await import('../audit/verify.ts');

  const lesson = await tamperLesson(stoppedFolder(args));
  const { edit, node, bundle, seed, soundBefore } = lesson;

  const named = <F extends { member: number | null }>(failures: readonly F[]) =>
    failures.map((failure) => ({ ...failure, member: nameMember(failure.member) }));
  const found = node.length > 0 && bundle.length > 0;
  const shown = { ...lesson, node: named(node), bundle: named(bundle), found };
  const price = priceText(edit.afterMicroEurPerKwh);
  printResult(args.json, shown, () => [
    `1. Before: the newest predictions of this node are ${soundBefore ? 'valid' : 'INVALID'}, in its store and in an exported bundle.`,
    `2. The edit: in block ${edit.blockHeight}, receipt predictions[${edit.index}] of ${edit.member}: the price of step ${edit.targetStep}`,
    `   becomes ${price} EUR/kWh instead of ${priceText(edit.beforeMicroEurPerKwh)}. The record's checksum is updated to match.`,
    '',
    '3. Result when the node reads the record:',
    ...named(node).flatMap((failure) => failureLines(failure).map((line) => `   ${line}`)),
    '   The price does not match its stored inputs, and the receipts root differs from',
    '   the one in the signed, mined header. Hiding the edit would require re-mining this',
    '   block and every later one with the keys of their authors.',
    '',
    '4. Result of verifying the edited bundle offline:',
    ...named(bundle).flatMap((failure) => failureLines(failure).map((line) => `   ${line}`)),
    '',
    `5. The same edit in a ledger whose hash covers number, previous hash, time and the number of transactions:`,
    `   ${seed.blocks} blocks, ${seed.broken === null ? 'every hash and every link is valid' : `block ${seed.broken} is broken`}; it shows ${seed.shows} EUR/kWh with no trace of the edit.`,
  ]);
  if (found && soundBefore && seed.broken === null) return;
  throw new WattmeshError({
    code: 'CHECK_FAILED',
    message: 'lesson failed: an edit was not detected, or the data was already corrupt',
    remedy: 'check the node first: wattmesh audit verify',
  });
}

function labCommands(y: Argv): Argv {
  const name = requiredString('Lab name from "lesson list"');
  return y
    .command(
      'list',
      'List the labs',
      (options) =>
        options
          .option('json', JSON_OPTION)
          .example('$0 lesson list', 'Labs require a running testnet: wattmesh testnet up'),
      async (args) => (await import('./actions.ts')).list(args),
    )
    .command(
      'start <name>',
      'Show the instructions for a lab',
      (options) =>
        options
          .positional('name', name)
          .option('json', JSON_OPTION)
          .example('$0 lesson start finality', 'Show the commands to run, in order'),
      async (args) => (await import('./actions.ts')).start(args),
    )
    .command(
      'check <name>',
      'Check your work on a lab; exit code 7 if incomplete',
      (options) =>
        withNodeOptions(options)
          .positional('name', name)
          .option('file', { type: 'string', describe: 'File you created in the lab' })
          .option('answer', { type: 'string', describe: 'Your answer to the lab question' })
          .example('$0 lesson check finality --answer 2', 'Submit an answer; retries are unlimited'),
      async (args) => (await import('./actions.ts')).check(args),
    );
}

export const lessonCommand = declareGroup('lesson', 'Run self-checking labs and demos', [
  labCommands,
  tamperCommand,
]);
