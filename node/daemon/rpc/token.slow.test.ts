import { cpSync, existsSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { watchFolder } from '../../platform/files/folder-watch.ts';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { createToken } from './token.ts';

it('deletes nothing in a copy that has replaced its folder', async () => {
  const dir = join(scratchFile().dir, 'n01');
  mkdirSync(dir);
  onTestFinished(watchFolder(dir, () => {}));
  const token = createToken(join(dir, 'token'));
  await token.publish();

  renameSync(dir, `${dir}-old`);
  cpSync(`${dir}-old`, dir, { recursive: true });
  await token.withdraw();

  expect(existsSync(join(dir, 'token'))).toBe(true);
});
