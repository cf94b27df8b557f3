import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import JSON5 from 'json5';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { writeBackup } from '../../../daemon/setup/backup.ts';
import { backupWarnings } from '../../../daemon/setup/backup-record.ts';
import { ARRIVAL, openStore, readingOf } from '../../../home/metering/testing/helpers.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { main } from '../../main.ts';

let home: string;
const at = (name: string) => join(home, name);

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-data-'));
  const folder = dataFolder(at('node'));
  mkdirSync(folder.root);
  const config = NodeConfig.parse({
    name: 'm1',
    roles: ['miner'],
    member: null,
    p2p: { port: 0 },
    rpc: { port: 0 },
    mining: {},
    feeds: {},
    log: {},
    metering: {},
  });
  writeFileSync(folder.config, JSON.stringify(config));
  writeFileSync(folder.genesis, '{}');
  writeFileSync(folder.keys, '{"peer": "secret"}', { mode: 0o600 });
});
afterEach(() => {
  process.exitCode = undefined;
  vi.restoreAllMocks();
  rmSync(home, { recursive: true, force: true });
});

async function data(folder: string, ...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  const texts = { out: '', err: '' };
  const collect = (name: 'out' | 'err') => (text: unknown) => {
    texts[name] += String(text);
    return true;
  };
  vi.spyOn(process.stdout, 'write').mockImplementation(collect('out'));
  vi.spyOn(process.stderr, 'write').mockImplementation(collect('err'));
  process.exitCode = undefined;
  await main(['data', ...argv, '--data-dir', at(folder)]);
  vi.restoreAllMocks();
  return { code: Number(process.exitCode ?? 0), ...texts };
}

it('exports every reading of the household, and deletes them after confirmation', async () => {
  const store = await openStore(at('node'), ['m1']);
  for (const sequence of [1, 2, 3]) await store.add(readingOf(sequence), ARRIVAL);
  await store.close();
  expect(await data('node', 'export', '--out', at('mine.json'))).toMatchObject({ code: 0 });
  const text = readFileSync(at('mine.json'), 'utf8');
  const { readings } = JSON.parse(text) as { readings: { m1: { importWh: number }[] } };
  expect(readings.m1.map(({ importWh }) => importWh)).toEqual([2, 4, 6]);
  expect(text).not.toContain('secret');
  expect(await data('node', 'export', '--out', at('mine.json'))).toMatchObject({ code: 1 });

  const { readings: path, keys } = dataFolder(at('node'));
  expect(await data('node', 'delete', 'readings')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--yes'),
  });
  expect(existsSync(path)).toBe(true);
  expect(await data('node', 'delete', 'readings', '--yes')).toMatchObject({ code: 0 });
  expect([existsSync(path), existsSync(keys)]).toEqual([false, true]);
});

it('exports the solar output and the home model, and leaves no solar output or log after deletion', async () => {
  const settings = JSON.parse(readFileSync(at('node/node.json'), 'utf8'));
  writeFileSync(at('node/node.json'), JSON.stringify({ ...settings, feeds: { homeModel: 'model.json' } }));
  writeFileSync(at('node/model.json'), '{"exportLimitW": 800}');
  writeFileSync(at('node/solar.jsonl'), '[900000,12]\n');
  writeFileSync(at('node/home-steps.jsonl'), '{"step":4,"loadWh":90,"pvWh":0,"storedWh":null}\n');
  writeFileSync(at('node/community-steps.jsonl'), '{"step":4,"netImportsWh":[90]}\n');
  writeFileSync(at('node/home-steps.jsonl.0123abcd.tmp'), '{"step":3');
  for (const name of ['node.log', 'node.log.1']) writeFileSync(at(`node/${name}`), '{}\n');
  await data('node', 'export', '--out', at('mine.json'));
  expect(JSON.parse(readFileSync(at('mine.json'), 'utf8'))).toMatchObject({
    solar: [{ atMs: 900_000, pvWh: 12 }],
    steps: [{ step: 4, loadWh: 90 }],
    files: { 'model.json': '{"exportLimitW": 800}' },
  });
  expect((await data('node', 'list')).out).toContain('node.log.1');
  for (const what of ['readings', 'log']) await data('node', 'delete', what, '--yes');
  expect(readdirSync(at('node')).sort()).toEqual(['genesis.json', 'keys.json', 'model.json', 'node.json']);
});

