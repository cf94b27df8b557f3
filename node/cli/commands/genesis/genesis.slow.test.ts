import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { checkGenesis } from '../../../chain/consensus/genesis.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { genesisFromJson } from '../../../chain/protocol/genesis-file.ts';
import { Genesis } from '../../../chain/protocol/types.ts';
import { openObservations } from '../../../daemon/roles/oracle/source.ts';
import { requireRealMeter } from '../../../daemon/roles/real-home.ts';
import { createFounders, NAMES, writeCommunity } from '../../../daemon/setup/founding/testing/founders.ts';
import { NodeConfig } from '../../../inputs/config/node-config.ts';
import { nodeHome } from '../../../lab/simulation/meters/testnet.ts';
import { main } from '../../main.ts';

let dir: string;
let output: string;
const at = (path: string) => join(dir, path);
const text = (path: string) => readFileSync(at(path), 'utf8');
const edit = (path: string, from: string, to: string) =>
  writeFileSync(at(path), text(path).replace(from, to));
const genesisOf = (n: number) => genesisFromJson(text(`home${n}/genesis.json`)).genesis;
const configOf = (n: number) => NodeConfig.parse(JSON.parse(text(`home${n}/node.json`)));

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-founding-'));
  await createFounders(dir);
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, 'write').mockImplementation((part) => {
      output += part;
      return true;
    });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(dir, { recursive: true });
  process.exitCode = undefined;
});

async function run(...words: string[]): Promise<string> {
  output = '';
  process.exitCode = undefined;
  await main(words);
  return output;
}
const build = (...more: string[]) =>
  run(
    'genesis',
    'build',
    at('requests'),
    '--community',
    at('community.json'),
    '--out',
    at('founding.json'),
    ...more,
  );
const accept = (n: number, ...more: string[]) =>
  run('genesis', 'accept', at('founding.json'), '--data-dir', at(`home${n}`), ...more);
const request = (n: number, ...more: string[]) =>
  run('genesis', 'request', '--member', NAMES[n]!, '--data-dir', at(`home${n}`), ...more);

function requestAgain(n: number, changes: object = {}, ...more: string[]): Promise<string> {
  const out = at(`requests/${n}.json`);
  rmSync(out);
  return request(n, '--community', writeCommunity(at('own.json'), changes), '--out', out, ...more);
}

async function expectRefused(command: () => Promise<string>, error: RegExp): Promise<void> {
  const files = () =>
    readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((path) => [
      path,
      statSync(at(path)).isFile() && text(path),
    ]);
  const before = files();
  expect(await command()).toMatch(error);
  expect(process.exitCode).toBeGreaterThan(0);
  expect(files()).toEqual(before);
}

describe('a founded community', () => {
  it('takes a member without a node, whom every founder sees and who does not mine', async () => {
    writeCommunity(at('community.json'), {
      members: [{ name: 'Flat', connectionKw: 7 }, ...NAMES.map((name) => ({ name }))],
    });
    await expectRefused(() => build('--without-node', 'Home 2'), /"Home 2" has sent a request.*Flat/s);
    expect(await build('--without-node', 'Flat')).not.toContain('left out');
    expect(await accept(3)).toMatch(/p-0010 +Flat +no node +7 kW/);
    expect(genesisOf(3)).toMatchObject({
      members: { length: 11, 10: { connectionW: 7000 } },
      miners: { length: 10 },
    });
    expect(text('home3/register.csv')).toContain('p-0010,Flat');
  });

  it('has the same genesis everywhere, with defaults for real use', async () => {
    const { genesisHash } = JSON.parse(await build('--json'));
    expect(await accept(0)).toContain(`Genesis hash: ${genesisHash}`);
    expect(await accept(4, '--hash', genesisHash)).not.toContain('REHEARSAL');
    const genesis = genesisOf(0);
    expect(genesisOf(4)).toEqual(genesis);
    expect(genesis).toMatchObject({ membersOnly: true, regulatorThreshold: 2, grantNanoEur: 0n });
    expect(genesis.params).toMatchObject({ spacingMs: 30_000, authorSpacing: 1, stepMs: 900_000 });
    expect(genesis.policy).toMatchObject({ objective: 0, networkFeeBps: 0 });
    expect([genesis.miners.length, genesis.regulators.length, genesis.oracles.length]).toEqual([10, 3, 3]);
    const startMs = genesis.params.calendarStartMs;
    expect(deliveryStartMs(genesis, 0)).toBe(startMs);
    expect(new Date(startMs).toLocaleTimeString('en-GB', { timeZone: 'Europe/Dublin' })).toBe('00:00:00');
    expect(configOf(4)).toMatchObject({
      member: 4,
      oracle: 1,
      dev: false,
      p2p: { seeds: ['/ip4/127.0.0.1/tcp/4001'] },
    });
    const spaced = (spacingMs: number) =>
      checkGenesis({ ...genesis, params: { ...genesis.params, spacingMs } }, { development: false })?.code;
    expect([60_000, 60_001].map(spaced)).toEqual([undefined, 'GENESIS_SPACING']);
  });

  it('previews its terms without writing anything', async () => {
    await build();

    const preview = await accept(4, '--dry-run');

    expect(preview).toMatch(/every 30 s.*\nfinality +7 of 10 .*\nregulator +2 of 3 keys\noracles +3,/s);
    expect(preview.match(/^p-\d+/gm)).toHaveLength(10);
    expect(preview.match(/^warning: .*/gm)).toEqual([expect.stringContaining('only one founder')]);
    expect(preview).toContain('You are p-0004, Home 4.');
    expect(readdirSync(at('home4'))).not.toContain('genesis.json');
  });

  it('keeps secrets in the data folder and names in the register', async () => {
    await build();
    await accept(1);
    for (const secret of Object.values(JSON.parse(text('home1/keys.json'))))
      expect(text('founding.json')).not.toContain(secret);
    expect(statSync(at('home1/keys.json')).mode & 0o777).toBe(0o600);
    for (const name of NAMES) expect(Buffer.from(Genesis.serialize(genesisOf(1))).includes(name)).toBe(false);
    expect(text('register.csv')).toContain(`member,name\np-0000,'=1+1\np-0001,"Müller, Söhne & Co"\n`);
    await run('data', 'backup', '--data-dir', at('home1'), '--out', at('backup.json'));
    await run('data', 'restore', at('backup.json'), '--data-dir', at('restored'));
    expect(text('restored/register.csv')).toBe(text('register.csv'));
  });

  it('simulates neither meters nor prices', async () => {
    await build();
    await accept(3);
    expect(configOf(3).metering).toMatchObject({ broker: 'embedded' });
    expect(() => requireRealMeter({ ...configOf(3), metering: null }, genesisOf(3))).toThrow('simulated');
    expect(() => nodeHome(at('home3'), 'mqtt://127.0.0.1:1')).toThrow('founded community');
    const source = await openObservations({
      config: configOf(3),
      genesis: genesisOf(3),
      cacheDir: dir,
      nowMs: Date.now,
      log: { warn: vi.fn() },
      signal: AbortSignal.abort(),
    });
    expect(source!.wholesaleMicroEurPerKwhAt(Date.now())).toBeNull();
  });

  it('shows a rehearsal first, and risky roles as warnings', async () => {
    await build('--rehearsal', '--start', '2020-06-01', '--sealed-orders', '--regulator', 'Home 7');
    expect(await accept(7)).toMatch(/^\*\*\* REHEARSAL.*warning: one regulator key alone/s);
    expect(genesisOf(7).params).toMatchObject({
      calendarStartMs: Date.parse('2020-05-31T23:00Z'),
      sealedOrders: true,
    });
    expect(configOf(7).roles).toContain('regulator');
  });

  it('keeps keys and settings when commands are repeated', async () => {
    const before = text('requests/5.json');
    await requestAgain(5, { currency: 'EUR', period: { from: '2024-01-01' } });
    expect(text('requests/5.json')).toBe(before);
    await build();
    await accept(5, '--set', 'rpc.port=8645');
    expect(await accept(5)).toContain('Already accepted');
    expect(configOf(5).rpc.port).toBe(8645);
  });
});

