/** Commands that root runs in a data folder of another user, who has no account. */
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { createFounders } from '../daemon/setup/founding/testing/founders.ts';
import { checkFolder } from './commands/doctor/folder.ts';
import { enterSandbox, runTyped, writeFiles } from './testing/sandbox.ts';
import { run } from './testing/served-chain.ts';

const USER = 54_321;
const SECRET = 'only for root';

function createFolder(path: string, gid = USER): void {
  fs.mkdirSync(path, { recursive: true, mode: 0o700 });
  fs.chownSync(path, USER, gid);
}

/** The files at or below `dir`, by the user and group that own them. */
function listOwners(dir: string): string[] {
  const stats = fs.readdirSync(dir, { recursive: true }).map((name) => fs.lstatSync(join(dir, name)));
  return [...new Set(stats.map(({ uid, gid }) => `${uid}:${gid}`))];
}

async function succeed(typed: string): Promise<string> {
  const { code, err } = await runTyped(typed);
  expect(code, err).toBe(0);
  return err;
}

function plantLink(target: string, path: string): void {
  fs.symlinkSync(fs.realpathSync('.') + target, path);
  fs.lchownSync(path, USER, USER);
}

/** As the system does in a container without capabilities. */
function refuseOtherIds(): void {
  vi.spyOn(process, 'setgroups').mockImplementation(() => {
    throw Object.assign(new Error('setgroups() disabled'), { code: 'EPERM' });
  });
}

const IS_ROOT = process.getuid?.() === 0;

/** By whether root can take that user's ids. */
const RUNS = [true, false];