it('restores a node from a backup, into an empty folder only', async () => {
  expect(await data('node', 'backup', '--out', at('saved'))).toMatchObject({
    code: 0,
    out: expect.stringContaining('unencrypted'),
  });
  expect(await data('node', 'restore', at('saved'))).toMatchObject({ code: 5 });
  const restored = await data('again', 'restore', at('saved'));
  expect(restored).toMatchObject({ code: 0, out: expect.stringContaining('mining.enabled=false') });
  const [before, after] = [dataFolder(at('node')), dataFolder(at('again'))];
  for (const file of ['genesis', 'config', 'keys'] as const) {
    expect(readFileSync(after[file], 'utf8')).toBe(readFileSync(before[file], 'utf8'));
  }
  expect(await data('again', 'delete', 'everything', '--yes')).toMatchObject({ code: 0 });
  expect(existsSync(after.root)).toBe(false);
  expect(await data('again', 'delete', 'everything', '--yes')).toMatchObject({ code: 4 });
});

it('refuses a large backup that is cut short or broken, and restores one that was edited by hand', async () => {
  await data('node', 'backup', '--out', at('saved'));
  const genesis = `{"a": [1,\n], "b": "${'x'.repeat(2_000_000)}",\n// c\n}`;
  const text = JSON.stringify({ ...JSON.parse(readFileSync(at('saved'), 'utf8')), genesis }, null, 2);
  const restore = (content: string) => {
    writeFileSync(at('copy'), content);
    return data('again', 'restore', at('copy'));
  };

  expect((await restore(text.slice(0, 1_500_000))).err).toContain('its end is missing');
  expect((await restore(text.replace('"keys":', '"keys"'))).err).toMatch(/^(?!.*secret).*not JSON/s);
  expect(existsSync(at('again'))).toBe(false);

  expect(await restore(text.replace(/\n}$/, ',\n  // "deleted": 1\n}'))).toMatchObject({ code: 0 });
  expect(readFileSync(at('again/genesis.json'), 'utf8') === genesis).toBe(true);
});

it.each([
  ['a comment on its first line', (text: string) => `// It's from "May"\n${text}`],
  [
    'comments after values and at its end',
    (text: string) => `${text.replace(',\n', ', /* a */ // b\n')}/* ${'c'.repeat(5000)} */`,
  ],
  ['single quotes and bare keys', (text: string) => JSON5.stringify(JSON.parse(text))],
])('restores a large backup with %s', async (_, edit) => {
  await data('node', 'backup', '--out', at('saved'));
  const genesis = `/* it's */ "${'x'.repeat(1_100_000)}" \\`;
  const text = JSON.stringify({ ...JSON.parse(readFileSync(at('saved'), 'utf8')), genesis }, null, 2);
  writeFileSync(at('copy'), edit(text));

  expect(await data('again', 'restore', at('copy'))).toMatchObject({ code: 0 });
  expect(readFileSync(at('again/genesis.json'), 'utf8') === genesis).toBe(true);
  expect(readFileSync(at('again/keys.json'), 'utf8')).toBe(readFileSync(at('node/keys.json'), 'utf8'));
});

it('exports from a damaged readings folder, and deletes the copy that its recovery kept', async () => {
  const store = await openStore(at('node'), ['m1']);
  await store.add(readingOf(1), ARRIVAL);
  await store.close();
  rmSync(at('node/readings/CURRENT'));
  expect(await data('node', 'export', '--out', at('mine.json'))).toMatchObject({
    out: expect.stringContaining('1 readings'),
    err: expect.stringContaining('corrupt folder'),
  });
  await (await openStore(at('node'), ['m1'])).close();
  await data('node', 'delete', 'readings', '--yes');
  expect(readdirSync(at('node')).sort()).toEqual(['genesis.json', 'keys.json', 'node.json']);
});

