/** For tests only: cleans up after a network of real processes. */
import { rmSync } from 'node:fs';
import { basename } from 'node:path';
import { type RunnerTask, TestRunner } from 'vitest';
import { keepLogs } from './logs.ts';

function hasFailed(task: RunnerTask): boolean {
  return task.result?.state === 'fail' || (task.type === 'suite' && task.tasks.some(hasFailed));
}

/** Deletes the folder. If a test or hook of the current file has failed, its logs are kept. */
export function removeNetworkFolder(dir: string): void {
  const { file } = TestRunner.getCurrentSuite();
  if (hasFailed(file)) keepLogs(dir, basename(file.name, '.test.ts'));
  rmSync(dir, { recursive: true, force: true });
}