describe.runIf(IS_ROOT).each(RUNS)(
  "root in another user's data folder (needs root); acting: %s",
  (canAct) => {
    beforeEach(() => {
      enterSandbox();
      if (!canAct) refuseOtherIds();
      fs.chmodSync('.', 0o755);
      createFolder('node');
      writeFiles({ password: 'a password that only root can read' });
    });

    it('gives that user what init, key and backup create there, and keeps what they create elsewhere', async () => {
      const keyOptions = '--key-password-file password --kdf pbkdf2';
      const commands = [
        'init --data-dir node',
        `key export meter --data-dir node --out node/meter.json ${keyOptions}`,
        `key export meter --data-dir node --out meter.json ${keyOptions}`,
        `key new --out node/new.json ${keyOptions}`,
        'key read-key --data-dir node',
        'key rotate --data-dir node',
        'key encrypt --data-dir node --new-password-file password --kdf pbkdf2',
        'data backup --data-dir node --out node/backup.json',
        'data backup --data-dir node --out backup.json',
      ];

      for (const typed of commands) expect(await succeed(typed), typed).toBe('');
      expect(listOwners('node')).toEqual([`${USER}:${USER}`]);
      expect(['meter.json', 'backup.json'].map((name) => fs.statSync(name).uid)).toEqual([0, 0]);
      expect([process.geteuid(), process.getegid()]).toEqual([0, 0]);
    });

    it("restores root's backup for that user", async () => {
      await succeed('init --data-dir old');
      writeFiles({ 'old/billing/2026-01/month.json': {} });
      await succeed('data backup --data-dir old --out backup.json');

      expect(await succeed('data restore backup.json --data-dir node')).toBe('');
      expect(fs.readdirSync('node/billing/2026-01')).toEqual(['month.json']);
      expect(listOwners('node')).toEqual([`${USER}:${USER}`]);
    });

    it.each(['node/billing', 'node/billing/2026-01'])(
      "restores into root's folder %s as root, and names the chown command",
      async (closed) => {
        await succeed('init --data-dir old');
        writeFiles({
          'old/billing/2026-01/month.json': { a: 1 },
          'old/billing/2026-01/pdf/a.json': { a: 2 },
        });
        await succeed('data backup --data-dir old --out backup.json');
        createFolder(dirname(closed));
        fs.mkdirSync(closed);

        expect(await succeed('data restore backup.json --data-dir node')).toContain(
          `chown -R ${USER} ${fs.realpathSync('node')}\n`,
        );
        for (const name of ['billing/2026-01/month.json', 'billing/2026-01/pdf/a.json', 'keys.json'])
          expect(fs.readFileSync(`node/${name}`)).toEqual(fs.readFileSync(`old/${name}`));
        expect(listOwners(closed)).toEqual(['0:0']);
        expect(fs.statSync('node/keys.json').uid).toBe(USER);
      },
    );

    it('founds a chain for that user', async () => {
      const { community } = await createFounders(process.cwd());
      fs.rmSync('requests/2.json');
      const request = ['genesis', 'request', '--community', community, '--member', 'Home 2'];
      await run(...request, '--data-dir', 'node', '--out', 'node/out/request.json');
      fs.copyFileSync('node/out/request.json', 'requests/2.json');

      await succeed(`genesis build requests --community ${community} --out node/founding.json`);
      await succeed('genesis accept node/founding.json --data-dir node');
      expect(fs.readdirSync('node')).toEqual(expect.arrayContaining(['genesis.json', 'register.csv']));
      expect(listOwners('node')).toEqual([`${USER}:${USER}`]);
    });

    it("does not hand a backup to another folder's owner", async () => {
      await succeed('init --data-dir old');
      await succeed('init --data-dir node');

      await succeed('data backup --data-dir old --out node/other.json');
      expect(fs.statSync('node/other.json').uid).toBe(0);
    });

    it('writes for an owner who cannot reach the folder', async () => {
      createFolder('closed/node');

      expect(await succeed('init --data-dir closed/node')).toBe('');
      expect(listOwners('closed/node')).toEqual([`${USER}:${USER}`]);
      expect(await succeed('key list --data-dir closed/node')).toBe('');
    });

    it('writes for that user where it may change its user but not its groups', async () => {
      refuseOtherIds();

      expect(await succeed('init --data-dir node')).toBe('');
      expect(listOwners('node')).toEqual([`${USER}:${USER}`]);
    });

    it("lets doctor pass a sound folder, and find a file of root's that locks that user out", async () => {
      await succeed('init --data-dir node');
      const judge = () => checkFolder({ dataDir: fs.realpathSync('node'), env: {} }).folder;
      expect(judge().state).toBe('ok');

      fs.chownSync('node/keys.json', 0, 0);
      expect(judge()).toMatchObject({ state: 'bad', remedy: expect.stringContaining(`chown -R ${USER}`) });
    });

    it('keeps the exit code of a command whose closing warning fails', async () => {
      await succeed('init --data-dir node');
      vi.spyOn(process, 'setgroups').mockImplementation(() => {
        throw new Error('unforeseen');
      });

      expect(await succeed('config check --data-dir node')).toMatch(/cannot tell whether root .*unforeseen/s);
    });

    it("backs up to a drive of root's that is mounted or linked in the folder", async () => {
      await succeed('init --data-dir node');
      for (const dir of ['node/mounted', 'drive']) fs.mkdirSync(dir);
      plantLink('/drive', 'node/linked');

      for (const out of ['node/mounted/backup.json', 'node/linked/backup.json']) {
        await succeed(`data backup --data-dir node --out ${out}`);
        expect(fs.statSync(out)).toMatchObject({ uid: 0, mode: 0o100600 });
      }
    });

    it('writes as that user in a write-protected folder, which stays protected', async () => {
      fs.chmodSync('node', 0o500);

      await succeed('init --data-dir node');
      await succeed('key rotate --data-dir node');
      expect(listOwners('node')).toEqual([`${USER}:${USER}`]);
      expect(fs.statSync('node').mode & 0o777).toBe(0o500);
    });

    // Without that user's ids, root cannot tell whether a group's right to write is also that user's.
    it.each(canAct ? ['755', '775'] : ['755'])(
      "changes that user's keys through a link to a folder of root's (mode %s)",
      async (mode) => {
        await succeed('init --data-dir node');
        fs.mkdirSync('etc');
        fs.chmodSync('etc', mode);
        fs.renameSync('node/keys.json', 'etc/keys.json');
        plantLink('/etc/keys.json', 'node/keys.json');

        await succeed('key rotate --data-dir node');
        expect(fs.readFileSync('etc/keys.json', 'utf8')).toContain('nextAccount');
        expect(listOwners('etc')).toEqual([`${USER}:${USER}`]);
      },
    );

    it('names the chown command after another command has written there', async () => {
      await succeed('init --data-dir node');

      expect(await succeed('config check --data-dir node')).not.toContain('chown');
      expect(await succeed('member phone --data-dir node')).toContain(
        `chown -R ${USER} ${fs.realpathSync('node')}\n`,
      );
    });

    it.each([
      [10, true],
      [1000, false],
    ])("takes root's file with a stamp %i ms before the command for its work: %s", async (lagMs, isNamed) => {
      await succeed('init --data-dir node');
      writeFiles({ 'node/new.json': {} });
      vi.spyOn(Date, 'now').mockReturnValue(Math.floor(fs.statSync('node/new.json').ctimeMs) + lagMs);

      expect((await succeed('config check --data-dir node')).includes('chown -R')).toBe(isNamed);
    });

    describe('with a link planted by that user', () => {
      beforeEach(async () => {
        // Root's group may write here, and the folder is in that group, as after `install -d -o USER`.
        writeFiles({ 'outside/secret': SECRET });
        fs.chmodSync('outside', 0o775);
        fs.chownSync('node', USER, 0);

        await succeed('init --data-dir old');
        writeFiles({ 'old/billing/2026-01/month.json': {} });
        await succeed('data backup --data-dir old --out backup.json');
      });

      const RESTORE = 'data restore backup.json --data-dir node';

      it.each([
        ['billing', '/outside', RESTORE],
        ['keys.json', '/outside/new', RESTORE],
        ['last-backup.json', '/outside/secret', RESTORE],
        ['last-backup.json', '/outside/new', RESTORE],
        ['read-key', '/outside/secret', 'key read-key --replace --data-dir node'],
        ['read-key', '/outside/new', 'key read-key --data-dir node'],
        ['node.json', '/outside/new', 'init --data-dir node'],
      ])('writes nothing through %s to %s', async (name, target, typed) => {
        if (name === 'read-key') await succeed('init --data-dir node');
        plantLink(target, `node/${name}`);

        expect((await runTyped(typed)).code).not.toBe(0);
        expect(fs.readdirSync('outside')).toEqual(['secret']);
        expect(fs.readFileSync('outside/secret', 'utf8')).toBe(SECRET);
        expect(listOwners('outside')).toEqual(['0:0']);
      });

      it("follows no link in a billing folder of root's", async () => {
        fs.mkdirSync('node/billing');
        plantLink('/outside', 'node/billing/2026-01');

        expect((await runTyped(RESTORE)).err).toContain('FILE_ACCESS');
        expect(fs.readdirSync('outside')).toEqual(['secret']);
      });

      it("does not replace another node's keys", async () => {
        const before = fs.readFileSync('old/keys.json');
        plantLink('/old/keys.json', 'node/keys.json');

        expect((await runTyped('key rotate --data-dir node')).err).toContain('FILE_ACCESS');
        expect(fs.readFileSync('old/keys.json')).toEqual(before);
      });

      it.each([
        ['etc', '733'],
        ['etc', '1733'],
        ['etc/wattmesh', '733'],
      ])('replaces no keys as root in %s where that user may swap them (mode %s)', async (dir, mode) => {
        await succeed('init --data-dir node');
        fs.mkdirSync(dir, { recursive: true });
        fs.chmodSync('etc', mode);
        fs.renameSync('node/keys.json', `${dir}/keys.json`);
        plantLink(`/${dir}/keys.json`, 'node/keys.json');

        expect((await runTyped('key rotate --data-dir node')).err).toContain('FILE_ACCESS');
        expect(fs.readFileSync(`${dir}/keys.json`, 'utf8')).not.toContain('nextAccount');
      });

      it('replaces no keys as root below a folder that the group of that user may write', async () => {
        await succeed('init --data-dir node');
        fs.chownSync('node', USER, USER);
        fs.mkdirSync('etc/wattmesh', { recursive: true });
        fs.chownSync('etc', 0, USER);
        fs.chmodSync('etc', 0o775);
        fs.renameSync('node/keys.json', 'etc/wattmesh/keys.json');
        plantLink('/etc/wattmesh/keys.json', 'node/keys.json');

        expect((await runTyped('key rotate --data-dir node')).err).toContain('FILE_ACCESS');
        expect(fs.readFileSync('etc/wattmesh/keys.json', 'utf8')).not.toContain('nextAccount');
      });

      it("keeps a backup that holds a file of root's from that user, and warns of it", async () => {
        await succeed('init --data-dir node');
        plantLink('/outside', 'node/billing');

        const err = await succeed('data backup --data-dir node --out node/backup.json');
        expect(err).toContain(
          `outside/secret, which the data folder's owner ${canAct ? 'cannot read' : 'does not own'}`,
        );
        expect(fs.statSync('node/backup.json')).toMatchObject({ uid: 0, mode: 0o100600 });
      });
    });
  },
);
