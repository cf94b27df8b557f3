/** Runs the commands that pages quote, and reads their results. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Shell } from '../follow.ts';

type Options = Record<string, string | number | true>;

export const WH_PER_KWH = 1000;
export const NANO_PER_EUR = 1e9;

/** Runs a command with these options added or replaced, and returns a JSON file of its output. */
async function runForFile(shell: Shell, command: string, options: Options, file: string): Promise<unknown> {
  let line = command.replace(/^npx /, '');
  for (const [name, value] of Object.entries<Options[string]>({ ...options, out: 'out' })) {
    line = line.replace(new RegExp(` --${name} [^-]\\S*`), '');
    line += value === true ? ` --${name}` : ` --${name} ${value}`;
  }

  await shell.run(`rm -rf out\n${line}\n`);
  return JSON.parse(readFileSync(join(shell.dir, 'out', file), 'utf8'));
}

/** A field such as `outcome.sharedWh` or `predictions.0.horizon` in each run's summary; NaN where it is missing. */
export type Runs = (path: string) => number[];

function readNumber(json: unknown, path: string): number {
  const value = path.split('.').reduce((part, key) => (part as Record<string, unknown> | null)?.[key], json);
  return Number(value ?? Number.NaN);
}

/** Runs `simulate run` once per seed. */
export async function simulate(
  shell: Shell,
  command: string,
  seeds: readonly number[],
  options: Options = {},
): Promise<Runs> {
  const summaries: unknown[] = [];
  for (const seed of seeds)
    summaries.push(await runForFile(shell, command, { ...options, seed }, 'summary.json'));
  return (path) => summaries.map((summary) => readNumber(summary, path));
}

interface Scheme {
  name: string;
  worseOff: { reason: string }[];
  measures: { key: string; summary: { mean: number; ci95High: number } }[];
}

/** Runs `simulate compare`. */
export async function compare(shell: Shell, command: string, options: Options = {}) {
  const { schemes } = (await runForFile(shell, command, options, 'compare.json')) as { schemes: Scheme[] };
  const findScheme = (name: string) => schemes.find((scheme) => scheme.name === name)!;

  return {
    listLosses: (name: string) => findScheme(name).worseOff,
    /** The mean and half of its confidence interval, in multiples of `unit`. */
    estimate(name: string, key: string, unit = 1): [number, number] {
      const { mean, ci95High } = findScheme(name).measures.find((measure) => measure.key === key)!.summary;
      return [mean / unit, (ci95High - mean) / unit];
    },
  };
}

/** The numbers after the `label` on every line that has it; with `columns`, only these of each line. */
export type Printed = (label: string, ...columns: number[]) => number[];

/** Runs a command in the checkout, where the development scripts are. */
export async function runPrinting(shell: Shell, command: string): Promise<Printed> {
  const output = await shell.run(`(cd -P node_modules/wattmesh && ${command})\n`);
  const lines = output.replace(/ +/g, ' ').split('\n');

  return (label, ...columns) =>
    lines
      .filter((line) => line.includes(label))
      .flatMap((line) => {
        const rest = line.slice(line.indexOf(label) + label.length);
        const numbers = (rest.match(/-?\d+(\.\d+)?/g) ?? []).map(Number);
        return columns.length === 0 ? numbers : columns.map((column) => numbers.at(column) ?? Number.NaN);
      });
}
