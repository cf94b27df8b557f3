/** Records the CPU time of each file's tests and hooks. Imports and child processes are not included. */
import { beforeAll } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads fixture names from this pattern.
beforeAll(({}, file) => {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    file.meta.cpuSeconds = (user + system) / 1e6;
  };
});
