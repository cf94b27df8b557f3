import { createHmac } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { rememberTestnet } from '../../testnet/launcher/locate.ts';
import { checkGenesis } from '../chain/consensus/genesis.ts';
import { genesisFromJson } from '../chain/protocol/genesis-file.ts';
import { dataFolder } from '../inputs/config/data-folder.ts';
import { NodeConfig, NodeKeys } from '../inputs/config/node-config.ts';
import { COMMAND_GROUPS } from './command-groups.ts';
import { main } from './main.ts';

let home: string;
const servers: Server[] = [];

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wattmesh-cli-'));
  vi.stubEnv('XDG_STATE_HOME', join(home, 'state'));
  vi.stubEnv('XDG_DATA_HOME', join(home, 'data'));
  vi.stubEnv('WATTMESH_RPC', undefined);
});

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
  vi.unstubAllEnvs();
  process.exitCode = undefined;
  vi.restoreAllMocks();
  rmSync(home, { recursive: true, force: true });
});

/** Runs the command line in this process. */
async function run(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  let [out, err] = ['', ''];
  const write = (collect: (text: string) => void) =>
    ((text: string) => {
      collect(String(text));
      return true;
    }) as typeof process.stdout.write;
  const spies = [
    vi.spyOn(process.stdout, 'write').mockImplementation(
      write((text) => {
        out += text;
      }),
    ),
    vi.spyOn(process.stderr, 'write').mockImplementation(
      write((text) => {
        err += text;
      }),
    ),
    vi.spyOn(console, 'log').mockImplementation((text) => {
      out += `${text}\n`;
    }),
  ];
  process.exitCode = undefined;
  await main(argv);
  const code = Number(process.exitCode ?? 0);
  process.exitCode = undefined;
  for (const spy of spies) spy.mockRestore();
  return { code, out, err };
}

interface Seen {
  method: string;
  params: unknown;
  authorization: string | undefined;
}

type RpcAnswer = (method: string, params: unknown) => { result: unknown } | { error: unknown };

