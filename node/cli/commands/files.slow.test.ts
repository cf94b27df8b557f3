/** What commands without a node read from files, write and delete. */

import { existsSync } from 'node:fs';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readCommunityFile } from '../../inputs/community/file/read.ts';
import { STREET_TABLES, writePandapower } from '../../inputs/feeder/testing/pandapower.ts';
import { markRunning, runWithNodes } from '../testing/fake-node.ts';
import { enterSandbox, NODE_SETTINGS, readJson, runTyped, writeFiles } from '../testing/sandbox.ts';
import * as profile from './inspect/profile.ts';
import { serveHomes } from './meters/serve-homes.ts';

beforeEach(enterSandbox);

describe('data delete', () => {
  const READINGS = ['solar', 'home-steps', 'community-steps', 'main-meter-steps'].map(
    (name) => `${name}.jsonl`,
  );
  const FILES = ['genesis.json', 'keys.json', 'node.log', 'node.log.1', ...READINGS];
  const listDeleted = () => FILES.filter((name) => !existsSync(`home/${name}`));

  beforeEach(() => writeFiles(Object.fromEntries(FILES.map((name) => [`home/${name}`, '']))));

  it.each([
    ['log --yes --data-dir home', 0, ['node.log', 'node.log.1']],
    ['readings --yes --data-dir home', 0, READINGS],
    ['everything --yes --data-dir home', 0, FILES],
    ['everything --data-dir home', 2, []],
    ['everything --yes --data-dir .', 4, []],
  ])('%s exits with %i, and deletes only its own files', async (flags, code, deleted) => {
    expect([(await runTyped(`data delete ${flags}`)).code, listDeleted()]).toEqual([code, deleted]);
  });
});

it.each(['data delete log --yes', 'data export --out a', 'export chain --out a', 'lesson tamper'])(
  '%s refuses the folder of a running node',
  async (typed) => {
    markRunning('home');

    expect((await runTyped(`${typed} --data-dir home`)).err).toContain('NODE_RUNNING');
  },
);

it('init writes the chosen preset and addresses', async () => {
  const { out } = await runTyped(
    'init --preset pilot-15min --rpc-port 8645 --p2p-port 4001 --p2p-host 0.0.0.0 --json',
  );

  expect(JSON.parse(out)).toMatchObject({ preset: 'pilot-15min' });
  expect(readJson('data/wattmesh/node.json')).toMatchObject({
    rpc: { port: 8645 },
    p2p: { host: '0.0.0.0', port: 4001 },
  });
});

it('key rotate drops the old key once the node signs with the new one', async () => {
  // Test 1 of RFC 8032, section 7.1.
  const seed = '9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60';
  const publicKey = 'd75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a';
  const keys = {
    peer: 'aa'.repeat(32),
    account: 'bb'.repeat(32),
    meter: null,
    oracle: null,
    regulator: null,
  };
  writeFiles({ 'keys.json': { ...keys, nextAccount: seed } });
  markRunning('.');
  const runKey = async (verb) =>
    JSON.parse(
      (await runWithNodes(`key ${verb} --data-dir . --json`, { member_status: { key: publicKey } })).out,
    );

  expect(await runKey('list')).toMatchObject({ encrypted: false, nextAccount: publicKey });
  expect(await runKey('rotate')).toEqual({ status: 'done', publicKey });
  expect(await runKey('list')).toMatchObject({
    keys: [{ name: 'peer' }, { name: 'account', publicKey }],
    nextAccount: null,
  });
});

it('config check counts the settings of each source', async () => {
  writeFiles({ 'node.json': NODE_SETTINGS });
  vi.stubEnv('WATTMESH_LOG_LEVEL', 'warn');

  const { out } = await runTyped('config check --data-dir . --set rpc.port=1 --set p2p.port=2 --json');

  expect(JSON.parse(out).settings).toMatchObject({ environment: 1, flag: 2 });
});

describe('community init', () => {
  it('puts each price and term under its own key', async () => {
    const flags = [
      '--yearly-kwh 900 --time-zone Europe/Zurich --currency CHF --buy 0.35 --feed-in 0.08 --shared-charges 0',
      '--issuer Lane --issuer-address One;Two --issuer-email a@example.org --issuer-vat-id X1',
      '--sharing-buy 0,14 --sharing-sell 0.11 --fee 2 --vat 8.1% --invoice-language de',
    ];

    expect(await runTyped(`community init ${flags.join(' ')}`)).toMatchObject({ code: 0, err: '' });
    expect(readCommunityFile('community.json5').file).toMatchObject({
      name: 'Lane',
      timeZone: 'Europe/Zurich',
      currency: 'CHF',
      stepMinutes: 60,
      tariff: { buyPerKwh: 0.35, feedInPerKwh: 0.08, shared: { networkPerKwh: 0 } },
      billing: {
        issuer: { name: 'Lane', address: ['One', 'Two'], email: 'a@example.org', vatId: 'X1' },
        buyPerKwh: 0.14,
        sellPerKwh: 0.11,
        feePerMonth: 2,
        vatPercent: 8.1,
        language: 'de',
      },
    });
    expect((await runTyped(`community init ${flags[0]}`)).code).toBe(2);
  });

  it.each([15, 30, 60])('takes steps of %i minutes from the coarsest meter', async (stepMinutes) => {
    const makeDay = (minutes) => {
      const times = Array.from(
        { length: 1440 / minutes },
        (_, i) => new Date(Date.UTC(2025, 0, 15, 0, i * minutes)),
      );
      return ['start,import kWh', ...times.map((time) => `${time.toISOString()},0.1`)].join('\n');
    };
    writeFiles({ 'meters/mill.csv': makeDay(15), 'meters/shop.csv': makeDay(stepMinutes) });

    const { out } = await runTyped('community init --from meters --time-zone UTC --json');

    const result = JSON.parse(out);
    expect([result.stepMinutes, Date.parse(result.firstStart), Date.parse(result.lastEnd)]).toEqual([
      stepMinutes,
      Date.UTC(2025, 0, 15),
      Date.UTC(2025, 0, 16),
    ]);
  });
});

