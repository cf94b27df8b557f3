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
  checkFailed: 'check failed: corrupt block, invalid proof or inconsistent testnet',
  interrupted: 'interrupted by a signal',
};

/** A command's help text, wrapped at `width`; null disables wrapping. */
export async function helpOf(words: readonly string[], width: number | null = WIDTH): Promise<string> {
  const help = await (await createParser(words)).wrap(width).getHelp();
  return help.replaceAll(`${DATA_HOME}/`, '$XDG_DATA_HOME/');
}

async function sectionsOf(words: readonly string[]): Promise<string[]> {
  const help = await helpOf(words);
  const title = `${'#'.repeat(words.length + 2)} wattmesh ${words.join(' ')}`.trimEnd();
  const sections = [
    words.length === 0 ? fenced('text', groupCommands(help)) : `${title}\n\n${fenced('text', help)}`,
  ];
  for (const inner of listCommands(help)) {
    if (inner.length === words.length + 1) sections.push(...(await sectionsOf(inner)));
  }
  return sections;
}

/** Runs `work` with machine-independent default paths. */
export async function withPlainPaths<T>(work: () => Promise<T>): Promise<T> {
  const before = process.env.XDG_DATA_HOME;
  process.env.XDG_DATA_HOME = DATA_HOME;
  try {
    return await work();
  } finally {
    if (before === undefined) delete process.env.XDG_DATA_HOME;
    else process.env.XDG_DATA_HOME = before;
  }
}

export function cliPage(): Promise<string> {
  return withPlainPaths(async () => {
    const exits = Object.entries(EXIT).map(([name, number]) => [
      String(number),
      EXIT_MEANING[name as keyof typeof EXIT],
    ]);
    const variables = Object.entries(ENVIRONMENT_VARIABLES).map(([name, text]) => [code(name), text]);
    return page('Command line', [
      'In a checkout: `npx wattmesh COMMAND`, or `node scripts/wattmesh.mjs COMMAND`. Results go to stdout, diagnostics to stderr. `--json` prints the result as JSON.',
      'Select a node with `--rpc` (or `WATTMESH_RPC`), `--data-dir` or `--node`. The default is the first responding node of the most recent testnet, then the node in the default data folder.',
      '## Environment variables',
      'Every [setting of a node](config.md) has a variable, such as `WATTMESH_P2P_PORT` for `p2p.port`, or `WATTMESH_KEYS_PASSWORD_FILE` for `keysPasswordFile`. These are the others:',
      table(['Variable', 'Meaning'], variables),
      `## Exit codes\n\n${table(['Code', 'Meaning'], exits)}\n\nAn error prints \`error: MESSAGE (${code('CODE').replaceAll('`', '')})\` and, on the next line, what to do. All codes: [errors.md](errors.md).`,
      `## Commands`,
      ...(await sectionsOf([])),
    ]);
  });
}