/** A mock node with scripted responses. */
async function serve(answer: RpcAnswer): Promise<{ url: string; seen: Seen[] }> {
  const seen: Seen[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    request.on('end', () => {
      const { id, method, params } = JSON.parse(body);
      seen.push({ method, params, authorization: request.headers.authorization });
      response.end(JSON.stringify({ jsonrpc: '2.0', id, ...answer(method, params) }));
    });
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}

function refusal(reason: string, code: number): RpcAnswer {
  return () => ({ error: { code, message: 'no', data: { reason, hint: 'do it otherwise' } } });
}

describe('the command line', () => {
  it('lists each command under its heading', async () => {
    const sections = (await run('--help')).out.split('\n\n');

    for (const [heading, commands] of Object.entries(COMMAND_GROUPS)) {
      const section = sections.find((text) => text.startsWith(`${heading}:\n`));
      expect(section?.match(/(?<=^ {2}wattmesh )[\w-]+/gm)).toEqual(Object.keys(commands));
    }
  });

  it.each(['it_IT.UTF-8', 'de_DE.UTF-8'])('answers in English under %s', async (locale) => {
    vi.stubEnv('LC_ALL', locale);
    expect((await run('status', '--jsno')).err).toContain('unknown argument: jsno');
  });

  it('shows its version, and help with examples', async () => {
    expect((await run('--version')).out).toBe(`${packageJson.version}\n`);
    const commands = ['', 'init', 'start', 'status', 'peers', 'chain block', 'chain verify', 'chain proof'];
    commands.push('market order', 'market trades', 'community kpis', 'mine start', 'export csv', 'rpc');
    commands.push(...['register', 'status', 'appeal'].map((verb) => `member ${verb}`));
    const acts = ['admit', 'suspend', 'lift', 'expel', 'rotate-key', 'set-policy', 'cosign'];
    commands.push(...['policy', 'registrations', 'actions', ...acts].map((verb) => `regulator ${verb}`));
    commands.push(
      ...['run', 'up', 'status', 'logs', 'kill', 'start', 'down'].map((verb) => `testnet ${verb}`),
    );
    for (const command of commands) {
      const { code, out } = await run(...command.split(' ').filter(Boolean), '--help');
      expect([command, code]).toEqual([command, 0]);
      expect([command, out.includes('Examples:')]).toEqual([command, true]);
    }
  });

  it.each([
    [[], 'missing command'],
    [['plan'], 'Did you mean: wattmesh community plan'],
    [['backup', '--out', 'x'], 'Did you mean: wattmesh data backup'],
    [['verify'], 'wattmesh chain verify, or: wattmesh proof verify'],
    [['frobnicate', 'now'], 'See: wattmesh --help'],
    [['testnt'], 'Did you mean: wattmesh testnet'],
    [['chain', 'blok'], 'Did you mean: wattmesh chain block'],
    [
      ['chain'],
      'expected a subcommand: info, show, blocks, block, reorgs, tx, mempool, verify, trace, compare, proof',
    ],
    [['chain', 'tx'], 'missing argument'],
    [['status', '--jsno'], 'unknown argument: jsno'],
    [['market', 'step', 'x'], 'step is not a number'],
    [['testnet', 'run', '--steps', '24h'], '--steps "24h" is not a number'],
    [['testnet', 'run', '--steps', ''], '--steps "" is not a number'],
    [['simulate', 'run', '--out', 'x', '--step-minutes', '15'], 'unknown argument: step-minutes'],
    [['simulate', 'run', '--out', 'x', '--difficulty', '4'], 'blockchain.difficulty in a file for --config'],
    [['simulate', 'run', '--out', 'x', '--days', '2'], 'give --steps'],
    [['market', 'order', 'buy'], 'missing: kwh, price'],
    [['market', 'order', 'buy', '--kwh', '0', '--max', '0.2'], 'invalid energy'],
    [['market', 'order', 'take', '--kwh', '1', '--max', '0.2'], 'Choices: "buy", "sell"'],
    [['chain', 'proof'], 'specify a trade'],
    [['rpc', 'chain_getInfo', 'height'], '"height": expected key=value'],
    [['rpc', 'chain_getInfo', '{"a":'], 'invalid JSON parameters'],
    [['status', '--rpc', 'localhost'], 'invalid node URL'],
    [['testnet', 'up', '--preset', 'demp'], 'choose one of: demo, turin-100'],
    [['testnet', 'up', '--seed', 'abc'], 'invalid seed "abc"'],
    [['testnet', 'chaos', 'storm', '--seed', 'abc'], 'invalid seed "abc"'],
    [['testnet', 'chaos', 'kill-minority', '--kills', '0'], '--kills a positive integer'],
    [['testnet', 'corrupt', 'n03', '--seed', 'abc'], 'invalid seed "abc"'],
    [['testnet', 'corrupt', 'n03', '--bytes', '0'], '--bytes must be an integer from 1'],
    [['testnet', 'corrupt', 'n03', '--bytes', '1001'], '--bytes must be an integer from 1'],
    [['testnet', 'up', '--zone', 'NORD'], '--zone needs --prices'],
    [['testnet', 'run', '--steps', '0'], 'invalid --steps 0'],
    [['testnet', 'run', '--steps', '1000001'], 'invalid --steps 1000001'],
    [['testnet', 'run', '--single-process', '--keep'], '--single-process cannot be used with --keep'],
    [['testnet', 'run', '--speed', '0'], 'invalid --speed 0'],
    [['testnet', 'run', '--speed', '2', '--keep'], '--speed cannot be used with --keep'],
    [['testnet', 'logs', '--level', 'loud'], 'Choices: "trace"'],
    [['init', '--preset', 'nix'], 'unknown preset "nix"'],
    [['init', '--rpc-port', '70000'], 'invalid port 70000: expected 0-65535'],
    [['init', '--pv-wp', '100'], '--pv-wp needs --join'],
    [['init', '--join', 'somewhere'], 'invalid peer address "somewhere"'],
    [['regulator', 'suspend', 'p-0001'], 'missing: until-step, evidence'],
    [['regulator', 'rotate-kye'], 'Did you mean: wattmesh regulator rotate-key'],
    [['member'], 'expected a subcommand: register, status, terms'],
  ])('refuses %j with exit code 2', async (argv, text) => {
    const { code, out, err } = await run(...argv);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(text);
    expect(err).toMatch(/^(\S*)error: .+ \([A-Z_]+\)/);
    expect(err.trimEnd().split('\n')).toHaveLength(2);
    expect(err).not.toMatch(/\bat .*\.ts:/);
  });

  it('exits with code 3 when no node responds', async () => {
    expect(await run('status')).toMatchObject({ code: 3, out: '' });
    const { code, err } = await run('chain', 'info', '--rpc', 'http://127.0.0.1:9');
    expect(code).toBe(3);
    expect(err).toContain('http://127.0.0.1:9');
    expect(err).toContain('NODE_UNREACHABLE');
    expect(await run('status', '--data-dir', home)).toMatchObject({ code: 3 });
  });

  it.each([
    ['BLOCK_NOT_FOUND', -32001, 4],
    ['RPC_UNAUTHORISED', -32002, 5],
    ['ORDER_OVER_CREDIT', -32003, 5],
    ['RPC_INVALID_PARAMS', -32602, 2],
    ['RPC_METHOD_NOT_FOUND', -32601, 2],
    ['RPC_INTERNAL', -32603, 1],
  ])('maps %s of a node to its exit code', async (reason, rpcCode, exitCode) => {
    const { url } = await serve(refusal(reason, rpcCode));
    const { code, out, err } = await run('chain', 'block', '3', '--rpc', url, '--json');
    expect({ code, out }).toEqual({ code: exitCode, out: '' });
    expect(err).toContain(`no (${reason})\ndo it otherwise`);
  });

  it('exits with code 6 on a timeout', async () => {
    const server = createServer(() => {});
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await run('rpc', 'x', '--rpc', url, '--timeout', '0.2')).toMatchObject({ code: 6, out: '' });
  });

  it('prints JSON alone on stdout and calls with the parameters that were given', async () => {
    const { url, seen } = await serve((method) => ({ result: { method } }));
    const { code, out, err } = await run(
      'rpc',
      'tx_get',
      'id=00ff',
      'n=3',
      'big=12345678901234567890',
      'deep={"a":[1]}',
      '--rpc',
      url,
    );
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(JSON.parse(out)).toEqual({ method: 'tx_get' });
    expect(seen[0]!.params).toEqual({ id: '00ff', n: 3, big: '12345678901234567890', deep: { a: [1] } });
    await run('rpc', 'chain_getBlock', '[3]', '--rpc', url);
    expect(seen[1]!.params).toEqual([3]);
    vi.stubEnv('WATTMESH_RPC', url);
    expect(await run('rpc', 'rpc_methods')).toMatchObject({ code: 0 });
  });

  it('finds the node of a data folder and sends its token', async () => {
    const prove = ({ nonce }) => ({
      proof: createHmac('sha256', 'secret').update(`wattmesh-token-proof:${nonce}`).digest('hex'),
    });
    const { url, seen } = await serve((method, params) => ({
      result: method === 'rpc_proveToken' ? prove(params) : { enabled: false },
    }));
    const running = { url, p2p: [], pid: 1, startedMs: 0, peerId: 'x', provesToken: true };
    writeFileSync(dataFolder(home).running, JSON.stringify(running));
    writeFileSync(dataFolder(home).token, 'secret\n');
    const { code, out } = await run('mine', 'stop', '--data-dir', home, '--json');
    expect({ code, result: JSON.parse(out) }).toEqual({ code: 0, result: { enabled: false } });
    expect(seen).toEqual([
      { method: 'rpc_proveToken', params: expect.anything(), authorization: undefined },
      { method: 'mining_stop', params: undefined, authorization: 'Bearer secret' },
    ]);
  });

  it('exits with code 7 when a chain does not verify, and names the block', async () => {
    const failure = {
      height: 4,
      hash: null,
      rule: 'RECORD_DAMAGED',
      message: 'the record does not match its hash',
    };
    const { url } = await serve(() => ({
      result: {
        ok: false,
        from: 0,
        to: 9,
        checked: 5,
        durationMs: 1,
        hash: null,
        stateRoot: null,
        damage: [],
        firstFailure: failure,
      },
    }));
    const { code, out, err } = await run('chain', 'verify', '--rpc', url);
    expect(code).toBe(7);
    expect(out).toContain('CORRUPT');
    expect(err).toContain('block 4 is corrupt');
  });
});

