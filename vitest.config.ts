import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { createCpuReporter } from './scripts/testing/cpu-reporter.ts';
import { createSkipReporter } from './scripts/testing/skip-reporter.ts';

const fromRoot = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const withSuffix = (suffix: string) => [`{node,testnet,scripts}/**/*${suffix}.test.ts`];

/** Run in a process of their own: they replace modules or globals, count the heap, or inspect ports. */
const ISOLATED = withSuffix('.isolated');
/** Take several CPU seconds each. CI runs them at low priority, so they must have no deadlines. */
const SLOW = withSuffix('.slow');
const SLOW_ISOLATED = withSuffix('.isolated.slow');
/** Slow, and wait for timers, sockets or child processes. */
const REAL_TIME = withSuffix('.realtime');
/** Start a few nodes or other programs. */
const PROCESSES = withSuffix('.{e2e,long}');
/** Need a whole testnet: `sharedTestnet()` or their own. */
const TESTNETS = withSuffix('.testnet');
/**
 * These start a testnet of their own, one at a time. Linux can share the CPU by session, so nodes that a test starts
 * itself, all in one session, starve beside a launcher's nodes, which have one each.
 */
const OWN_TESTNETS = ['remote-report', 'real-input', 'orphans'].map(
  (name) => `testnet/e2e/${name}.testnet.test.ts`,
);
/** An hour of fault injection, for `npm run test:chaos`. */
const CHAOS = withSuffix('.chaos');

// Process tests that have a CI stage of their own.
const MAIN_JOB = ['testnet/e2e/demo.e2e.test.ts'];
const OPERATIONS = ['testnet/operations/walk-through.e2e.test.ts'];
const ROUTERS = ['testnet/operations/behind-routers.e2e.test.ts'];
/** Faults injected from outside, into nodes in network namespaces. */
const LINES = withSuffix('.lines.long');
const UPGRADE = ['testnet/compatibility/upgrade.e2e.test.ts'];
/** These sign with the release fixtures' keys, which only one process on a machine may hold. */
const COMPATIBILITY = ['testnet/compatibility/*.{e2e,long}.test.ts'];

