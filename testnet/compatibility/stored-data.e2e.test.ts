/** The current build opens what each release stored, and reports what that release reported. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { build } from '../testing/daemon.ts';
import { changedValues, coversTopic, missingNames } from './testing/compare.ts';
import { FOUNDED, type Release, readRecorded, testnetVersions, unpackFixture } from './testing/fixture.ts';
import { FOUNDED_PROBES } from './testing/founded-probes.ts';
import { type Answers, PROBES, type ProbeName } from './testing/probes.ts';
import { createProgram, type Program } from './testing/program.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Two days of the community's calendar: well within the retention of readings. */
const DOWNTIME_MS = 600_000;

beforeAll(build);

/** Unpacks the fixture for each test of the enclosing suite. */
function useFixture<Name extends string>(
  version: string,
  probes: Record<Name, (program: Program) => Promise<Answers>>,
) {
  const { stoppedMs } = readRecorded<Release>(version, 'release');
  const answers = readRecorded<Record<Name, Answers>>(version, 'answers');
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'wattmesh-compatibility-'));
    unpackFixture(version, folder);
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  async function differences(name: Name, nowMs = stoppedMs): Promise<string[]> {
    const released = answers[name];
    const current = await probes[name](createProgram(ROOT, folder, nowMs));
    return [
      ...changedValues(released.values, current.values ?? {}, name),
      ...missingNames(released.names ?? {}, current.names ?? {}),
      ...missingNames(released.filters ?? {}, current.filters ?? {}, coversTopic),
    ];
  }

  return { stoppedMs, answers, differences };
}

describe('the files of a founded community', () => {
  const { differences } = useFixture(FOUNDED, FOUNDED_PROBES);

  it.each<[string, keyof typeof FOUNDED_PROBES]>([
    [
      "starts the bookkeeper's node, with the same chain, closed month, CSV columns and JSON fields",
      'bookkeeper',
    ],
    ['accepts the founding file and the signed requests', 'founding'],
    ["restores the backup and starts the newcomer's node", 'backup'],
    ['verifies the proofs', 'proofs'],
    ['studies the community file, with the same CSV columns and JSON fields', 'study'],
    ['keeps the CSV columns and JSON fields of simulations', 'presetOutputs'],
  ])('%s', async (_, name) => {
    expect(await differences(name)).toEqual([]);
  });
});

describe.each(testnetVersions())('the files of release %s', (version) => {
  const { stoppedMs, answers, differences } = useFixture(version, PROBES);

  it('starts the miner and the light node twice, with the same chain, statements and readings', async () => {
    for (const nowMs of [stoppedMs, stoppedMs + DOWNTIME_MS]) {
      expect(await differences('miner', nowMs)).toEqual([]);
      expect(await differences('light', nowMs)).toEqual([]);
    }
    expect(await differences('readings', stoppedMs + DOWNTIME_MS)).toEqual([]);
  });

  if ('joined' in answers) {
    it('starts a node that joined from a checkpoint', async () => {
      expect(await differences('joined')).toEqual([]);
    });
  }

  it.each<[string, ProbeName]>([
    ['exports the readings before any start', 'readings'],
    ['decrypts the keys', 'keys'],
    ['verifies the proofs', 'proofs'],
    ['restores the backup to a node that synchronises and keeps its MQTT topics', 'backup'],
    ['loads the strategy, and keeps the CSV columns and JSON fields of node commands', 'nodeOutputs'],
    ['runs the clearing rule, and keeps the CSV columns and JSON fields of simulations', 'studyOutputs'],
  ])('%s', async (_, name) => {
    expect(await differences(name)).toEqual([]);
  });
});
