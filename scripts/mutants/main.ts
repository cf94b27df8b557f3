/** Tests each mutant in turn and reports the checker and seed that caught it. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BuildOptions } from 'esbuild';
import type { Protocol } from '../../node/lab/simulation/swarm/draw-plan.ts';
import { parseArguments } from '../arguments.mjs';
import { hunt } from './hunt.ts';
import type { Mutant, MutantResult, SeedResult } from './interface.ts';
import { MUTANTS } from './mutants.ts';
import { bundleRunner } from './plant.ts';

const USAGE = `Tests the simulation's checkers: plants bugs one by one, and says which checker and seed find each.
Exits with 1 if a mutant survives, or if the unchanged code shows a violation on the same seeds.

Usage: npm run mutants -- [OPTIONS]

  --only NAME  Plant only this mutant; may be repeated
  --seeds N    Try seeds 1 to N
  --nodes N    Size of the network; 0 draws it from each seed
  --json       Print the results as JSON`;

export function readOptions() {
  const { values } = parseArguments(USAGE, {
    options: {
      only: { type: 'string', multiple: true, default: [] },
      seeds: { type: 'string', default: '200' },
      nodes: { type: 'string', default: '5' },
      json: { type: 'boolean', default: false },
    },
  });
  return { ...values, seeds: Number(values.seeds), nodes: Number(values.nodes) };
}

export interface MutantsOptions extends ReturnType<typeof readOptions> {
  readonly root: string;
  readonly bundleOptions: BuildOptions;
  /** Output folder for the bundles. */
  readonly outdir: string;
}

const LIMIT_MS = 300_000;

/**
 * Tests every selected mutant with seeds 1 to `seeds`, then runs the unchanged code on the seeds used. Exit code: 1 if
 * a mutant survives or the unchanged code shows a violation, 2 for an unknown name.
 */
export async function main(options: MutantsOptions): Promise<number> {
  const chosen = MUTANTS.filter(({ name }) => options.only.length === 0 || options.only.includes(name));
  const unknown = options.only.find((name) => MUTANTS.every((mutant) => mutant.name !== name));
  if (unknown !== undefined) {
    process.stdout.write(`error: unknown mutant ${unknown}; see scripts/mutants/*.ts\n`);
    return 2;
  }
  mkdirSync(options.outdir, { recursive: true });
  const results: MutantResult[] = [];
  const seedsUsed = new Map<Protocol, number>();
  for (const mutant of chosen) {
    const { protocol = '5' } = mutant;
    const result = await huntMutant(options, mutant, protocol);
    seedsUsed.set(protocol, Math.max(seedsUsed.get(protocol) ?? 0, result.seeds));
    results.push(result);
    if (!options.json) process.stdout.write(row(result));
  }
  const used = Math.max(0, ...results.map(({ seeds }) => seeds));
  const baseline = await runBaseline(options, seedsUsed);
  const wrong = baseline.filter(({ violations }) => violations.length > 0);
  if (options.json) {
    const sound = { seeds: used, violations: wrong };
    process.stdout.write(`${JSON.stringify({ mutants: results, baseline: sound })}\n`);
  } else {
    process.stdout.write(summary(results, used, wrong));
  }
  return exitCode(results, wrong);
}

/** 0: every mutant was caught, and the unchanged code showed no violation; otherwise 1. */
export function exitCode(
  results: readonly Pick<MutantResult, 'caughtBySeed'>[],
  wrong: readonly SeedResult[],
): number {
  return results.every(({ caughtBySeed }) => caughtBySeed !== null) && wrong.length === 0 ? 0 : 1;
}

async function huntMutant(
  options: MutantsOptions,
  mutant: Mutant,
  protocol: Protocol,
): Promise<MutantResult> {
  const { seeds, nodes } = options;
  const bundle = join(options.outdir, `${mutant.name}.mjs`);
  await bundleRunner({ ...options, outfile: bundle }, mutant);
  const found = await hunt({ bundle, protocol, first: 1, last: seeds, nodes, all: false, limitMs: LIMIT_MS });
  const last = found.at(-1);
  const violation = last?.violations[0];
  return {
    name: mutant.name,
    class: mutant.class,
    caughtBySeed: violation === undefined ? null : last!.seed,
    checker: violation?.checker ?? null,
    detail: violation?.detail ?? null,
    seeds: found.length,
    cpuSeconds: Math.round(10 * found.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0)) / 10,
  };
}

/** Runs the unchanged code: a violation that also occurs there is no evidence of a caught mutant. */
async function runBaseline(
  options: MutantsOptions,
  seedsUsed: ReadonlyMap<Protocol, number>,
): Promise<SeedResult[]> {
  const bundle = join(options.outdir, 'baseline.mjs');
  await bundleRunner({ ...options, outfile: bundle }, null);
  const results: SeedResult[] = [];
  for (const [protocol, last] of seedsUsed) {
    results.push(
      ...(await hunt({
        bundle,
        protocol,
        first: 1,
        last,
        nodes: options.nodes,
        all: true,
        limitMs: LIMIT_MS,
      })),
    );
  }
  return results;
}

function row({ name, caughtBySeed, checker, cpuSeconds, seeds }: MutantResult): string {
  const verdict = caughtBySeed === null ? `SURVIVES ${seeds} seeds` : `seed ${caughtBySeed}`;
  return `${name.padEnd(30)} ${verdict.padEnd(20)} ${(checker ?? '').padEnd(16)} ${cpuSeconds} s\n`;
}

function summary(results: readonly MutantResult[], used: number, wrong: readonly SeedResult[]): string {
  const caught = results.filter(({ caughtBySeed }) => caughtBySeed !== null).length;
  const lines = [`${caught} of ${results.length} mutants caught; unchanged code on seeds 1 to ${used}: `];
  lines.push(
    wrong.length === 0 ? 'no violation\n' : `violations by seeds ${wrong.map(({ seed }) => seed)}\n`,
  );
  return lines.join('');
}
