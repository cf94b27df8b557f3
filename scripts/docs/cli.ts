/** `cli.md`: every command with its own help. */
import { groupCommands, listCommands } from '../../node/cli/command-help.ts';
import { ENVIRONMENT_VARIABLES } from '../../node/cli/environment.ts';
import { EXIT } from '../../node/cli/exit-codes.ts';
import { createParser } from '../../node/cli/parser.ts';
import { code, fenced, page, table } from './markdown.ts';

const WIDTH = 110;
/** A placeholder folder that makes default paths identical on every machine. */
const DATA_HOME = '/XDG_DATA_HOME';

export const EXIT_MEANING: Record<keyof typeof EXIT, string> = {
  ok: 'done',
  failure: 'any other error',
  usage: 'invalid command line or parameter',
  unreachable: 'node unreachable',
  notFound: 'not found',
  refused: 'refused by the node, or not allowed in the current state',
  timeout: 'timed out',
  checkFailed:
    'check failed: corrupt or invalid block, invalid proof, nodes that disagree or inconsistent testnet',
  behind: 'chain compare: one node is behind the other',
  branches: 'chain compare: the nodes are on two valid branches',
  untraced: 'chain compare: the chains differ, and a node cannot trace the blocks',
  interrupted: 'interrupted by a signal',
};

interface CommandHelp {
  /** Such as `chain info`; empty for the program itself. */
  name: string;
  help: string;
}

/** An option's row, with the lines that continue it. */
const OPTION_ROW = /^ {2,6}(?:-\w, )?(--[\w-]+) .*\n(?: {10,}\S.*\n)*/gm;

/** Described once, in the words of the first command that takes them all. */
const SHARED = 'rpc node dir data-dir read-key-file timeout json request-id out after'
  .split(' ')
  .map((name) => `--${name}`);
const IN_EVERY_COMMAND = ['--help', '--version'];

export const SHARED_OPTIONS_NOTE =
  'A command names the shared options that it takes. All take --help and --version.';

async function listHelp(words: readonly string[], width: number | null): Promise<CommandHelp[]> {
  const text = await (await createParser(words)).wrap(width).getHelp();
  const help = `${text.replaceAll(`${DATA_HOME}/`, '$XDG_DATA_HOME/')}\n`;

  const all = [{ name: words.join(' '), help }];
  for (const inner of listCommands(help)) {
    if (inner.length === words.length + 1) all.push(...(await listHelp(inner, width)));
  }
  return all;
}

const describeOption = (row: string): string => row.trim().split(/\s+/).slice(1).join(' ');

/** Every command's help, wrapped at `width` unless that is null, with only the names of its shared options. */
export async function readCommands(
  width: number | null,
): Promise<{ root: string; commands: CommandHelp[]; shared: Map<string, string> }> {
  const [root, ...all] = await withPlainPaths(() => listHelp([], width));
  const model = all.find(({ help }) => SHARED.every((option) => help.includes(` ${option} `)))!;
  const rows = [...model.help.matchAll(OPTION_ROW)].filter(([, option]) => SHARED.includes(option!));
  const shared = new Map(rows.map(([row, option]) => [option!, describeOption(row)]));

  const commands = all.map(({ name, help }) => {
    const taken: string[] = [];
    const own = help.replace(OPTION_ROW, (row, option: string) => {
      if (shared.get(option) === describeOption(row)) taken.push(option);
      return taken.includes(option) || IN_EVERY_COMMAND.includes(option) ? '' : row;
    });
    const text = own.replace(/^[A-Z].*:\n(\n|$(?!\n))/gm, '').trimEnd();
    return { name, help: taken.length === 0 ? text : `${text}\n\nShared options: ${taken.join(' ')}` };
  });
  return { root: root!.help.trimEnd(), commands, shared };
}

/** Runs `work` with machine-independent default paths. */
async function withPlainPaths<T>(work: () => Promise<T>): Promise<T> {
  const before = process.env.XDG_DATA_HOME;
  process.env.XDG_DATA_HOME = DATA_HOME;
  try {
    return await work();
  } finally {
    if (before === undefined) delete process.env.XDG_DATA_HOME;
    else process.env.XDG_DATA_HOME = before;
  }
}

export async function cliPage(): Promise<string> {
  const exits = Object.entries(EXIT).map(([name, number]) => [
    String(number),
    EXIT_MEANING[name as keyof typeof EXIT],
  ]);
  const variables = Object.entries(ENVIRONMENT_VARIABLES).map(([name, text]) => [code(name), text]);
  const { root, commands, shared } = await readCommands(WIDTH);
  return page('Command line', [
    'In a checkout: `npx wattmesh COMMAND`, or `node scripts/wattmesh.mjs COMMAND`. Results go to stdout, diagnostics to stderr. `--json` prints the result as JSON.',
    'Select a node with `--rpc` (or `WATTMESH_RPC`), `--data-dir` or `--node`. The default is the first responding node of the most recent testnet, then the node in the default data folder.',
    '## Environment variables',
    'Every [setting of a node](config.md) has a variable, such as `WATTMESH_P2P_PORT` for `p2p.port`, or `WATTMESH_KEYS_PASSWORD_FILE` for `keysPasswordFile`. These are the others:',
    table(['Variable', 'Meaning'], variables),
    `## Exit codes\n\n${table(['Code', 'Meaning'], exits)}\n\nAn error prints \`error: MESSAGE (${code('CODE').replaceAll('`', '')})\` and, on the next line, what to do. All codes: [errors.md](errors.md).`,
    `## Shared options\n\n${SHARED_OPTIONS_NOTE}`,
    table(
      ['Option', 'Meaning'],
      [...shared].map(([option, text]) => [code(option), text]),
    ),
    `## Commands`,
    fenced('text', groupCommands(root)),
    ...commands.map(
      ({ name, help }) =>
        `${'#'.repeat(name.split(' ').length + 2)} wattmesh ${name}\n\n${fenced('text', help)}`,
    ),
  ]);
}
