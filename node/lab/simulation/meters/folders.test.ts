import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { scratchFile } from '../../../platform/files/testing/scratch.ts';
import { watchMeterFolders } from './folders.ts';

it.each(['testnet', 'dataDir'])('does not take a mistyped %s for a lost folder', (option) => {
  const { dir } = scratchFile();
  const onGone = vi.fn();

  watchMeterFolders({ [option]: join(dir, 'typo'), state: join(dir, 'typo/state') }, onGone)();

  expect(onGone).not.toHaveBeenCalled();
  expect(readdirSync(dir)).toEqual([]);
});
