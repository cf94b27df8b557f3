/** Reads the command line of a script. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const USAGE = 2;

/** The first comment of a script, without its stars. */
export function describe(source) {
  const [, comment = ''] = /\/\*\*\n([\s\S]*?)\n \*\//.exec(source) ?? [];
  return comment.replaceAll(/^ \* ?/gm, '');
}

/** `parseArguments` for the script at `url`, whose opening comment is its usage. */
export function readArguments(url, config) {
  return parseArguments(describe(readFileSync(fileURLToPath(url), 'utf8')), config);
}

/** Node's `parseArgs`. It prints the usage and exits after `--help`, or with code 2 after an unknown option. */
export function parseArguments(usage, { options, ...others }) {
  try {
    const parsed = parseArgs({ ...others, options: { ...options, help: { type: 'boolean', short: 'h' } } });
    if (!parsed.values.help) return parsed;
    process.stdout.write(`${usage}\n`);
    process.exit(0);
  } catch (error) {
    process.stderr.write(`error: ${error.message}\n\n${usage}\n`);
    process.exit(USAGE);
  }
}
