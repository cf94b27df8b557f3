import type { Reporter } from 'vitest/node';

/** Counts the finished files on one line of a terminal, which the next output overwrites. */
export function createProgressReporter(): Reporter {
  let total = 0;
  let finished = 0;

  return {
    onTestRunStart(files) {
      total = files.length;
      finished = 0;
    },
    onTestModuleEnd() {
      finished++;
      process.stdout.clearLine(0);
      if (finished < total) process.stdout.write(`${finished} of ${total} files\r`);
    },
  };
}
