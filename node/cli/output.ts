/** Command output: results on stdout, everything else on stderr. */

import { colorsOf, toPrintable } from '../outputs/reports/terminal/colors.ts';
import { terminalWidth, wrapText } from '../outputs/reports/terminal/paragraph.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { addressCommands } from '../platform/util/printed-commands.ts';
import { formatSelection } from './selection.ts';

function writeWrapped(stream: NodeJS.WriteStream, text: string): void {
  const addressed = addressCommands(text, formatSelection);
  stream.write(wrapText(toPrintable(`${addressed}\n`), terminalWidth(stream)).join('\n'));
}

/** Prints text for people, wrapped on a terminal. The commands in it get the user's node or testnet. */
export function printLine(text: string): void {
  writeWrapped(process.stdout, text);
}

export function printNote(text: string): void {
  writeWrapped(process.stderr, text);
}

/** Prints a complete command as a note, on a line of its own. */
export function printCommand(command: string): void {
  process.stderr.write(toPrintable(`  ${command}\n`));
}

/** Prints data or code, whose lines must stay as they are. */
export function printVerbatim(text: string): void {
  process.stdout.write(toPrintable(`${text}\n`));
}

export function printJson(value: unknown): void {
  printVerbatim(JSON.stringify(value, null, 2));
}

const REPEATED = 'Nothing new was placed: this request id was used before. The answer at that time was:';

/** Prints a result as JSON or as human-readable text. The text of a repeated write must not pass for a new one. */
export function printResult(json: boolean, value: unknown, lines: () => readonly string[]): void {
  if (json) return printJson(value);

  if ((value as { repeated?: unknown } | null)?.repeated === true) printLine(REPEATED);
  for (const line of lines()) printLine(line);
}

/** Formats an error: cause, remedy, code and the node's last log lines if any. Never prints a stack trace. */
export function errorLines(error: unknown): string[] {
  if ((error as Error | null)?.name === 'AbortError') return ['error: interrupted (INTERRUPTED)'];
  if (!(error instanceof WattmeshError)) {
    const message = error instanceof Error ? error.message : String(error);
    return [
      `error: ${message.trimEnd()} (INTERNAL)`,
      'This is a bug in wattmesh; please report it with the command you ran.',
    ];
  }
  const { logLines } = error.details;
  const log = Array.isArray(logLines) ? logLines.map((line) => `  ${line}`) : [];
  return [...log, `error: ${error.message} (${error.code})`, ...(error.remedy === '' ? [] : [error.remedy])];
}

export function printError(error: unknown): void {
  const [...lines] = errorLines(error);
  for (const line of lines) printNote(line.startsWith('error:') ? colorsOf(process.stderr).red(line) : line);
}

export function printWarning(text: string): void {
  printNote(`warning: ${text}`);
}