/** Files that start first, in this order: the longest ones, then the users of `sharedTestnet()`, the last of which stops it. */
const ORDER = [
  '/e2e/catch-up.test.ts',
  ...['reference/model', 'swarm/swarm'].map((name) => `/${name}.slow.test.ts`),
  ...['repair', 'join', 'members-only', 'warnings', 'negotiation', 'lessons'].map(
    (name) => `/${name}.long.test.ts`,
  ),
  ...['mistakes', 'simulate', 'sealed'].map((name) => `/${name}.e2e.test.ts`),
  ...['kills', 'dashboard', 'prometheus', 'chaos', 'timeline', 'shutdown'].map(
    (name) => `/${name}.testnet.test.ts`,
  ),
  ...OWN_TESTNETS,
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

/** Sets one limit for `expect.poll`, `vi.waitFor` and our own waits. Vitest's second is too short on a busy machine. */
const waitAtMost = (timeout: number) => ({
  expect: { poll: { timeout } },
  env: { WATTMESH_TEST_WAIT_MS: String(timeout) },
});

/** These timeouts only end a test that hangs. */
const PATIENT = { testTimeout: 600_000, hookTimeout: 600_000 };
/** Beside a testnet, a low-priority test may get only a fiftieth of a core, so it must set no timeout of its own. */
const LOW_PRIORITY = { testTimeout: 4_800_000, hookTimeout: 4_800_000, ...waitAtMost(1_800_000) };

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

/** Fast tests end before most optimising and collecting pays off. These V8 flags save about 8% of their CPU time. */
const SHORT_RUN_FLAGS = [
  '--initial-old-space-size=512',
  '--no-flush-bytecode',
  '--single-threaded-gc',
  // Later versions lack this flag.
  ...(process.version.startsWith('v20.') ? ['--interrupt-budget=500000'] : []),
];

/** The projects of `npm test`. The console writes straight to the standard streams, where stray output is noticed. */
const FAST = {
  setupFiles: ['scripts/testing/no-output.ts', 'scripts/testing/cpu-time.ts'],
  disableConsoleIntercept: true,
};

/** Projects of different groups never run at the same time. */
const serial = (groupOrder: number) => ({ ...PATIENT, maxWorkers: 1, sequence: { groupOrder } });

const PROJECTS = [
  {
    name: 'unit',
    include: withSuffix(''),
    exclude: [configDefaults.exclude, ISOLATED, SLOW, REAL_TIME, PROCESSES, TESTNETS, CHAOS].flat(),
    ...SHARED_MODULES,
    ...FAST,
    execArgv: [...SHARED_MODULES.execArgv, ...SHORT_RUN_FLAGS],
  },
  { name: 'unit-isolated', include: ISOLATED, ...FAST },
  { name: 'slow', include: SLOW, exclude: SLOW_ISOLATED, ...SHARED_MODULES, ...LOW_PRIORITY },
  { name: 'slow-isolated', include: SLOW_ISOLATED, ...LOW_PRIORITY },
  {
    name: 'processes',
    include: PROCESSES,
    exclude: [configDefaults.exclude, COMPATIBILITY, MAIN_JOB, OPERATIONS, ROUTERS, LINES].flat(),
    ...PATIENT,
    // They mostly wait for market steps.
    maxWorkers: 4,
    sequence: { groupOrder: 2 },
  },
  { name: 'real-time', include: REAL_TIME, ...PATIENT, maxWorkers: 4, sequence: { groupOrder: 2 } },
  { name: 'compatibility', include: COMPATIBILITY, exclude: UPGRADE, ...serial(3) },
  {
    name: 'testnets',
    include: TESTNETS,
    exclude: [configDefaults.exclude, OWN_TESTNETS].flat(),
    globalSetup: ['testnet/testing/shared-setup.ts'],
    ...serial(4),
  },
  { name: 'own-testnets', include: OWN_TESTNETS, ...serial(5) },
  { name: 'main', include: MAIN_JOB, ...serial(6) },
  { name: 'operations', include: OPERATIONS, ...serial(7) },
  { name: 'upgrade', include: UPGRADE, ...serial(8) },
  { name: 'routers', include: ROUTERS, ...serial(9), testTimeout: 1_500_000 },
  { name: 'lines', include: LINES, ...serial(10), maxWorkers: 2 },
  { name: 'chaos', include: CHAOS },
];

/** Our imports name their files in full. Vite's resolver would pass each of them to another thread. */
const relativeImports: Plugin = {
  name: 'relative-imports',
  enforce: 'pre',
  resolveId(source, importer) {
    if (importer === undefined || !/^\..*\.ts$/.test(source)) return null;

    const path = posix.join(posix.dirname(importer), source);
    return existsSync(path) ? path : null;
  },
};

/** Adds to the reporters that Vitest or the command line chose. */
const summaries: Plugin = {
  name: 'summaries',
  configureVitest({ vitest, project }) {
    // Every project inherits this plugin.
    if (project !== vitest.projects[0]) return;

    const { WATTMESH_SKIPPED: ciSkipList, WATTMESH_TEST_CPU: wantsCpu } = process.env;
    vitest.config.reporters.push(createSkipReporter(vitest, ciSkipList));
    if (wantsCpu || ciSkipList) vitest.config.reporters.push(createCpuReporter(vitest));
  },
};

export default defineConfig({
  plugins: [relativeImports, summaries],
  test: {
    maxWorkers: 2,
    // Keeps transformed sources between runs, by their content.
    experimental: { fsModuleCache: true, fsModuleCachePath: fromRoot('node_modules/.vite/modules') },
    // As in the bundles. yargs lays out help for every command that it runs, which took up to half of a command's test.
    alias: { 'string-width': fromRoot('node/cli/help-width.ts') },
    server: { deps: { inline: [/node_modules\/(yargs\/(index|lib)|cliui\/index|wrap-ansi\/)/] } },
    sequence: { sequencer: InOrder },
    projects: PROJECTS.map((test) => ({ extends: true, test })),
    coverage: { include: ['node/**/*.ts'], exclude: ['**/testing/**'], reporter: ['text-summary', 'html'] },
    setupFiles: ['scripts/testing/setup.ts'],
    ...waitAtMost(60_000),
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
