/** Statements name a testnet's homes as every other command does. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createFixture } from '../../../daemon/api/testing/access.ts';
import { run, serve } from '../../testing/served-chain.ts';

const items = [0, 1, 2, 3, 4].map((i) => ({ node: `n0${i + 1}`, member: `p-000${i}`, peerId: null }));
const folder = mkdtempSync(join(tmpdir(), 'wattmesh-names-'));
let server: Awaited<ReturnType<typeof serve>>;

beforeAll(async () => {
  const fixture = await createFixture(4);
  await fixture.run(120_000);
  server = await serve({
    fail: fixture.fail,
    call: async (method, params) =>
      method === 'prosumer_listNames' ? { items } : fixture.call(method, params),
  });
});

afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

const ask = async (...argv: string[]) => (await run(...argv, '--rpc', server.url)).out;
const printStatement = (format: string) =>
  ask('prosumer', 'statement', '--member', 'p-0002', '--format', format);

it.each(['text', 'html'])('shows no bare member id in a statement as %s', async (format) => {
  const text = await printStatement(format);

  expect(text).toContain('Statement for n03 (p-0002) in');
  expect(text).toContain('n02 (p-0001)');
  expect(text).not.toMatch(/[^(]p-000\d/);
});

it('keeps the ids in JSON and CSV, and adds the names', async () => {
  expect(JSON.parse(await printStatement('json'))).toMatchObject({
    member: 'p-0002',
    displayNames: { 'p-0001': 'n02 (p-0001)', 'p-0002': 'n03 (p-0002)' },
  });
  expect(parse(await printStatement('csv'), { columns: true, bom: true })).toContainEqual(
    expect.objectContaining({ counterparty: 'p-0001', counterpartyName: 'n02 (p-0001)' }),
  );
});

it('names the home on its monthly statement', async () => {
  expect(await ask('billing', 'preview')).toContain('n03 (p-0002)');
  expect(await ask('billing', 'preview', '--member', 'p-0002')).toContain('for n03 (p-0002)');

  const drafts = JSON.parse(await ask('billing', 'preview', '--out', folder, '--json'));
  expect(drafts.bills[2]).toMatchObject({ member: 'p-0002', name: '', displayName: 'n03 (p-0002)' });
  expect(readFileSync(join(drafts.folder, `${drafts.bills[2].number}.html`), 'utf8')).toContain(
    'n03 (p-0002)',
  );
});
