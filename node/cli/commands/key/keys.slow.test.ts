import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { encryptSecret, Keystore } from '../../../inputs/config/keystore.ts';
import { NodeKeys } from '../../../inputs/config/node-config.ts';
import { main } from '../../main.ts';

let folder: string;
const seed = (digits: string) => digits.repeat(32);
const KEYS: NodeKeys = {
  peer: seed('aa'),
  account: seed('bb'),
  meter: seed('cc'),
  oracle: null,
  regulator: null,
};

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wattmesh-keys-'));
  writeFileSync(at('keys.json'), JSON.stringify(KEYS), { mode: 0o600 });
  writeFileSync(at('one'), 'first password\n');
  writeFileSync(at('two'), 'second password\n');
});
afterEach(() => {
  process.exitCode = undefined;
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

const at = (name: string) => join(folder, name);
const stored = () => readFileSync(at('keys.json'), 'utf8');

/** Runs `wattmesh key` without a terminal. */
async function key(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  const texts = { out: '', err: '' };
  for (const [stream, name] of [
    [process.stdout, 'out'],
    [process.stderr, 'err'],
  ] as const) {
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      texts[name] += String(text);
      return true;
    });
  }
  process.exitCode = undefined;
  const isNew = argv[0] === 'new';
  await main(['key', ...argv, ...(isNew ? [] : ['--data-dir', folder])]);
  vi.restoreAllMocks();
  return { code: Number(process.exitCode ?? 0), ...texts };
}
const fast = ['--kdf', 'pbkdf2'];

it('encrypts the keys, changes the password, and decrypts them', async () => {
  expect(await key('encrypt', '--new-password-file', at('one'), ...fast)).toMatchObject({ code: 0 });
  Keystore.parse(JSON.parse(stored()));
  for (const secret of Object.values(KEYS)) if (secret !== null) expect(stored()).not.toContain(secret);
  expect(statSync(at('keys.json')).mode & 0o777).toBe(0o600);

  const wrong = await key('list', '--password-file', at('two'));
  expect(wrong).toMatchObject({ code: 5, out: '', err: expect.stringContaining('KEYS_PASSWORD') });
  expect(await key('list')).toMatchObject({ code: 5, err: expect.stringContaining('--password-file') });
  const both = ['--password-file', at('one'), '--new-password-file', at('two')];
  expect(await key('encrypt', ...both, ...fast)).toMatchObject({ code: 0 });
  const { code, out } = await key('list', '--password-file', at('two'));
  expect({ code, rows: out.match(/^(peer|account|meter|oracle|regulator) /gm) }).toEqual({
    code: 0,
    rows: ['peer ', 'account ', 'meter '],
  });
  for (const secret of Object.values(KEYS)) if (secret !== null) expect(out).not.toContain(secret);

  expect(await key('decrypt', '--password-file', at('two'))).toMatchObject({ code: 0 });
  expect(NodeKeys.parse(JSON.parse(stored()))).toEqual(KEYS);
});

it('transfers a key to another folder, and overwrites none unless asked', async () => {
  const out = ['--out', at('key.json'), '--key-password-file', at('one')];
  expect(await key('export', 'account', ...out, ...fast)).toMatchObject({ code: 0 });
  expect(await key('export', 'account', ...out, ...fast)).toMatchObject({
    code: 5,
    err: expect.stringContaining('already exists'),
  });
  expect(await key('export', 'oracle', '--out', at('none'))).toMatchObject({ code: 4 });
  expect(existsSync(at('none'))).toBe(false);

  const given = [at('key.json'), '--key-password-file', at('one')];
  expect(await key('import', 'oracle', ...given)).toMatchObject({ code: 0 });
  expect(JSON.parse(stored())).toEqual({ ...KEYS, oracle: KEYS.account });
  expect(await key('import', 'meter', ...given)).toMatchObject({
    code: 5,
    err: expect.stringContaining('wattmesh key export meter'),
  });
  expect(JSON.parse(stored()).meter).toBe(KEYS.meter);
  expect(await key('import', 'meter', ...given, '--replace')).toMatchObject({ code: 0 });
  expect(JSON.parse(stored()).meter).toBe(KEYS.account);
});

it('generates a fresh key each time, and shows its public key', async () => {
  const made = ['a', 'b'].map((name) => [
    'new',
    '--out',
    at(name),
    '--key-password-file',
    at('one'),
    ...fast,
  ]);
  for (const argv of made) expect(await key(...argv)).toMatchObject({ code: 0 });
  const [a, b] = ['a', 'b'].map((name) => Keystore.parse(JSON.parse(readFileSync(at(name), 'utf8'))));
  expect(a!.pubkey).toMatch(/^[0-9a-f]{64}$/);
  expect(a!.pubkey).not.toBe(b!.pubkey);
});

it('makes the next account key once, and keeps the old one until it is in force', async () => {
  const first = await key('rotate');
  const next = NodeKeys.parse(JSON.parse(stored()));
  expect(next).toEqual({ ...KEYS, nextAccount: expect.any(String) });
  expect(first.out).toMatch(/wattmesh regulator rotate-key MEMBER [0-9a-f]{64}\n/);
  expect(await key('rotate')).toEqual(first);
  expect(NodeKeys.parse(JSON.parse(stored()))).toEqual(next);
});

it('refuses unencrypted keys that others can read', async () => {
  rmSync(at('keys.json'));
  writeFileSync(at('keys.json'), JSON.stringify(KEYS), { mode: 0o644 });
  expect(await key('list')).toMatchObject({ code: 5, err: expect.stringContaining('chmod 600') });
});

it('uses the chosen key derivation, and keeps it when a key changes', async () => {
  await key('encrypt', '--new-password-file', at('one'), ...fast);
  expect(await key('rotate', '--password-file', at('one'))).toMatchObject({ code: 0 });
  expect(JSON.parse(stored()).crypto.kdf.function).toBe('pbkdf2');
});

it.each([
  ['UTF-8 with a byte order mark', Buffer.from('\uFEFFcittà\r\n')],
  ['UTF-16', Buffer.from('\uFEFFcittà\r\n', 'utf16le')],
  ['Windows-1252', Buffer.from('città', 'latin1')],
])('opens keys with a password file in %s, whether it was decoded at encryption or not', async (_, bytes) => {
  writeFileSync(at('one'), bytes);
  for (const password of ['città', bytes.toString('utf8')]) {
    const about = { description: '', publicKey: seed('00'), kdf: 'pbkdf2' } as const;
    const keystore = encryptSecret(Buffer.from(JSON.stringify(KEYS)), password, about);
    writeFileSync(at('keys.json'), `\uFEFF${JSON.stringify(keystore)}`, 'utf16le');
    expect(await key('decrypt', '--password-file', at('one'))).toMatchObject({ code: 0 });
    expect(JSON.parse(stored())).toEqual(KEYS);
  }
});
