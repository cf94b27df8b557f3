import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Run in isolation: they replace modules or globals, count the heap, or inspect ports that another test might take. */
const APART = [
  'node/services/chain/archive/retention.test.ts',
  'node/forecast/prices/retention.test.ts',
  'node/simulation/engine/foresight.test.ts',
  'node/protocol/hashers.test.ts',
  'node/rpc/specification.test.ts',
  'testnet/launcher/launcher.test.ts',
  'testnet/launcher/process-lock.test.ts',
];

/** In-process suites that take several seconds each; part of `npm run test:long`. */
const SLOW = [
  'node/agent/dispatch.prop.test.ts',
  'node/agent/negotiation/welfare.test.ts',
  'node/api/history/ageing.test.ts',
  'node/cli/commands/key/keys.test.ts',
  'node/cli/commands/simulate/*.test.ts',
  'node/forecast/prices/{forecaster,model}.test.ts',
  'node/forecast/pv/backtest.test.ts',
  'node/host/{corruption,crash-boundaries,disk-full}.test.ts',
  'node/household/statistics.test.ts',
  'node/market/clearing/{auction.prop,mid-market-rate}.test.ts',
  'node/metering/mqtt/{external,kills}.test.ts',
  'node/p2p/{link-faults,network,relay}.test.ts',
  'node/protocol/state-store.prop.test.ts',
  'node/simulation/reference/model.test.ts',
  'node/simulation/swarm/swarm.test.ts',
  'node/storage/level-{damage,process}.test.ts',
  'node/studies/forecast/{prices,pv}.test.ts',
  'node/studies/mining/cells.test.ts',
  'node/studies/objectives/response.test.ts',
  'scripts/bench/five-years.test.ts',
  'scripts/fuzz/{fuzz,runner}.test.ts',
  'scripts/mutants/mutants.test.ts',
];

/** Tests that start nodes and other programs; part of `npm run test:long`. */
const PROCESSES = '**/*.e2e.test.ts';
const LONG = '**/*.long.test.ts';
/**
 * Process tests that run one at a time: each testnet takes up to a core, and three of them starve each other on two slow
 * ones. The package test shares the upgrade test's keys.
 */
const TESTNETS = [
  'testnet/compatibility/package.long.test.ts',
  'testnet/deploy/compose/prometheus.e2e.test.ts',
  'testnet/e2e/{chaos,dashboard,demo,orphans}.e2e.test.ts',
  'testnet/e2e/{kills,real-input}.long.test.ts',
];
/** Opens released data folders with real processes; part of `npm test`. */
const COMPATIBILITY = 'testnet/compatibility/*.e2e.test.ts';
/** Runs alone: it signs with the release fixture's keys, which only one process on a machine may hold. */
const UPGRADE = 'testnet/compatibility/upgrade.long.test.ts';
/** Runs alone: ten nodes must start and report on time. */
const WALK_THROUGH = 'testnet/operations/walk-through.long.test.ts';
/** Half an hour of fault injection, for `npm run test:chaos`. */
const CHAOS = '**/*.chaos.test.ts';

/** The longest process tests start first. */
const FIRST = ['join', 'lessons', 'negotiation', 'repair', 'sealed', 'policy'];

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
  maxWorkers: 2,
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
          exclude: [...configDefaults.exclude, ...APART, ...SLOW, PROCESSES, LONG, CHAOS],
          // Loading the modules anew for each file took a fifth of the time.
          isolate: false,
        },
      },
      // These share the cores with a testnet; the timeout only ends a test that hangs.
      { extends: true, test: { name: 'slow', include: SLOW, isolate: false, testTimeout: 600_000 } },
      { extends: true, test: { name: 'compatibility', include: [COMPATIBILITY] } },
      // After the others, which start testnets too.
      { extends: true, test: { name: 'unit-apart', include: APART, sequence: { groupOrder: 2 } } },
      {
        extends: true,
        test: {
          name: 'processes',
          include: [PROCESSES],
          exclude: [...configDefaults.exclude, COMPATIBILITY, ...TESTNETS],
          ...WITH_PROCESSES,
        },
      },
      {
        extends: true,
        test: {
          name: 'long',
          include: [LONG],
          exclude: [...configDefaults.exclude, UPGRADE, WALK_THROUGH, ...TESTNETS],
          ...WITH_PROCESSES,
        },
      },
      {
        extends: true,
        test: {
          name: 'testnets',
          include: TESTNETS,
          ...WITH_PROCESSES,
          maxWorkers: 1,
          sequence: { groupOrder: 4 },
        },
      },
      {
        extends: true,
        test: { name: 'upgrade', include: [UPGRADE], ...WITH_PROCESSES, sequence: { groupOrder: 3 } },
      },
      {
        extends: true,
        test: { name: 'operations', include: [WALK_THROUGH], ...WITH_PROCESSES, sequence: { groupOrder: 5 } },
      },
      { extends: true, test: { name: 'chaos', include: [CHAOS] } },
    ],
    coverage: { include: ['node/**/*.ts'], exclude: ['**/testing/**'], reporter: ['text-summary', 'html'] },
    setupFiles: ['scripts/testing/setup.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
