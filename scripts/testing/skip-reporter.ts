import { appendFileSync, readFileSync } from 'node:fs';
import type { Reporter, TestModule, TestSuite, Vitest } from 'vitest/node';

/** Each variable that names a folder of third-party files, and how a test's source refers to that folder. */
const DATA_FOLDERS = { WATTMESH_TEST_DATA: 'dataFile(', WATTMESH_TEST_CASES: 'env.WATTMESH_TEST_CASES' };

/** A skipped suite stands for all its tests. */
function listSkipped(parent: TestModule | TestSuite): string[] {
  return [...parent.children].flatMap((child) => {
    if (child.options.mode === 'skip') return [`${child.module.relativeModuleId}: ${child.fullName}`];
    return child.type === 'suite' ? listSkipped(child) : [];
  });
}

function listRemedies(modules: TestModule[]): string[] {
  // A long mode waits for the variable in its title, not for a file.
  const sources = modules
    .filter((module) => listSkipped(module).some((title) => !title.includes('skipped without WATTMESH_')))
    .map(({ moduleId }) => readFileSync(moduleId, 'utf8'));

  return Object.entries(DATA_FOLDERS)
    .filter(([, mention]) => sources.some((source) => source.includes(mention)))
    .map(
      ([name]) => `Put the missing files in the folder ${name}; see docs/CONTRIBUTING.md#third-party-data`,
    );
}

/** Says what was skipped and how to get its data. With `path`, appends that to the file which `.ci/run` prints last. */
export function createSkipReporter(vitest: Vitest, path: string | undefined): Reporter {
  return {
    onTestRunEnd(modules, _errors, reason) {
      // A filter and an interruption also mark tests as skipped.
      if (vitest.getGlobalTestNamePattern() || reason === 'interrupted') return;

      const incomplete = modules.filter((module) => listSkipped(module).length > 0);
      if (incomplete.length === 0) return;

      const lines = [...incomplete.flatMap(listSkipped).sort(), ...listRemedies(incomplete)];
      if (path) appendFileSync(path, `${lines.join('\n')}\n`);
      else vitest.logger.log(['Skipped:', ...lines].join('\n  '));
    },
  };
}