describe('the regulator', () => {
  const act = { status: 'pending', id: 'ab', kind: 'lift', fromStep: null, missing: 0 };

  it('reads a policy from a file; options override it', async () => {
    const { url, seen } = await serve(() => ({ result: act }));
    const file = join(home, 'policy.json');
    writeFileSync(file, '{"objective": "maximum-chaos", "tariff": {"vatBps": 1000}}');
    const argv = ['regulator', 'set-policy', '--file', file, '--rpc', url];
    expect(await run(...argv, '--objective', 'none')).toMatchObject({ code: 0 });
    const change = { objective: 'none', tariff: { vatBps: 1000 } };
    const proposals = seen.filter(({ method }) => method === 'regulator_propose');
    expect(proposals).toMatchObject([{ params: { action: { kind: 'policy', change } } }]);
    writeFileSync(file, '{');
    expect(await run(...argv)).toMatchObject({ code: 2, err: expect.stringContaining('as JSON') });
    const nothing = await run('regulator', 'set-policy', '--rpc', url);
    expect(nothing).toMatchObject({ code: 2, err: expect.stringContaining('no policy changes specified') });
  });

  it('prints a partly signed decree and the command to co-sign it', async () => {
    const partly = { ...act, status: 'partly-signed', id: null, step: 4, transaction: '0c00', missing: 1 };
    const { url } = await serve(() => ({ result: partly }));
    const { out } = await run('regulator', 'lift', 'p-0001', '--rpc', url);
    expect(out).toContain('needs 1 more signature(s) before step 4 begins');
    expect(out).toContain('wattmesh regulator cosign 0c00');
  });

  it('prints the reason for a refusal: exit code 5', async () => {
    const { url } = await serve(refusal('SANCTION_EVIDENCE', -32000));
    const { code, err } = await run('regulator', 'lift', 'p-0001', '--rpc', url);
    expect({ code, err }).toMatchObject({ code: 5, err: expect.stringContaining('do it otherwise') });
  });
});

