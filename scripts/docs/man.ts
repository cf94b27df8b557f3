/** `wattmesh.1`: the man page, from the same help as `cli.md`. */

import { ENVIRONMENT_VARIABLES } from '../../node/cli/environment.ts';
import { EXIT } from '../../node/cli/exit-codes.ts';
import packageJson from '../../package.json' with { type: 'json' };
import { EXIT_MEANING, readCommands, SHARED_OPTIONS_NOTE } from './cli.ts';

/** Escapes text, so that roff reads no line as a request and no character as an escape. */
export function roff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(
      /\P{ASCII}/gu,
      (sign) => `\\[u${sign.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}]`,
    )
    .replace(/^(?=[.'])/gm, '\\&');
}

const bold = (text: string): string => `\\fB${roff(text)}\\fR`;
const item = (name: string, text: string): string => `.TP\n${bold(name)}\n${roff(text)}`;

/** Converts a help entry: two columns separated by at least two spaces. */
function itemOf(line: string): string | null {
  const [, name, text] = /^ {2,}(\S.*?)(?: {2,}(\S.*))?$/.exec(line) ?? [];
  return name === undefined ? null : item(name.trim(), (text ?? '').replace(/ {2,}/g, ' '));
}

/** Converts a command's help to roff: description, arguments, options and examples. Subcommands are separate. */
function bodyOf(help: string): string {
  const [usage = '', ...rest] = help.split('\n');
  const blocks: string[] = [`.B ${roff(usage.trim())}`];
  let section = '';
  for (const line of rest) {
    const title = /^([A-Z][a-z]+):$/.exec(line)?.[1];
    if (title !== undefined) {
      section = title;
      if (title === 'Examples') blocks.push('.PP\nExamples:');
    } else if (line.startsWith('Shared options: ')) blocks.push(`.PP\n${roff(line)}`);
    else if (line.trim() === '' || section === 'Commands') continue;
    else blocks.push(section === '' ? `.PP\n${roff(line.trim())}` : (itemOf(line) ?? roff(line.trim())));
  }
  return blocks.join('\n');
}

export async function manPage(): Promise<string> {
  const exits = Object.entries(EXIT).map(([name, code]) =>
    item(String(code), EXIT_MEANING[name as keyof typeof EXIT]),
  );
  const { commands, shared } = await readCommands(null);
  const sections = commands.map(({ name, help }) => `.SS ${roff(`wattmesh ${name}`)}\n${bodyOf(help)}`);
  const page = [
    '.\\" Made by node scripts/generate-docs.mjs from the code. Do not edit.',
    `.TH WATTMESH 1 "" "wattmesh ${packageJson.version}" "User Commands"`,
    `.SH NAME\nwattmesh \\- ${roff('energy community node: a local market settled on a proof-of-work chain')}`,
    '.SH SYNOPSIS\n.B wattmesh\n.I COMMAND\n[\\fIOPTIONS\\fR]',
    `.SH DESCRIPTION\n${roff('Results go to stdout, diagnostics to stderr. --json prints the result as JSON. Select a node with --rpc, --data-dir or --node. The default is the first responding node of the most recent testnet, then the node in the default data folder.')}`,
    `.SH SHARED OPTIONS\n${roff(SHARED_OPTIONS_NOTE)}`,
    ...[...shared].map(([option, text]) => item(option, text)),
    `.SH COMMANDS\n${sections.join('\n')}`,
    `.SH EXIT STATUS\n${exits.join('\n')}`,
    `.SH ENVIRONMENT\n${[
      item(
        'WATTMESH_*',
        'Settings of a node, as in WATTMESH_P2P_PORT for p2p.port; see wattmesh config show --origin.',
      ),
      ...Object.entries(ENVIRONMENT_VARIABLES).map(([name, text]) => item(name, text.replaceAll('`', ''))),
    ].join('\n')}`,
    `.SH FILES\n${item('$XDG_DATA_HOME/wattmesh', 'data folder of a node: node.json, keys.json, genesis.json, chain/')}`,
  ];
  return `${page.join('\n')}\n`;
}
