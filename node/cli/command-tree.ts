/** The tree of commands, read from their yargs declarations. */
import type { Argv } from 'yargs';

export interface Command {
  /** The words after the program's name; none for the root. */
  path: string[];
  name: string;
  /** Such as `<file>` or `[nodes..]`. */
  positionals: string[];
  description: string;
  subcommands: Command[];
}

export type Declare = (parser: Argv) => Argv;

/** Declares a command that only holds subcommands, given in `--help` order. */
export function declareGroup(name: string, description: string, subcommands: readonly Declare[]): Declare {
  return (parser) =>
    parser.command(name, description, (group) => {
      for (const declare of subcommands) declare(group);
      return group.demandCommand();
    });
}

/** yargs has no public list of commands, so `declare` gets a stand-in that records them and ignores the rest. */
function recordCommands(declare: Declare, parent: readonly string[]): Command[] {
  const commands: Command[] = [];

  const record = (usage: string, description: string, declareInner: Declare): Argv => {
    const [name = '', ...positionals] = usage.split(' ');
    const path = [...parent, name];
    commands.push({ path, name, positionals, description, subcommands: recordCommands(declareInner, path) });
    return recorder;
  };
  const recorder: Argv = new Proxy({} as Argv, {
    get: (_, method) => (method === 'command' ? record : () => recorder),
  });

  declare(recorder);
  return commands;
}

/** The deepest command that `words` begin with, or else the root. */
export function findCommand(declarations: readonly Declare[], words: readonly string[]): Command {
  const subcommands = declarations.flatMap((declare) => recordCommands(declare, []));

  let command: Command = { path: [], name: 'wattmesh', positionals: [], description: '', subcommands };
  for (const word of words) {
    const inner = command.subcommands.find(({ name }) => name === word);
    if (inner === undefined) break;
    command = inner;
  }
  return command;
}

export function listDescendants({ subcommands }: Command): Command[] {
  return subcommands.flatMap((inner) => [inner, ...listDescendants(inner)]);
}

export function formatCommand({ path }: Command): string {
  return ['wattmesh', ...path].join(' ');
}
