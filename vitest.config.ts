import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Run in isolation: they replace modules or globals, count the heap, or inspect ports that another test might take. */
const APART = [
  'node/forecast/prices/retention.test.ts',
  'node/protocol/hashers.test.ts',
  'node/rpc/specification.test.ts',
  'testnet/launcher/launcher.test.ts',
  'testnet/launcher/process-lock.test.ts',
];

/** Suites that take several CPU seconds each. CI runs them at low priority, so they must have no deadlines. */
const SLOW = [
  'node/agent/negotiation/negotiator.prop.test.ts',
  'node/agent/negotiation/welfare.test.ts',
  'node/analytics/baselines/*.prop.test.ts',
  'node/api/history/ageing.test.ts',
  'node/api/{authorities,membership,price,regulator/simulate-policy,statements/statement,upgrade}.test.ts',
  'node/cli/commands/genesis/genesis.test.ts',
  'node/cli/commands/key/keys.test.ts',
  'node/cli/commands/meters/simulate.test.ts',
  'node/cli/commands/simulate/*.test.ts',
  'node/cli/commands/{proof/certificate-file,prosumer/statement-command,regulator/policy-simulation}.test.ts',
  'node/core/omissions.test.ts',
  'node/feeds/{clearness,synthetic-year}.test.ts',
  'node/forecast/generated-files.test.ts',
  'node/forecast/prices/{forecaster,model}.test.ts',
  'node/forecast/pv/backtest.test.ts',
  'node/host/{corruption,crash-boundaries,disk-full}.test.ts',
  'node/household/statistics.test.ts',
  'node/library/simulate.test.ts',
  'node/market/clearing/{*.prop,mid-market-rate}.test.ts',
  'node/market/sharing/{collusion,sharing.prop}.test.ts',
  'node/market/{market.prop,true-up.prop,limits}.test.ts',
  'node/protocol/proof-check.test.ts',
  'node/protocol/state-store.prop.test.ts',
  'node/reports/chain/kpis.test.ts',
  'node/reports/statement/statement.test.ts',
  'node/services/chain/archive/archive.test.ts',
  'node/services/chain/deep-fork/*.test.ts',
  'node/services/setup/founding/late-founders.test.ts',
  'node/simulation/{engine,reference,swarm}/*.test.ts',
  'node/storage/level-{damage,salvage}.test.ts',
  'node/studies/**/*.test.ts',
  'scripts/bench/*.test.ts',
  'scripts/docs/man.test.ts',
  'scripts/fuzz/fuzz.test.ts',
  'scripts/mining/*.test.ts',
  'scripts/mutants/mutants.test.ts',
  'testnet/checks/stale.test.ts',
];
/** Slow, and run in isolation. */
const SLOW_APART = [
  'node/studies/policy.test.ts',
  'node/services/chain/archive/retention.test.ts',
  'node/simulation/engine/foresight.test.ts',
];

/** Tests that start a few nodes or other programs. */
const PROCESSES = ['**/*.e2e.test.ts', '**/*.long.test.ts'];
/** Slow suites that wait for timers, sockets or child processes; they run with the process tests. */
const REAL_TIME = [
  'node/api/history/history.test.ts',
  'node/metering/mqtt/{external,gateway,kills,open-readings}.test.ts',
  'node/p2p/{link-faults,network,relay}.test.ts',
  'node/services/{metering/meter-record,metering/meter-settlement,member/strategy-file}.test.ts',
  'node/storage/level-process.test.ts',
  'scripts/fuzz/runner.test.ts',
];
const UPGRADE = ['testnet/compatibility/upgrade.long.test.ts'];
/** These and the upgrade test sign with the release fixtures' keys, which only one process on a machine may hold. */
const COMPATIBILITY = ['testnet/compatibility/*.e2e.test.ts', 'testnet/compatibility/package.long.test.ts'];

