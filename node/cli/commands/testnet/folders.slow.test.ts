/** What the commands that read, write and delete a testnet's files select. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { currentTestnet, openedFolder, rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { ownRecord } from '../../../../testnet/launcher/processes.ts';
import { writeNodeProcess, writeState } from '../../../../testnet/launcher/state.ts';
import { scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { until } from '../../../platform/util/testing/until.ts';
import * as ask from '../../ask.ts';
import { interrupt } from '../../interrupt.ts';
import { run } from '../../testing/served-chain.ts';
import { findResumable } from './inventory-actions.ts';

let dir: string;

beforeEach(() => {
  dir = scriptTestnet().testnet.dir;
  vi.stubEnv('XDG_STATE_HOME', dir);
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const type = (line, ...more) => run('testnet', ...line.split(' ').filter(Boolean), ...more);

it('quotes the folder in the hint of a report on a stopped testnet', async () => {
  const spaced = join(dir, 'my net');
  mkdirSync(spaced);
  for (const name of readdirSync(dir).filter((own) => own.endsWith('.json')))
    writeFileSync(join(spaced, name), readFileSync(join(dir, name)));

  expect((await type('report --dir', spaced)).err).toContain(`testnet up --dir ${shellWord(spaced)}`);
});

describe('logs', () => {
  const log = (path, time, level, msg) =>
    appendFileSync(join(dir, path), `${JSON.stringify({ time, level, msg })}\n`);

  async function readMessages(words) {
    const { code, out, err } = await type(`logs ${words} --json --dir`, dir);
    expect(code, err).toBe(0);

    const lines = out.split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line).message).join(' ');
  }

  beforeEach(() => {
    log('nodes/n04/node.log', 1, 40, 'one');
    log('nodes/n01/node.log', 2, 20, 'two');
    log('nodes/n01/node.log', 3, 30, 'three');
    appendFileSync(join(dir, 'nodes/n01/node.log'), 'crash\n');
    log('meters/output.log', 4, 30, 'four');
    log('nodes/n02/output.log', 5, 50, 'five');
    log('nodes/n01/node.log', 6, 30, 'six');
  });

  it.each([
    ['', 'one three crash four five six'],
    ['n01 p-0003', 'one three crash six'],
    ['meters', 'four'],
    ['n01 --level debug', 'two three crash six'],
    ['--level warn', 'one crash five'],
    ['--grep FOUR|s.x', 'four six'],
    ['--tail 1', 'six'],
    ['--tail 2 --level warn', 'crash five'],
    ['--tail 7', 'one three crash four five six'],
    ['--tail 0', ''],
    ['--tail -1', 'one three crash four five six'],
  ])('"%s" selects: %s', async (words, messages) => {
    expect(await readMessages(words)).toBe(messages);
  });

  it('shows the last 100 lines by default, each with its node and level', async () => {
    for (let line = 1; line <= 101; line++) log('nodes/n03/node.log', 10 + line, 30, `line ${line}`);

    const lines = (await type('logs --dir', dir)).out.trimEnd().split('\n');
    expect(lines).toHaveLength(100);
    expect(lines[0]).toMatch(/\.012 UTC n03 INFO +line 2$/);
  });

  it('names the nodes of members, and keeps their numbers and ids', async () => {
    const line = { time: 7, level: 30, msg: 'named', author: 3, final: 2, parties: ['p-0001', 'aggregator'] };
    appendFileSync(join(dir, 'nodes/n03/node.log'), `${JSON.stringify(line)}\n`);

    expect((await type('logs --grep authorName=n04 --dir', dir)).out).toContain(
      'named author=3 authorName=n04 final=2 parties=["p-0001","aggregator"] partyNames=["n02"]\n',
    );
  });

  it('follows all new lines that pass the filter', async () => {
    const messages = readMessages('-f --tail 1 --level warn');
    await until('the old line is printed', () => process.stdout.write.mock.calls.length > 0);

    log('nodes/n03/node.log', 7, 40, 'seven');
    log('nodes/n03/node.log', 8, 30, 'eight');
    log('nodes/n01/node.log', 9, 40, 'nine');
    interrupt('the test');
    expect(await messages).toBe('five seven nine');
  });

  it.each([
    ['n05', 4],
    ['--grep (', 2],
  ])('refuses %s', async (words, code) => {
    expect(await type(`logs ${words} --dir`, dir)).toMatchObject({ code, out: '' });
  });
});

describe('the known testnets', () => {
  const locate = (name) => join(dir, 'wattmesh', 'testnets', name);
  const supervise = (folder) => writeState(folder, { version: 1, startedMs: 0, supervisor: ownRecord(dir) });
  const start = (name, process) =>
    writeNodeProcess(locate(name), process, { ...ownRecord(dir), startedMs: 0 });
  const KEPT = ['metered', 'notes', 'open', 'running', 'supervised'];

  beforeEach(() => {
    for (const name of ['../elsewhere', 'ended', 'metered', 'open', 'running', 'stopped', 'supervised']) {
      for (const node of ['n01', 'n02']) mkdirSync(join(locate(name), 'nodes', node), { recursive: true });
      writeFileSync(join(locate(name), 'manifest.json'), '{}');
    }
    mkdirSync(locate('notes'));
    mkdirSync(openedFolder(locate('open')), { recursive: true });

    start('running', 'n02');
    start('metered', 'meters');
    supervise(locate('supervised'));
    supervise(openedFolder(locate('open')));
    for (const name of ['../deleted', '../elsewhere', 'stopped']) rememberTestnet(locate(name));
  });

  it('are listed once each, with their state and size', async () => {
    writeFileSync(join(locate('stopped'), 'nodes/n02/data'), Buffer.alloc(2_500_000));

    expect(JSON.parse((await type('list --json')).out).testnets).toMatchObject([
      { dir: locate('../elsewhere'), state: 'stopped', bytes: 2, isMostRecent: false },
      { dir: locate('ended'), state: 'stopped' },
      { dir: locate('metered'), state: 'running', nodesRunning: 0 },
      { dir: locate('open'), state: 'open' },
      { dir: locate('running'), state: 'running', nodes: 2, nodesRunning: 1 },
      { dir: locate('stopped'), state: 'stopped', bytes: 2_500_002, isMostRecent: true },
      { dir: locate('supervised'), state: 'running' },
    ]);
    expect((await type('list')).out).toMatch(/^stopped +0\/2 +2\.5 MB .*stopped \(most recent\)$/m);
  });

  it('are cleaned only if they are stopped and in the default folder', async () => {
    const { out } = await type('clean --yes');
    expect(out).toContain('Deleted 2 ');
    expect(out).not.toMatch(/^(running|open) /m);

    expect(readdirSync(locate('')).sort()).toEqual(KEPT);
    expect([existsSync(locate('../elsewhere')), currentTestnet()]).toEqual([true, null]);
  });

  it.each([
    [false, ['ended', 'stopped']],
    [true, ['stopped']],
  ])('are cleaned by the answer %s, except one that started during the question', async (answer, left) => {
    vi.spyOn(ask, 'canAsk').mockReturnValue(true);
    vi.spyOn(ask, 'askYesNo').mockImplementation(async () => {
      start('stopped', 'n01');
      return answer;
    });

    await type('clean');
    expect(readdirSync(locate('')).sort()).toEqual([...KEPT, ...left].sort());
    expect(currentTestnet()).toBe(locate('stopped'));
  });

  it('are resumed by a bare "up" only if they run in the background', () => {
    for (const name of ['running', 'stopped', 'supervised', 'open']) {
      rememberTestnet(locate(name));
      expect(findResumable(), name).toBe(name === 'running' ? locate(name) : undefined);
    }
  });
});

describe('folder', () => {
  const SIZE = '--miners 2 --prosumers 3 --nodes-per-process 2 --warm-up-days 0 --hosts h{p}';
  const create = (words, time = '2026-06-01T12:00:00+02:00') =>
    type(`folder ${SIZE} --genesis-time ${time} ${words} --json --out`, join(dir, 'out'));
  const read = (path) => JSON.parse(readFileSync(join(dir, path), 'utf8'));

  it('gives every node of a process the typed addresses', async () => {
    const { out } = await create(
      '--process 2 --prosumer-hosts home{p} --p2p-port 1 --rpc-port 65534 --rpc-host 0.0.0.0 --insecure-rpc ' +
        '--allowed-hosts a.test,{host}.test --broker mqtt://broker.test:1884',
    );

    expect(JSON.parse(out)).toMatchObject({
      node: 'n03',
      dataDirs: [join(dir, 'out'), join(dir, 'out-n04')],
    });
    expect(read('out-n04/node.json')).toMatchObject({
      p2p: { port: 2 },
      rpc: { host: '0.0.0.0', port: 65_535, allowedHosts: ['n04', 'home2', 'a.test', 'home2.test'] },
      metering: { broker: 'mqtt://broker.test:1884' },
    });
  });

  it('stores the genesis time, the protocol, and what a report needs', async () => {
    await create(
      '--process 0 --protocol 5 --one-oracle-key --steps 7 --broker mqtt://b.test --meters-url http://m.test:9',
    );

    const { manifest, urls, ...rest } = read('out/testnet.json');
    expect(manifest).toMatchObject({ timeMs: Date.UTC(2026, 5, 1, 10), protocol: 5 });
    expect(manifest.nodes[1].extraOracles).toBeUndefined();
    expect(urls).toEqual(['h0:8645', 'h1:8645', 'h2:8645', 'h2:8646', 'h3:8645'].map((at) => `http://${at}`));
    expect(rest).toEqual({ steps: 7, metersUrl: 'http://m.test:9' });
    expect(read('out/node.json')).toMatchObject({
      name: 'n01',
      p2p: { port: 4001 },
      rpc: { host: '127.0.0.1' },
    });
  });

  it.each([
    ['--node 4', { node: 'n05' }],
    ['--all', { nodes: 5, miners: 2, processes: 4 }],
  ])('%s creates %j', async (words, made) => {
    expect(JSON.parse((await create(words)).out)).toMatchObject(made);
  });

  it.each([
    ['', 'no node specified'],
    ['--process 4', 'from 0 to 3'],
    ['--all --p2p-port 0', 'invalid --p2p-port'],
    ['--all --rpc-port 65536', 'invalid --rpc-port'],
    ['--all --rpc-port 65535', 'no room'],
    ['--all --rpc-port 4002', 'no room'],
    ['--all --rpc-host 0.0.0.0', '--insecure-rpc'],
    ['--all --broker mqtt://b.test --meters-url m.test:9', 'invalid --meters-url'],
    ['--all', 'time zone', '2026-06-01T12:00:00'],
  ])('refuses "%s": %s', async (words, cause, time = undefined) => {
    expect((await create(words, time)).err).toContain(cause);
    expect(existsSync(join(dir, 'out'))).toBe(false);
  });
});
