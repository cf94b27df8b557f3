/** Repeats a release's probes with the current build. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { changedValues, coversTopic, missingNames } from './compare.ts';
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

/** Makes the visits to one fresh copy of a fixture, and returns every difference from the release's answers. */
export async function findDifferences(version: string, ...visits: Visit[]): Promise<string[]> {
  const known: Record<string, (program: Program) => Promise<Answers>> =
    version === FOUNDED ? FOUNDED_PROBES : PROBES;
  const { stoppedMs } = readRecorded<Release>(version, 'release');
  const answers = readRecorded<Record<string, Answers>>(version, 'answers');

  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-compatibility-'));
  try {
    unpackFixture(version, folder);

    const differences: string[] = [];
    for (const { probes, downtimeMs = 0 } of visits) {
      for (const name of probes) {
        const released = answers[name]!;
        const current = await known[name]!(createProgram(ROOT, folder, stoppedMs + downtimeMs));
        differences.push(
          ...changedValues(released.values, current.values ?? {}, name),
          ...missingNames(released.names ?? {}, current.names ?? {}),
          ...missingNames(released.filters ?? {}, current.filters ?? {}, coversTopic),
        );
      }
    }
    return differences;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