/** Users of `sharedTestnet()`, in the order in which they run. The last one stops the testnet. */
const SHARED = [
  'testnet/e2e/kills.long.test.ts',
  'testnet/e2e/dashboard.e2e.test.ts',
  'testnet/deploy/compose/prometheus.e2e.test.ts',
  'testnet/e2e/chaos.e2e.test.ts',
  'testnet/e2e/shutdown.e2e.test.ts',
];
/** These need a testnet of their own. */
const OWN_TESTNET = ['testnet/e2e/orphans.e2e.test.ts', 'testnet/e2e/real-input.long.test.ts'];
const MAIN_JOB = ['testnet/e2e/demo.e2e.test.ts'];
const OPERATIONS = ['testnet/operations/*.long.test.ts'];
/** Half an hour of fault injection, for `npm run test:chaos`. */
const CHAOS = ['**/*.chaos.test.ts'];

/** Files that start first, in this order: the longest slow suites and process tests, and the testnets. */
const ORDER = [
  '/reference/model.test.ts',
  '/swarm/swarm.test.ts',
  ...['repair', 'join', 'members-only', 'warnings', 'negotiation', 'lessons'].map(
    (name) => `/${name}.long.test.ts`,
  ),
  '/mistakes.e2e.test.ts',
  '/simulate.e2e.test.ts',
  '/policy.e2e.test.ts',
  '/sealed.e2e.test.ts',
  ...SHARED,
];

class InOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification) => {
      const place = ORDER.findIndex((name) => moduleId.endsWith(name));
      return place < 0 ? ORDER.length : place;
    };
    return (await super.sort(files)).sort((a, b) => placeOf(a) - placeOf(b));
  }
}

/** These timeouts only end a test that hangs. */
const PATIENT = { testTimeout: 600_000, hookTimeout: 600_000 };
/** Beside a testnet, a low-priority test may get a twentieth of a core. */
const LOW_PRIORITY = { testTimeout: 2_400_000, hookTimeout: 2_400_000 };

/**
 * Files share their modules, because loading them anew took a fifth of the time. The V8 flags save CPU time in garbage
 * collection and optimisation.
 */
const SHARED_MODULES = {
  isolate: false,
  execArgv: [
    '--min-semi-space-size=32',
    '--max-semi-space-size=64',
    '--no-parallel-scavenge',
    '--max-inlined-bytecode-size-cumulative=100',
  ],
};

/** Projects of different groups never run at the same time. */
const serial = (groupOrder: number) => ({ ...PATIENT, maxWorkers: 1, sequence: { groupOrder } });

const PROJECTS = [
  {
    name: 'unit',
    include: ['node/**/*.test.ts', 'testnet/**/*.test.ts', 'scripts/**/*.test.ts'],
    exclude: [configDefaults.exclude, APART, SLOW, SLOW_APART, REAL_TIME, PROCESSES, CHAOS].flat(),
    ...SHARED_MODULES,
  },
  { name: 'unit-apart', include: APART, sequence: { groupOrder: 1 } },
  { name: 'slow', include: SLOW, exclude: SLOW_APART, ...SHARED_MODULES, ...LOW_PRIORITY },
  { name: 'slow-apart', include: SLOW_APART, ...LOW_PRIORITY },
  {
    name: 'processes',
    include: PROCESSES,
    exclude: [
      configDefaults.exclude,
      UPGRADE,
      COMPATIBILITY,
      SHARED,
      OWN_TESTNET,
      MAIN_JOB,
      OPERATIONS,
    ].flat(),
    ...PATIENT,
    // They mostly wait for market steps.
    maxWorkers: 4,
    sequence: { groupOrder: 2 },
  },
  { name: 'real-time', include: REAL_TIME, ...PATIENT, maxWorkers: 4, sequence: { groupOrder: 2 } },
  { name: 'compatibility', include: COMPATIBILITY, ...serial(3) },
  {
    name: 'testnets',
    include: [...SHARED, ...OWN_TESTNET],
    globalSetup: ['testnet/testing/shared-setup.ts'],
    ...serial(4),
  },
  { name: 'main', include: MAIN_JOB, ...serial(5) },
  { name: 'operations', include: OPERATIONS, ...serial(6) },
  { name: 'upgrade', include: UPGRADE, ...serial(7) },
  { name: 'chaos', include: CHAOS },
];

export default defineConfig({
  test: {
    maxWorkers: 2,
    sequence: { sequencer: InOrder },
    projects: PROJECTS.map((test) => ({ extends: true, test })),
    coverage: { include: ['node/**/*.ts'], exclude: ['**/testing/**'], reporter: ['text-summary', 'html'] },
    setupFiles: ['scripts/testing/setup.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
