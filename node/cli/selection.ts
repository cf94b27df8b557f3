/** The node or testnet that the user selected, as options for the commands that we print. */
import { resolve } from 'node:path';
import { Parser } from 'yargs/helpers';
import { type Addressee, findAddressee } from '../platform/util/printed-commands.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { defaultDataDir } from './paths.ts';
import type { SelectedFolder } from './selected-folder.ts';

const FLAGS = ['rpc', 'url', 'data-dir', 'dir', 'node', 'read-key-file'] as const;

type Selection = { [Flag in (typeof FLAGS)[number]]?: string | undefined };

let typed: Selection = {};
let isMemberCommand = false;
let isRegulatorCommand = false;
/** The data folder of the selected node, where it is known. */
let folder: SelectedFolder | null = null;

/** Credentials, a query or a fragment may hold a token. */
function removeSecrets(address: string): string {
  const url = URL.canParse(address) ? new URL(address) : null;
  return url?.protocol.startsWith('http') ? url.origin + url.pathname.replace(/\/$/, '') : 'URL';
}

/** Reads the words themselves, because a mistyped command is never parsed and still gets a suggestion. */
export async function recordSelection(argv: readonly string[]): Promise<void> {
  const configuration = { 'duplicate-arguments-array': false };
  const args = Parser([...argv], { string: [...FLAGS, 'dataDir'], configuration });

  isMemberCommand = argv[0] === 'member';
  isRegulatorCommand =
    ['billing', 'regulator'].includes(argv[0] ?? '') || findAddressee(argv) === 'regulator';
  typed = {};
  for (const flag of FLAGS) {
    const value: unknown = args[Parser.camelCase(flag)];
    if (typeof value !== 'string' || value === '') continue;
    typed[flag] = flag === 'rpc' || flag === 'url' ? removeSecrets(value) : value;
  }

  // The process of `start` becomes the daemon, which does without the code of testnets.
  await recordTarget(argv[0] === 'start' ? null : (typed['data-dir'] ?? null), typed.node);
}

/** Records the node that the command reached. `node` is its name, if it was chosen by name. */
export async function recordTarget(dataDir: string | null, node: string | undefined): Promise<void> {
  folder =
    dataDir === null ? null : (await import('./selected-folder.ts')).openFolder(resolve(dataDir), typed.dir);
  typed.node = node;
}

/** Makes printed commands address this node. A command that names several calls it before it connects to each. */
export async function selectNode({ rpc, node, 'data-dir': dataDir }: Selection): Promise<void> {
  typed = { dir: typed.dir, rpc: rpc && removeSecrets(rpc), 'data-dir': dataDir };
  await recordTarget(dataDir ?? null, node);
}

/** The data folder of the node that the command named or reached; null if none is known. */
export const findSelectedFolder = (): string | null => folder?.path ?? null;

/** The regulator's node on the selected node's testnet; null outside a testnet. */
export function selectRegulator(): { dir: string | undefined; node: string } | null {
  const regulator = folder?.findRegulatorNode() ?? null;
  return regulator === null ? null : { dir: select('testnet').dir, node: regulator };
}

function select(addressee: Addressee): Selection {
  const { rpc, url, dir, node, 'data-dir': dataDir } = typed;

  switch (addressee) {
    case 'node':
      return { rpc: rpc ?? url, 'read-key-file': typed['read-key-file'], 'data-dir': dataDir, dir, node };
    case 'regulator':
      // Outside a testnet, a member passes the command on to someone whose options we do not know.
      return (folder?.lacksRegulatorKey(isRegulatorCommand) ?? isMemberCommand)
        ? (selectRegulator() ?? {})
        : select('node');
    case 'stopped-node':
      return rpc === undefined ? { 'data-dir': dataDir, dir, node } : select('folder');
    case 'folder':
      return { 'data-dir': dataDir ?? (folder?.path === defaultDataDir() ? undefined : folder?.path) };
    case 'testnet':
    case 'testnet-node':
      return { dir: dir ?? folder?.findTestnetOption() };
    case 'report':
      return (url ?? rpc) === undefined ? select('testnet') : { url: url ?? rpc };
  }
}

export function formatOptions(selection: Selection): string {
  return Object.entries(selection)
    .map(([flag, value]) =>
      value === undefined ? '' : ` --${flag}${value.startsWith('-') ? '=' : ' '}${shellWord(value)}`,
    )
    .join('');
}

/** For `addressCommands`. */
export function formatSelection(addressee: Addressee): string {
  const name = addressee === 'testnet-node' && typed.node !== undefined ? ` ${shellWord(typed.node)}` : '';
  return name + formatOptions(select(addressee));
}

/** The typed words without the options that select a node. */
export function removeSelection(argv: readonly string[]): string[] {
  const isFlag = (word = '') => FLAGS.some((flag) => Parser.decamelize(word) === `--${flag}`);
  return argv.filter((word, i) => !isFlag(word.split('=')[0]) && !isFlag(argv[i - 1]));
}