describe('testnet verbs without a testnet', () => {
  it('suggest the next step', async () => {
    expect(await run('testnet', 'down')).toMatchObject({
      code: 0,
      out: expect.stringContaining('nothing left running'),
    });
    for (const verb of [['status'], ['logs'], ['kill', 'n01'], ['start', 'n01']]) {
      expect(await run('testnet', ...verb)).toMatchObject({ code: 4, out: '' });
    }
    const gone = await run('testnet', 'status', '--dir', join(home, 'nowhere'));
    expect(gone.code).toBe(4);
    expect(gone.err).toContain('TESTNET_MISSING');
    rememberTestnet(join(home, 'deleted'));
    expect(await run('testnet', 'status')).toMatchObject({ code: 4 });
  });

  it('check real prices before anything is written', async () => {
    const csv = join(home, 'prices.csv');
    const hours = Array.from({ length: 24 }, (_, h) => new Date(Date.UTC(2024, 7, 14, 22 + h)).toISOString());
    const rows = hours.map((utc) => `${utc.slice(0, 16)}Z,100,90`);
    writeFileSync(csv, `utc,pun_eur_mwh,nord_eur_mwh\n${rows.join('\n')}\n`);
    const dir = join(home, 'net');
    const cases: [string[], string, number][] = [
      [['--prices', join(home, 'none.csv'), '--date', '2024-08-15'], 'PRICE_FILE_MISSING', 1],
      [['--prices', csv], 'PRICE_DATE_NEEDED', 2],
      [['--prices', csv, '--date', 'Thursday'], 'DATE_INVALID', 2],
      [['--prices', csv, '--date', '2024-08-16'], 'PRICE_DATE_MISSING', 1],
      // From 09:00 on, 24 steps reach into the next day, which the file does not hold.
      [['--prices', csv, '--date', '2024-08-15'], 'PRICE_DATE_MISSING', 1],
    ];
    for (const [argv, reason, exitCode] of cases) {
      const { code, err } = await run('testnet', 'up', '--dir', dir, ...argv);
      expect([reason, code]).toEqual([reason, exitCode]);
      expect(err).toContain(reason);
    }
    expect(existsSync(dir)).toBe(false);
  });
});

describe('init', () => {
  it('creates the folder of a solo miner, once', async () => {
    const root = join(home, 'node');
    expect(await run('init', '--data-dir', root)).toMatchObject({ code: 0 });
    const folder = dataFolder(root);
    const { genesis } = genesisFromJson(readFileSync(folder.genesis, 'utf8'));
    expect(checkGenesis(genesis, { development: true })).toBeNull();
    expect(checkGenesis(genesis, { development: false })).not.toBeNull();
    const config = NodeConfig.parse(JSON.parse(readFileSync(folder.config, 'utf8')));
    expect(config).toMatchObject({ dev: true, member: 0, oracle: 0, mining: { enabled: true } });
    NodeKeys.parse(JSON.parse(readFileSync(folder.keys, 'utf8')));
    expect(await run('init', '--data-dir', root)).toMatchObject({
      code: 5,
      err: expect.stringContaining('DATA_FOLDER_IN_USE'),
    });
  });
});
