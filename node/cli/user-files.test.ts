/** Size limits and encodings of the files that commands take. */
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isKeystoreFile } from '../daemon/setup/keys/keys-file.ts';
import { findPassword } from '../daemon/setup/keys/password.ts';
import { readGenesis } from '../daemon/store/chain/open-chain.ts';
import { readConfig } from '../inputs/community/configured.ts';
import { readNodeConfig } from '../inputs/config/layers.ts';
import { parseSeedConfig } from '../inputs/config/seed-config.ts';
import { scratchFile } from '../platform/files/testing/scratch.ts';
import { policyChangeOf } from './commands/regulator/policy-simulation.ts';
import { readText } from './document-files.ts';

it.each<[string, string, (path: string) => unknown]>([
  ['--config', 'CONFIG_INVALID', readConfig],
  ['node.json', 'CONFIG_INVALID', (path) => readNodeConfig({ path, env: {}, settings: [] })],
  ['keys.json', 'CONFIG_INVALID', isKeystoreFile],
  ['genesis.json', 'GENESIS_FILE', (path) => readGenesis(path, { development: true })],
  ['a password file', 'KEYS_PASSWORD_MISSING', (path) => findPassword(path, '')],
  ['a policy', 'USAGE', policyChangeOf],
  ['a proof', 'FILE_UNREADABLE', readText],
])('refuses %s of 1.5 GiB for its size, with %s', async (_, code, read) => {
  const { path } = scratchFile();
  writeFileSync(path, '');
  truncateSync(path, 1.5 * 2 ** 30);
  await expect(async () => read(path)).rejects.toMatchObject({
    code,
    message: expect.stringContaining('too large: its size of 1536 MiB'),
  });
});

it.each([
  ['config-utf16', 'Città'],
  ['config-windows-1252', 'Città'],
  ['config-name-minus', '-A1'],
])('reads %s', (file, firstName) => {
  const config = parseSeedConfig(
    readConfig(join(import.meta.dirname, 'testing/fixtures', `${file}.json.txt`))!,
  );
  expect(config).toMatchObject({
    steps: 2,
    date: '2025-06-14',
    neighbourhoodPool: [{ name: firstName }, { name: 'Collina' }],
  });
});
