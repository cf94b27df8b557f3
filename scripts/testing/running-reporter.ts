import { writeFileSync } from 'node:fs';
import type { Reporter } from 'vitest/node';

/** Keeps the names of the running test files in a file, which `.ci/run` prints when a stage times out. */
export function createRunningReporter(path: string): Reporter {
  const running = new Set<string>();
  const save = (): void => writeFileSync(path, [...running].join(' '));

  return {
    onTestModuleQueued({ relativeModuleId }) {
      running.add(relativeModuleId);
      save();
    },
    onTestModuleEnd({ relativeModuleId }) {
      running.delete(relativeModuleId);
      save();
    },
  };
}