it.each(['readings', 'everything'])(
  'deletes %s behind a linked readings folder, but no other files',
  async (what) => {
    mkdirSync(at('disk/meter'), { recursive: true });
    symlinkSync(at('disk/meter'), at('node/readings'), 'junction');
    const store = await openStore(at('node'), ['m1']);
    await store.add(readingOf(1), ARRIVAL);
    await store.close();
    rmSync(at('disk/meter/CURRENT'));
    await (await openStore(at('node'), ['m1'])).close();
    expect(readdirSync(at('disk'))).toHaveLength(2);
    writeFileSync(at('disk/meter/notes.txt'), 'mine');
    expect(await data('node', 'delete', what, '--yes')).toMatchObject({ code: 0 });
    expect(readdirSync(at('disk'), { recursive: true })).toEqual(['meter', join('meter', 'notes.txt')]);
    expect(existsSync(at('node/readings'))).toBe(false);
  },
);

it('does not claim to delete readings on a disk that is not mounted', async () => {
  symlinkSync(at('disk/meter'), at('node/readings'), 'junction');
  expect(await data('node', 'delete', 'readings', '--yes')).toMatchObject({
    code: 4,
    err: expect.stringContaining('mount'),
  });
  expect(readdirSync(at('node'))).toContain('readings');
});

it('backs up and restores settings that were saved as UTF-16', async () => {
  const text = `// Città\n${readFileSync(at('node/node.json'), 'utf8')}`;
  writeFileSync(at('node/node.json'), `\uFEFF${text}`, 'utf16le');
  expect(await data('node', 'export', '--out', at('mine.json'))).toMatchObject({ code: 0 });
  await data('node', 'backup', '--out', at('saved'));
  await data('restored', 'restore', at('saved'));
  expect(readFileSync(at('restored/node.json'), 'utf8')).toBe(text);
});

function put(name: string, content: string | Buffer): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), content);
}
const warnings = (folder: string, ...used: string[]) =>
  backupWarnings(dataFolder(at(folder)), used).join('\n');

it('restores the billing folder byte for byte, with the current register', async () => {
  const files = {
    'billing/2027-03/month.json': Buffer.from('{"month":"2027-03"}'),
    'billing/2027-03/statements.csv': Buffer.from('\uFEFFname\r\nMüller\r\n'),
    'billing/2027-04/revision 1/Rechnung März.pdf': Buffer.from([0x25, 0x50, 0xff, 0xfe, 0x00, 0x80]),
    'billing/empty.log': Buffer.alloc(0),
    'register.csv': Buffer.from('member,name,address\np-0000,Müller,Hauptstraße 1\n'),
  };
  for (const [name, content] of Object.entries(files)) put(`node/${name}`, content);
  put('node/billing/.closing-killed/month.json', '{');
  const summary = 'the register, closed months 2027-03 to 2027-04, 4 billing file(s)';
  expect((await data('node', 'backup', '--out', at('saved'))).out).toContain(summary);
  expect((await data('again', 'restore', at('saved'))).out).toContain(summary);
  for (const [name, content] of Object.entries(files))
    expect(readFileSync(at(`again/${name}`))).toEqual(content);
  expect(readdirSync(at('again/billing')).sort()).toEqual(['2027-03', '2027-04', 'empty.log']);
  expect(warnings('again')).toBe('');
});

