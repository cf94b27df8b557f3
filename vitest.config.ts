import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { createCpuReporter } from './scripts/testing/cpu-reporter.ts';
import { assignFiles } from './scripts/testing/groups.ts';
import { createProgressReporter } from './scripts/testing/progress-reporter.ts';
import { createRunningReporter } from './scripts/testing/running-reporter.ts';
import { createSkipReporter } from './scripts/testing/skip-reporter.ts';

const fromRoot = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const withSuffix = (suffix: string) => [`{node,testnet,scripts}/**/*${suffix}.test.ts`];
const without = (suffix: string) => [...configDefaults.exclude, ...withSuffix(suffix)];

/** `npm test` names only the files that fail. */
const IS_QUIET = process.env.npm_lifecycle_event === 'test';

/** Vitest ignores these options if there is a custom sequencer. */
const IS_SHUFFLED = process.argv.some((word) => /^--sequence\.shuffle(\.files)?(=true)?$/.test(word));

/** A worker, with its modules, is reused only while the project stays the same. */
const compareProjects = (a: TestSpecification, b: TestSpecification) =>
  a.project.name.localeCompare(b.project.name);

/** Starts files in the order of their groups. Of the fast files, the longest goes first. */
class InOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const order = ['testnet/e2e/catch-up.test.ts', ...assignFiles().keys()];
    const places = new Map(order.map((file, place) => [fromRoot(file), place]));
    const findPlace = ({ moduleId }: TestSpecification) => places.get(moduleId) ?? order.length;

    return (await super.sort(files)).sort((a, b) => compareProjects(a, b) || findPlace(a) - findPlace(b));
  }
}

/** Starts each project's files in an order that depends only on the seed. */
class Shuffled extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root, sequence } = this.ctx.config;
    const draw = ({ moduleId }: TestSpecification) =>
      hash('sha256', `${sequence.seed} ${posix.relative(root, moduleId)}`);

    this.ctx.logger.log(`Files are shuffled with --sequence.seed=${sequence.seed}`);
    return files.toSorted((a, b) => compareProjects(a, b) || draw(a).localeCompare(draw(b)));
  }
}

/** These timeouts only end a test that hangs. */
const PATIENT = { testTimeout: 600_000, hookTimeout: 600_000 };

/**
 * Files share their modules, because loading them anew took a fifth of the time. The V8 flags save CPU time in garbage
 * collection and optimisation.
 */
const SHARED_MODULES = {
  isolate: false,
  setupFiles: ['scripts/testing/own-state.ts'],
  execArgv: [
    '--min-semi-space-size=32',
    '--max-semi-space-size=64',
    '--no-parallel-scavenge',
    '--max-inlined-bytecode-size-cumulative=100',
  ],
};

/** Fast tests end before most optimising and collecting pays off. These V8 flags save about 8% of their CPU time. */
const SHORT_RUN_FLAGS = ['--initial-old-space-size=512', '--no-flush-bytecode', '--single-threaded-gc'];

/** The projects of `npm test`. The console writes straight to the standard streams, where stray output is noticed. */
const FAST = {
  setupFiles: ['scripts/testing/no-output.ts', 'scripts/testing/own-folders.ts'],
  disableConsoleIntercept: true,
};

/** Networks run after the other tests, and one at a time unless their group allows more. */
const NETWORKS = { ...PATIENT, maxWorkers: 1, sequence: { groupOrder: 1 } };

/** docs/CONTRIBUTING.md says which suffix a test needs. */
const PROJECTS = [
  {
    name: 'unit',
    include: withSuffix(''),
    exclude: without('.{isolated,slow,e2e,chaos}'),
    ...SHARED_MODULES,
    ...FAST,
    setupFiles: [...SHARED_MODULES.setupFiles, ...FAST.setupFiles],
    execArgv: [...SHARED_MODULES.execArgv, ...SHORT_RUN_FLAGS],
  },
  { name: 'unit-isolated', include: withSuffix('.isolated'), ...FAST },
  {
    name: 'slow',
    include: withSuffix('.slow'),
    exclude: without('.isolated.slow'),
    ...SHARED_MODULES,
    ...PATIENT,
  },
  { name: 'slow-isolated', include: withSuffix('.isolated.slow'), ...PATIENT },
  { name: 'e2e', include: withSuffix('.e2e'), globalSetup: ['testnet/testing/shared-setup.ts'], ...NETWORKS },
  { name: 'chaos', include: withSuffix('.chaos'), ...NETWORKS },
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

    const {
      WATTMESH_SKIPPED: ciSkipList,
      CI_RUNNING_TESTS: runningList,
      WATTMESH_TEST_CPU: wantsCpu,
    } = process.env;
    vitest.config.reporters.push(createSkipReporter(vitest, ciSkipList));
    if (wantsCpu || ciSkipList) vitest.config.reporters.push(createCpuReporter(vitest));
    if (IS_QUIET && process.stdout.isTTY) vitest.config.reporters.push(createProgressReporter());
    if (runningList) vitest.config.reporters.push(createRunningReporter(runningList));
  },
};

export default defineConfig({
  plugins: [relativeImports, summaries],
  test: {
    maxWorkers: 2,
    // Keeps transformed sources between runs, by their content.
    fsModuleCache: true,
    fsModuleCachePath: process.env.WATTMESH_TEST_CACHE ?? fromRoot('node_modules/.vite/modules'),
    // As in the bundles. yargs lays out help for every command that it runs, which took up to half of a command's test.
    alias: { 'string-width': fromRoot('node/cli/help-width.ts') },
    server: { deps: { inline: [/node_modules\/(yargs\/(index|lib)|cliui\/index|wrap-ansi\/)/] } },
    ...(IS_QUIET && { reporters: ['minimal', ...(process.env.GITHUB_ACTIONS ? ['github-actions'] : [])] }),
    sequence: { sequencer: IS_SHUFFLED ? Shuffled : InOrder },
    projects: PROJECTS.map((test) => ({ extends: true, test })),
    coverage: { include: ['node/**/*.ts'], exclude: ['**/testing/**'], reporter: ['text-summary', 'html'] },
    setupFiles: ['scripts/testing/setup.ts', 'scripts/testing/cpu-time.ts'],
    expect: { poll: { timeout: 60_000 } },
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
});
