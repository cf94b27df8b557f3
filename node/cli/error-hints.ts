/** CLI hints that suggest the next command after an error. */
import { Parser } from 'yargs/helpers';
import { hasCode, WattmeshError } from '../platform/util/errors.ts';
import { shellWord } from '../platform/util/shell-word.ts';
import { commandWords } from './command-words.ts';
import { printCommand, printError, printNote } from './output.ts';
import { findSelectedFolder, formatOptions, removeSelection, selectRegulator } from './selection.ts';

/** Errors that may be about a testnet's node or port. */
const ABOUT_NODES = /^(NODE_NONE|NODE_UNREACHABLE|RPC_TIMEOUT|\w*PORT_BUSY)$/;

/** For errors whose own remedy refers to the node's API or is missing. */
const NEXT: Readonly<Record<string, string>> = {
  BLOCK_NOT_FOUND: 'wattmesh chain info',
  CONFIG_KEY_UNKNOWN: 'wattmesh config show --origin',
  DATA_FOLDER_IN_USE: 'wattmesh start --data-dir DIR',
  FILE_ACCESS: 'wattmesh doctor',
  NODE_UNREACHABLE: 'wattmesh start',
  PROSUMER_NOT_FOUND: 'wattmesh member list',
  RPC_METHOD_NOT_FOUND: 'wattmesh rpc rpc_methods',
  RPC_UNAUTHORISED: 'retry with --data-dir DIR or --node NAME to use the token in that data directory',
  TRADE_NOT_FOUND: 'wattmesh market trades',
};

/** The hint printed after the remedy; null if the remedy is sufficient. */
function nextCommand(error: unknown, argv: readonly string[]): string | null {
  if (!(error instanceof WattmeshError)) return null;
  const words = commandWords(argv);
  if (error.code === 'RPC_INVALID_PARAMS' && words[0] !== 'rpc') {
    return `Next: ${['wattmesh', ...words].join(' ')} --help`;
  }
  // There the folder holds another chain than the user asked for, so starting it would not help.
  if (error.code === 'DATA_FOLDER_IN_USE' && words[0] === 'testnet') return null;
  if (error.code === 'FILE_ACCESS' && words[0] === 'doctor') return null;
  if (error.code === 'NODE_NONE' && /^billing (?:preview|close|pay)$/.test(words.slice(0, 2).join(' ')))
    return 'To bill from files instead, give --community FILE and name no node.';
  if (error.code === 'RPC_UNAUTHORISED' && error.details.access === 'read')
    return "Next: as the node's user, add --data-dir DIR; otherwise add --read-key-file FILE";
  if (error.details.isUnproven === true) return null;
  if (error.code === 'BLOCK_NOT_FOUND' && 'orphaned' in error.details) return null;
  const next = NEXT[error.code];
  return next === undefined ? null : `Next: ${next}`;
}

async function guessInsteadOfMethod(error: unknown, argv: readonly string[]): Promise<string | null> {
  const [command, method] = argv;
  if (!hasCode(error, 'RPC_METHOD_NOT_FOUND') || command !== 'rpc' || method === undefined) return null;
  return (await import('./unknown-command.ts')).guessForMethod(method);
}

/** Repeats a refused command for the regulator's node. False outside a testnet. */
function printRedirection({ code, message }: WattmeshError, argv: readonly string[]): boolean {
  const regulator = selectRegulator();
  if (regulator === null) return false;

  printError(new WattmeshError({ code, message, remedy: `this testnet's regulator is ${regulator.node}:` }));
  printCommand(`wattmesh ${removeSelection(argv).map(shellWord).join(' ')}${formatOptions(regulator)}`);
  return true;
}

/** Prints an error about a node with what the user's testnets add to it. False if they add nothing. */
async function printForTestnet(error: WattmeshError, argv: readonly string[]): Promise<boolean> {
  const { pointToRunning, restateForTestnet } = await import('./testnet-errors.ts');
  const { dir, dataDir } = Parser([...argv], { string: ['dir', 'data-dir'] });
  const restated = restateForTestnet(error, typeof dir === 'string' ? dir : undefined);

  // Whoever named a folder did not mean another testnet.
  const isByDefault = error.code === 'NODE_NONE' && dir === undefined && dataDir === undefined;
  const improved = (isByDefault ? pointToRunning(restated ?? error) : null) ?? restated;
  if (improved !== null) printError(improved);
  return improved !== null;
}

/** A node that ends on an error cannot answer the call that is under way, but it has logged the reason. */
async function addLastExit(error: unknown): Promise<unknown> {
  const dataDir = findSelectedFolder();
  if (dataDir === null || !(error instanceof WattmeshError) || error.code !== 'NODE_UNREACHABLE')
    return error;

  const lastExit = (await import('./last-exit.ts')).describeLastExit(dataDir);
  if (lastExit === null) return error;

  const { code, message, remedy, details } = error;
  return new WattmeshError({ code, message, remedy: `${lastExit}\nthen ${remedy}`, details, cause: error });
}

/** Prints an error, and the command that helps. */
export async function reportError(error: unknown, argv: readonly string[]): Promise<void> {
  const isAboutNode = error instanceof WattmeshError && ABOUT_NODES.test(error.code);
  if (isAboutNode && (await printForTestnet(error, argv))) return;

  const isWrongNode = error instanceof WattmeshError && error.code === 'REGULATOR_KEY_MISSING';
  if (isWrongNode && printRedirection(error, argv)) return;

  printError(await addLastExit(error));
  const next = (await guessInsteadOfMethod(error, argv)) ?? nextCommand(error, argv);
  if (next !== null) printNote(next);
}
