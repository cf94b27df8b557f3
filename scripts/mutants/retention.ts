/**
 * Plants a leak of 10 kB per block and runs the retention test. Exit code 1: its check of bytes missed the leak.
 *
 * Usage: npm run mutants:retention
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startVitest } from 'vitest/node';
import { LEAK } from './leak.ts';
import { mutate } from './plant.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const plant = {
  name: 'plant',
  load: (path: string) => (path === join(root, LEAK.file) ? mutate(root, LEAK) : null),
};
const vitest = await startVitest(
  'test',
  [],
  {
    root,
    config: false,
    watch: false,
    include: ['node/daemon/store/chain/archive/retention.isolated.slow.test.ts'],
    testNamePattern: 'advances',
    setupFiles: ['scripts/testing/setup.ts'],
    testTimeout: 600_000,
  },
  { plugins: [plant] },
);
const errors = vitest.state
  .getTestModules()
  .flatMap((module) => [...module.children.allTests()])
  .flatMap((test) => test.result().errors ?? []);
await vitest.close();
const caught = errors.find(({ message }) => message.startsWith('bytes per block'));
process.stdout.write(`${LEAK.name}: ${caught === undefined ? 'SURVIVED' : `caught (${caught.message})`}\n`);
process.exitCode = caught === undefined ? 1 : 0;
