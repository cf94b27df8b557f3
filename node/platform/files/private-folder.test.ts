import { chmodSync, chownSync, statSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { restrictToOwner } from './private-folder.ts';
import { scratchFile } from './testing/scratch.ts';

function restrict(mode, prepare = (_dir) => {}) {
  const { dir } = scratchFile();
  chmodSync(dir, mode);
  prepare(dir);

  restrictToOwner(dir);
  return statSync(dir).mode & 0o7777;
}

it.each([0o755, 0o775, 0o750, 0o701])('closes an own folder of mode %i', (mode) => {
  expect(restrict(mode)).toBe(0o700);
});

it('leaves a home folder and a shared one alone', () => {
  onTestFinished(() => void vi.unstubAllEnvs());

  expect(restrict(0o755, (dir) => vi.stubEnv('HOME', `${dir}/`))).toBe(0o755);
  expect(restrict(0o1777)).toBe(0o1777);
});

it.skipIf(process.geteuid?.() !== 0)("leaves another user's folder alone, such as a volume's root", () => {
  expect(restrict(0o2775, (dir) => chownSync(dir, 1000, 1000))).toBe(0o2775);
});