it("restores the home's tariff and model, but nothing outside the folder", async () => {
  const config = JSON.parse(readFileSync(at('node/node.json'), 'utf8'));
  const named = {
    feeds: { homeModel: 'model.json' },
    household: { seed: '1', tariffFile: 'own/tariff.json5' },
  };
  put('node/node.json', JSON.stringify({ ...config, ...named }));
  put('node/model.json', '{}');
  put('node/own/tariff.json5', '{buyPerKwh: 0.3}');
  await data('node', 'backup', '--out', at('saved'));
  await data('again', 'restore', at('saved'));
  expect(readFileSync(at('again/model.json'), 'utf8')).toBe('{}');
  expect(readFileSync(at('again/own/tariff.json5'), 'utf8')).toBe('{buyPerKwh: 0.3}');
  put('edited', JSON.stringify({ ...JSON.parse(readFileSync(at('saved'), 'utf8')), home: { '../x': '' } }));
  expect((await data('third', 'restore', at('edited'))).err).toContain('outside the data folder');
});

it('reports what the latest backup lacks', async () => {
  put('node/register.csv', 'member,name\n');
  expect(warnings('node')).toContain('no backup of keys.json, register.csv is on record');
  await data('node', 'backup', '--out', at('first'));
  expect(warnings('node', at('node/billing'), at('node/register.csv'))).toBe('');
  expect(warnings('node', at('node/billing-old'))).toContain(`does not include ${at('node/billing-old')}`);
  put('node/register.csv', 'member,name\np-0000,A\n');
  put('node/billing/2027-03/month.json', '{}');
  put('node/billing/2027-03/statements.csv', '');
  expect(warnings('node')).toContain(
    `${at('first')} is out of date: it lacks the current register.csv, billing/2027-03.`,
  );
  await data('node', 'backup', '--out', at('second'), '--no-billing');
  expect(warnings('node')).toContain('it lacks the current billing/2027-03.');
  // The first format is the one that earlier releases restore.
  expect(JSON.parse(readFileSync(at('second'), 'utf8')).version).toBe(1);
  await data('node', 'backup', '--out', at('third'));
  expect(warnings('node')).toBe('');
});

it('follows a linked billing folder, and warns when its drive is missing', async () => {
  symlinkSync(at('disk'), at('node/billing'), 'junction');
  expect((await data('node', 'backup', '--out', at('first'))).err).toContain('billing is not in the backup');
  put('disk/2027-03/month.json', '{}');
  symlinkSync(at('disk'), at('disk/2027-03/loop'), 'junction');
  expect((await data('node', 'backup', '--out', at('second'))).out).toContain('2027-03, 1 billing file(s)');
});

it('keeps billing files that survived, and refuses to replace different ones', async () => {
  put('node/billing/2027-03/month.json', 'March');
  await data('node', 'backup', '--out', at('saved'));
  put('same/billing/2027-03/month.json', 'March');
  expect(await data('same', 'restore', at('saved'))).toMatchObject({ code: 0 });
  put('other/billing/2027-03/month.json', 'revised');
  expect(await data('other', 'restore', at('saved'))).toMatchObject({ code: 5 });
  expect(readdirSync(at('other'))).toEqual(['billing']);
});

it.each([
  ['damaged content', 'H4sI', 'H4sJ'],
  ['a path outside the billing folder', '2027-03/month.json', '../month.json'],
])('restores nothing from a backup with %s', async (_, good, bad) => {
  put('node/billing/2027-03/month.json', '{}');
  await data('node', 'backup', '--out', at('saved'));
  put('saved', readFileSync(at('saved'), 'utf8').replace(good, bad));
  expect((await data('again', 'restore', at('saved'))).err).toContain('is damaged at');
  expect(existsSync(at('again'))).toBe(false);
});

it('writes no backup that is too large to restore, and none among the statements', async () => {
  put('node/billing/2027-03/scan.pdf', randomBytes(30_000));
  const options = { withBilling: true, warn() {}, maxBytes: 40_000 };
  expect(() => writeBackup(dataFolder(at('node')), at('saved'), options)).toThrow('does not fit');
  expect(existsSync(at('saved'))).toBe(false);
  expect((await data('node', 'backup', '--out', at('node/billing/saved'))).err).toContain('DATA_FILE');
});
