import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import {
  HEAP_GROWTH,
  LESS_INLINING,
  ONE_WORKER_THREAD,
  PACED_FLAGS,
  SERIAL_SCAVENGE,
} from './runtime-settings.ts';

const start = (flags) => spawnSync(process.execPath, [...flags, '--eval', ''], { encoding: 'utf8' });

it('this version of V8 knows every flag', () => {
  const flags = [
    LESS_INLINING,
    SERIAL_SCAVENGE,
    ONE_WORKER_THREAD,
    ...Object.values(HEAP_GROWTH),
    ...PACED_FLAGS,
  ];

  expect(start(flags)).toMatchObject({ status: 0, stderr: '' });
  expect(start(['--heap-growing-per-cent=30']).stderr).toContain('bad option');
});
