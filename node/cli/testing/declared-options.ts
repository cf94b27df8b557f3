/** Finds the options of a command group that a table of test cases leaves out. */
import { loadDeclarations } from '../command-groups.ts';
import { findCommand } from '../command-tree.ts';
import { createParser } from '../parser.ts';

/** They select the node or the output of any command, and have tests of their own. */
const SHARED = [
  'help',
  'version',
  'color',
  'json',
  'rpc',
  'dir',
  'data-dir',
  'read-key-file',
  'timeout',
  'node',
];

interface Declared {
  /** Such as `chain blocks`. */
  command: string;
  option: string;
  isNumber: boolean;
}

/** Reads the options from the help of each command. */
export async function listOptions(group: string): Promise<Declared[]> {
  const declared: Declared[] = [];

  for (const { path } of findCommand(await loadDeclarations(group), [group]).subcommands) {
    const help = await (await createParser(path)).wrap(null).getHelp();

    for (const [line, option = ''] of help.matchAll(/^ {2}(?:-\w, | {4})--([\w-]+).*/gm)) {
      if (SHARED.includes(option)) continue;
      declared.push({ command: path.join(' '), option, isNumber: line.includes('[number]') });
    }
  }
  return declared;
}

/** The options that none of the command lines uses, such as `chain blocks --from`. */
export function findUntyped(declared: readonly Declared[], lines: readonly string[]): string[] {
  const isTyped = ({ command, option }: Declared): boolean =>
    lines.some((line) => line.startsWith(`${command} `) && line.split(' ').includes(`--${option}`));

  return declared.filter((one) => !isTyped(one)).map(({ command, option }) => `${command} --${option}`);
}
