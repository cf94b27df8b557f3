import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchFile } from '../../node/platform/files/testing/scratch.ts';
import { openDb } from '../../node/platform/storage/level-walk.ts';
import { makeCopyPrivate, requireWholeDatabases, writeGitFiles } from './saved-folder.ts';

const hasGit = spawnSync('git', ['--version']).status === 0;

it.each(['chain/data', 'headers/data', 'outbox/data', 'readings'])(
  'names the missing log of %s',
  async (name) => {
    const testnet = { dir: scratchFile().dir, manifest: { nodes: [{ name: 'n01' }, { name: 'n02' }] } };
    const database = join(testnet.dir, 'nodes/n02', name);
    mkdirSync(database, { recursive: true });
    await (await openDb(database)).close();
    expect(() => requireWholeDatabases(testnet)).not.toThrow();

    const log = join(
      database,
      readdirSync(database).find((file) => file.endsWith('.log')),
    );
    rmSync(log);
    expect(() => requireWholeDatabases(testnet)).toThrow(`${log} is missing`);

    rmSync(join(database, 'CURRENT'));
    expect(() => requireWholeDatabases(testnet)).toThrow(`${join(database, 'CURRENT')} is missing`);
  },
);

it.skipIf(!hasGit)(
  'keeps every byte in a repository that ignores logs and converts line endings (needs git)',
  () => {
    const { dir } = scratchFile();
    const git = (...words) => expect(spawnSync('git', words, { cwd: dir }).status).toBe(0);
    mkdirSync(join(dir, 'saved/data'), { recursive: true });
    writeFileSync(join(dir, '.gitignore'), '*.log\ndata/\n');
    writeFileSync(join(dir, '.gitattributes'), '* text eol=crlf\n');
    writeFileSync(join(dir, 'saved/data/000003.log'), 'a\nb\r\n');
    writeGitFiles(join(dir, 'saved'));

    git('init');
    git('add', '--all');
    git('checkout-index', '--all', '--prefix=clone/');
    expect(readFileSync(join(dir, 'clone/saved/data/000003.log'), 'utf8')).toBe('a\nb\r\n');
  },
);

it.skipIf(process.platform === 'win32')("makes a clone's keys private (needs file modes)", () => {
  const { dir } = scratchFile();
  const keys = join(dir, 'n01/keys.json');
  mkdirSync(join(dir, 'n01'));
  writeFileSync(keys, '');
  chmodSync(keys, 0o644);

  makeCopyPrivate(dir);
  expect([join(dir, 'n01'), keys].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
});
