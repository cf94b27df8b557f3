import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** They replace modules or what all modules share, or look at ports that a test beside them might take. */
const APART = [
  'node/simulation/engine/foresight.test.ts',
  'node/protocol/hashers.test.ts',
  'node/rpc/specification.test.ts',
  'testnet/launcher/launcher.test.ts',
  'testnet/launcher/process-lock.test.ts',
];

/** They start nodes and other programs. */
const PROCESSES = '**/*.e2e.test.ts';
/** More of them, for `npm run test:long`: what a change must pass, but not each `npm test`. */
const LONG = '**/*.long.test.ts';
/** Half an hour of faults, for `npm run test:chaos`. */
const CHAOS = '**/*.chaos.test.ts';

/** The longest tests with processes begin first. */
const FIRST = ['join', 'dashboard', 'demo', 'lessons', 'negotiation', 'chaos', 'repair', 'sealed', 'policy'];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification) => {
      const place = FIRST.findIndex((name) => moduleId.includes(`/${name}.`));
      return place < 0 ? FIRST.length : place;
    };
    return (await super.sort(files)).sort((a, b) => placeOf(a) - placeOf(b));
  }
}

const WITH_PROCESSES = {
  // Testnets mostly wait.
  maxWorkers: 4,
  // Vitest wants a group for each number of workers.
  sequence: { groupOrder: 1 },
  // Where others use the machine, programs take long to start.
  testTimeout: 600_000,
  hookTimeout: 600_000,
};

export default defineConfig({
  test: {
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['node/**/*.test.ts', 'testnet/**/*.test.ts', 'scripts/**/*.test.ts'],
          exclude: [...configDefaults.exclude, ...APART, PROCESSES, LONG, CHAOS],
          // Loading the modules anew for each file took a fifth of the time.
          isolate: false,
        },
      },
      // After the others, which start testnets too.
      { extends: true, test: { name: 'unit-apart', include: APART, sequence: { groupOrder: 2 } } },
      { extends: true, test: { name: 'processes', include: [PROCESSES], ...WITH_PROCESSES } },
      { extends: true, test: { name: 'long', include: [LONG], ...WITH_PROCESSES } },
      { extends: true, test: { name: 'chaos', include: [CHAOS] } },
    ],
    setupFiles: ['scripts/testing/setup.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
