import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { WattmeshError } from '../../platform/util/errors.ts';
import { readJsonText } from './json-text.ts';
import { parseLargeJson5 } from './large-json.ts';
import { originOf, originText, readNodeConfig, SETTINGS, variableOf } from './layers.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wattmesh-layers-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const FILE = `{
  // a pilot
  "name": "n01", "roles": ["miner"], "member": 0,
  "p2p": { "port": 4001, },
  "rpc": { "port": 8645 }, /* more
  lines */
  "mining": {}, "feeds": {}, "log": { "level": "info" },
}`;

function read(given: { text?: string; env?: Record<string, string>; settings?: string[] } = {}) {
  const path = join(dir, 'node.json');
  writeFileSync(path, given.text ?? FILE);
  return readNodeConfig({ path, env: given.env ?? {}, settings: given.settings ?? [] });
}
function problemOf(given: Parameters<typeof read>[0]) {
  try {
    read(given);
  } catch (error) {
    return (error as Error).message.replace(`${dir}/`, '');
  }
  throw new Error('nothing was thrown');
}

describe('JSON5', () => {
  it("allows comments, trailing commas, bare keys and both kinds of quotes, and records each key's line", () => {
    const text =
      '\uFEFF{"a": "// no /* comment */, }", // it\'s one\nb: [1, 0x2, \'"\',\n], /* two\n */ \'c\': {d: +3,},}';
    const { value, lines } = readJsonText(text);
    expect(value).toEqual({ a: '// no /* comment */, }', b: [1, 2, '"'], c: { d: 3 } });
    expect([...lines]).toEqual([
      ['a', 1],
      ['b', 2],
      ['c', 4],
      ['c.d', 4],
    ]);
  });

  it('reports the line of an error', () => {
    expect(() => readJsonText('{\n"a": 1\n"b": 2}')).toThrow(expect.objectContaining({ line: 3 }));
    expect(() => readJsonText('{"a": {"b": 1,\n"b": 2}}')).toThrow('a.b is given twice, first in line 1');
    expect(() => readJsonText('{"a": 1,, }')).toThrow();
  });

  it('follows keys past lists of numbers, and counts those lists towards the depth', () => {
    expect(() => readJsonText('{"a": [1,-2.5],\n"a": [3]}')).toThrow('a is given twice, first in line 1');
    expect([...readJsonText('[[1,2],{"a": [3]}]').lines]).toEqual([['1.a', 1]]);

    const nest = (depth: number) => `${'['.repeat(depth)}1${']'.repeat(depth)}`;
    expect(readJsonText(nest(64)).value).toHaveLength(1);
    expect(() => readJsonText(`// it's\n{a: "${'x'.repeat(2 ** 20 + 1)}"}`)).toThrow(
      expect.objectContaining({ line: 2, message: expect.stringContaining('limit of 1 MiB') }),
    );
    expect(readJsonText(`"${'x'.repeat(2 ** 20)}"`).value).toHaveLength(2 ** 20);
    expect(() => readJsonText(nest(65))).toThrow('nested more than 64 deep');

    // The brackets are never closed, so a parser would complain of the file's end instead.
    for (const read of [readJsonText, parseLargeJson5])
      expect(() => read(`{"actions":${'['.repeat(100)}`)).toThrow('nested more than 64 deep');
    expect(readJsonText(`// ${'['.repeat(70)}\n["\\"${'['.repeat(70)}"]`).value).toHaveLength(1);
  });

  it('includes list indices in key paths', () => {
    expect([...readJsonText('[{"a": 1},\n{"a": 2}]').lines]).toEqual([
      ['0.a', 1],
      ['1.a', 2],
    ]);
  });
});

