/** Repeats a release's probes with the current build. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { changedValues } from './compare.ts';
import { FOUNDED, type Release, readRecorded, testnetVersions, unpackFixture } from './fixture.ts';
import { FOUNDED_PROBES } from './founded-probes.ts';
import { type Answers, PROBES, type ProbeName } from './probes.ts';
import { createProgram, type Program } from './program.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Probes that run in this order, after the nodes have been down for `downtimeMs`. */
interface Visit {
  probes: string[];
  downtimeMs?: number;
}

/** The testnet fixtures whose release could answer a probe. */
export function listVersionsWith(probe: ProbeName): string[] {
  return testnetVersions().filter((version) => probe in readRecorded<object>(version, 'answers'));
}

/** Runs `use` on a fresh copy of a fixture. `resume` gives the current build, after a downtime of the nodes. */
export async function withFixture<T>(
  version: string,
  use: (resume: (downtimeMs?: number) => Program) => Promise<T>,
): Promise<T> {
  const { stoppedMs } = readRecorded<Release>(version, 'release');
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-compatibility-'));
  try {
    unpackFixture(version, folder);
    return await use((downtimeMs = 0) => createProgram(ROOT, folder, stoppedMs + downtimeMs));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Makes the visits to one copy of a fixture, and returns every difference from the release's answers. */
export function findDifferences(version: string, ...visits: Visit[]): Promise<string[]> {
  const known: Record<string, (program: Program) => Promise<Answers>> =
    version === FOUNDED ? FOUNDED_PROBES : PROBES;
  const answers = readRecorded<Record<string, Answers>>(version, 'answers');

  return withFixture(version, async (resume) => {
    const differences: string[] = [];
    for (const { probes, downtimeMs } of visits) {
      for (const name of probes) {
        const current = await known[name]!(resume(downtimeMs));
        differences.push(...changedValues(answers[name]!.values, current.values ?? {}, name));
      }
    }
    return differences;
  });
}