describe('genesis build refuses, and changes nothing', () => {
  it.each<[string, () => unknown, RegExp]>([
    ['nine requests', () => rmSync(at('requests/6.json')), /have 9 \(FOUNDING_TOO_FEW.*Home 6/s],
    ['nine miners', () => requestAgain(6, {}, '--no-mining'), /FOUNDING_TOO_FEW/],
    ['no address', () => requestAgain(0), /no request has an address/],
    [
      'a duplicate key',
      () => {
        cpSync(at('home2/keys.json'), at('home3/keys.json'));
        return requestAgain(3);
      },
      /duplicate key.*2\.json and .*3\.json/,
    ],
    [
      'other terms',
      () => requestAgain(2, { tariff: { buyPerKwh: 0.31, feedInPerKwh: 0.1 } }),
      /2\.json.*tariff\.buyPerKwh is 0\.31, not 0\.3 /,
    ],
    [
      'another credit limit',
      () => requestAgain(2, { members: [{ name: 'Home 2', creditLimit: 9 }] }),
      /creditLimit.*FOUNDING_TERMS/,
    ],
    ['an edited request', () => edit('requests/2.json', '"pvWp": 0', '"pvWp": 9'), /FOUNDING_SIGNATURE/],
    ['a key file', () => cpSync(at('home2/keys.json'), at('requests/2.json')), /wrong kind of file/],
    ['an existing output', () => build(), /DATA_FILE/],
    ['an edited register', () => writeFileSync(at('register.csv'), 'member,name\n'), /DATA_FILE/],
  ])('%s', async (_, mistake, error) => {
    await mistake();
    await expectRefused(build, error);
  });

  it('impossible options', async () => {
    await expectRefused(() => build('--step-seconds', '8'), /needs --rehearsal/);
    await expectRefused(() => build('--threshold', '4'), /use 1 to 3/);
    await expectRefused(() => build('--oracle', 'Home 2'), /needs 3 to 16/);
    await expectRefused(() => build('--regulator', 'Home 11'), /no request from "Home 11"/);
  });
});

describe('genesis accept refuses, and changes nothing', () => {
  it('another hash, an outdated request or an edited plan', async () => {
    await build();
    await expectRefused(() => accept(2, '--hash', '0'.repeat(64)), /FOUNDING_MISMATCH/);
    await expectRefused(() => accept(10), /DATA_NOT_FOUND/);
    await requestAgain(3, { stepMinutes: 30 });
    await expectRefused(() => accept(3), /latest request/);
    edit('founding.json', '"regulatorThreshold": 2', '"regulatorThreshold": 1');
    await expectRefused(() => accept(2), /does not match its genesis hash/);
  });

  it('a folder that belongs to another genesis', async () => {
    await build('--rehearsal');
    await accept(2);
    rmSync(at('founding.json'));
    await build();
    await expectRefused(() => accept(2), /DATA_FOLDER_IN_USE/);
    await expectRefused(() => request(2, '--community', at('community.json')), /DATA_FOLDER_IN_USE/);
  });
});