describe('the layers of a configuration', () => {
  it('are defaults, file, environment and flags, in rising precedence', () => {
    const portOf = (given: Parameters<typeof read>[0]) => read(given).config.p2p.port;
    const env = { WATTMESH_P2P_PORT: '5001' };
    expect(portOf({})).toBe(4001);
    expect(portOf({ env })).toBe(5001);
    expect(portOf({ env, settings: ['p2p.port=6001'] })).toBe(6001);
    expect(portOf({ settings: ['p2p.port=6001', 'p2p.port=7001'] })).toBe(7001);
    expect(read().config.p2p.targetPeers).toBe(8);
  });

  it('make a node that announces an address listen on all its addresses, unless a host is given', () => {
    const readHost = (...settings: string[]) => read({ settings }).config.p2p.host;
    const announce = 'p2p.announce=["/dns4/hub.example.org/tcp/4001"]';

    expect(readHost()).toBe('127.0.0.1');
    expect(readHost(announce)).toBe('*');
    expect(readHost(announce, 'p2p.host=127.0.0.1')).toBe('127.0.0.1');
    expect(readHost('p2p.announce=["/dns4/localhost/tcp/4001"]')).toBe('127.0.0.1');
  });

  it('report the source of each value', () => {
    const { origins } = read({
      env: { WATTMESH_LOG_LEVEL: 'debug', WATTMESH_NO_SUCH_SETTING: 'x' },
      settings: ['rpc.port=1'],
    });
    const text = (path: string) => originText(originOf(origins, path)).replace(`${dir}/`, '');
    expect(text('p2p.port')).toBe('node.json: line 4');
    expect(text('p2p.host')).toBe('default');
    expect(text('log.level')).toBe('environment WATTMESH_LOG_LEVEL');
    expect(text('rpc.port')).toBe('--set rpc.port');
  });

  it("parse words, numbers, lists and null by the setting's type", () => {
    const { config } = read({
      env: {
        WATTMESH_P2P_SEEDS: '/dns4/a/tcp/1, /dns4/b/tcp/1',
        WATTMESH_RPC_ALLOWED_HOSTS: '["a.lan"]',
        WATTMESH_RPC_INSECURE_NON_LOOPBACK: 'true',
        WATTMESH_MINING_HASH_POWER: '0.5',
        WATTMESH_MEMBER: 'null',
        WATTMESH_HOUSEHOLD_SEED: '42',
        WATTMESH_METERING_BROKER: 'mqtt://broker:1883',
      },
    });
    expect(config.p2p.seeds).toEqual(['/dns4/a/tcp/1', '/dns4/b/tcp/1']);
    expect(config.rpc).toMatchObject({ allowedHosts: ['a.lan'], insecureNonLoopback: true });
    expect(config.mining.hashPower).toBe(0.5);
    expect(config.member).toBeNull();
    expect(config.household?.seed).toBe('42');
    expect(config.metering).toMatchObject({ broker: 'mqtt://broker:1883', port: 1883 });
  });

  it('report the location of an error', () => {
    expect(problemOf({ text: FILE.replace('4001', '70000') })).toContain('node.json: line 4: p2p.port: ');
    expect(problemOf({ text: FILE.replace('"mining"', '"minning"') })).toContain('node.json');
    expect(problemOf({ text: FILE.replace('"port": 4001', '"port": 1, "hots": "x"') })).toContain(
      'node.json: line 4: p2p.hots: ',
    );
    expect(problemOf({ env: { WATTMESH_P2P_PORT: 'many' } })).toContain(
      'environment WATTMESH_P2P_PORT: p2p.port: ',
    );
    expect(problemOf({ settings: ['p2p.port=-1'] })).toContain('--set p2p.port: p2p.port: ');
    expect(problemOf({ settings: ['p2p.prot=1'] })).toContain('unknown setting "p2p.prot"');
    expect(problemOf({ settings: ['p2p.port'] })).toContain('missing "="');
    expect(problemOf({ text: '[]' })).toContain('expected an object');
    expect(problemOf({ text: '{\n"a"}' })).toContain('node.json: line 2: not JSON');
    expect(() => readNodeConfig({ path: join(dir, 'none.json'), env: {}, settings: [] })).toThrow(
      expect.objectContaining({ code: 'CONFIG_MISSING' }),
    );
  });

  it('refuse a user or a password in an address, without echoing it', () => {
    const SECRET = 'pa/ss:word';
    const refused = (given: Parameters<typeof read>[0]): WattmeshError => {
      try {
        read(given);
      } catch (error) {
        return error as WattmeshError;
      }
      throw new Error('nothing was refused');
    };
    const address = `mqtt://user:${SECRET}@broker:1883`;
    for (const given of [
      { settings: [`metering.broker=${address}`] },
      { env: { WATTMESH_METERING_BROKER: address } },
      { text: FILE.replace('"mining"', `"metering": {"broker": "${address}"}, "mining"`) },
    ]) {
      const error = refused(given);
      expect(error.code).toBe('CONFIG_INVALID');
      expect(error.remedy).toMatch(/metering\.username.*metering\.passwordFile/);
      expect(`${error.message} ${error.remedy} ${JSON.stringify(error.details)}`).not.toContain(SECRET);
    }
    for (const setting of [
      `feeds.weather=https://user:${SECRET}@weather.example`,
      `p2p.seeds=tcp://user:${SECRET}@a:4001`,
      `metering.brokr=${address}`,
      `metering.broker:${address}`,
    ]) {
      expect(refused({ settings: [setting] }).message, setting).not.toContain(SECRET);
    }
    const { config } = read({ settings: ['feeds.weather=https://weather.example/v1'] });
    expect(config.feeds.weather).toBe('https://weather.example/v1');
  });

  it("have one variable per setting, distinct from the CLI's own variables", () => {
    const variables = [...SETTINGS.keys()].map(variableOf);
    expect(variables).toContain('WATTMESH_P2P_TARGET_PEERS');
    expect(new Set(variables).size).toBe(variables.length);
    for (const taken of ['WATTMESH_RPC', 'WATTMESH_DEBUG', 'WATTMESH_SOURCE', 'WATTMESH_BROWSER']) {
      expect(variables).not.toContain(taken);
    }
  });
});