describe('inspect', () => {
  it("sums a network's lines and loads", async () => {
    writeFiles({ 'net.json': writePandapower(STREET_TABLES) });

    const { lines, out } = await runTyped('inspect feeder net.json');

    expect(lines.slice(1, 6)).toEqual([
      'buses 6, at 20000 and 400 V',
      'source 1 pu, at bus "grid"',
      'lines 4, 900 m in all',
      'transformers 1',
      'loads 4, drawing 29.500 kW',
    ]);
    const [lowest, highest] = /voltage +(\S+) to (\S+)/.exec(out).slice(1).map(Number);
    expect(lowest).toBeLessThan(highest);
  });

  it("measures each member's distance along the feeder", async () => {
    const members = ['corner', 'farm'].map((bus) => ({ name: bus, bus, home: { residents: 1 } }));
    const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.1 };
    writeFiles({
      'net.json': writePandapower(STREET_TABLES),
      'c.json': { name: 'Lane', timeZone: 'UTC', tariff, members, feeder: { file: 'net.json' } },
    });

    expect(JSON.parse((await runTyped('inspect feeder c.json --json')).out).members).toEqual([
      { name: 'corner', bus: 'corner', metres: 120 },
      { name: 'farm', bus: 'farm', metres: 720 },
    ]);
  });

  it("passes on every option of a meter export's format", async () => {
    const inspect = vi.spyOn(profile, 'inspectProfile').mockResolvedValue();
    const flows = ['import', 'export', 'load', 'pv', 'received', 'supplied', 'residual', 'surplus'];
    const options = {
      ...Object.fromEntries(flows.map((flow) => [`${flow}Column`, flow])),
      meter: 'm',
      column: 'c',
      direction: 'export',
      checkTotals: false,
      unit: 'W',
      cumulative: false,
      stamp: 'end',
      importSign: 'negative',
      timeFormat: 't',
      dateOrder: 'mdy',
      decimalMark: 'comma',
      sheet: 's',
    };
    const flags = Object.entries(options).map(
      ([key, value]) => `--${key.replace(/[A-Z]/, '-$&').toLowerCase()}=${value}`,
    );

    await runTyped(`inspect profile a.csv ${flags.join(' ')}`);

    expect(inspect.mock.calls[0][0]).toEqual({ file: 'a.csv', ...options });
  });

  it('prints each captured message, and applies the power limit', async () => {
    const messages = [0, 1].map((n) => ({
      at: 1.7e9 + 300 * n,
      topic: 'zigbee2mqtt/plug',
      payload: { energy: 7 + 1.5 * n, produced_energy: 3 + n / 100 },
    }));
    writeFiles({ 'a.jsonl': messages.map((message) => JSON.stringify(message)).join('\n') });
    const typed = 'inspect telemetry a.jsonl --payload zigbee2mqtt --device plug';

    expect((await runTyped(typed)).lines).toEqual(
      expect.arrayContaining([
        '1 2023-11-14T22:13:20Z stored 0 0',
        '2 2023-11-14T22:18:20Z stored 1500 10',
        'import 1500 Wh',
        'export 10 Wh',
      ]),
    );
    expect((await runTyped(`${typed} --max-power-w 100`)).lines[2]).toContain('implausible');
  });

  it('prints the ends and the extremes of a price file', async () => {
    const rows = [50, -10, 90, 70].map((price, hour) => `2025-01-15T0${hour}:00Z,${price}`);
    writeFiles({ 'p.csv': ['time,price (EUR/MWh)', ...rows].join('\n') });

    expect((await runTyped('inspect prices p.csv')).lines.slice(5, 11)).toEqual([
      'periods 4 x 60 min',
      'first 2025-01-15T00:00:00Z 50 EUR/MWh',
      'last 2025-01-15T03:00:00Z 70 EUR/MWh',
      'range -10 to 90 EUR/MWh',
      'sum 200 EUR/MWh',
      'gaps none',
    ]);
  });
});

it('meters simulate --listen serves the steps that are asked for', async () => {
  writeFiles({ 'homes.jsonl': [0, 1, 2, 3].map((step) => `{"step":${step}}\n`).join('') });
  const server = await serveHomes('127.0.0.1:0', { testnet: '.', state: '.' });
  onTestFinished(() => server.close().closeAllConnections());

  const response = await fetch(`http://127.0.0.1:${server.address().port}/homes?fromStep=1&steps=3`);

  expect(await response.text()).toBe('{"step":1}\n{"step":2}\n');
});
