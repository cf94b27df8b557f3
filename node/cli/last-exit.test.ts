/** What commands say about a node that has ended. */
import { rmSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { scriptTestnet } from '../../testnet/testing/scripted-testnet.ts';
import { nodeFolder } from '../inputs/community/folder.ts';
import { failWith, markRunning, runWithNodes } from './testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from './testing/sandbox.ts';

beforeEach(enterSandbox);

const UP = { level: 30, time: 1000, msg: 'node is up' };
const fatal = (time, code, msg = 'fatal node error') => ({
  level: 60,
  time,
  msg,
  err: { code, message: 'the cause', remedy: 'the remedy' },
});
const failedStart = (time, code) => fatal(time, code, 'the node cannot start');

async function readStatus(lines, startedMs = 1000) {
  writeFiles({
    'home/node.json': {},
    'home/node.log': lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
    'home/last-start.json': { startedMs, databases: [] },
  });
  const { code, err } = await runTyped('status --data-dir home');
  expect(code).toBe(3);
  return err;
}

it('quotes the first fatal error of the last run, with its time and remedy', async () => {
  const err = await readStatus([UP, fatal(61_000, 'FOLDER_GONE'), fatal(62_000, 'STORE_IO_FAILED')]);

  expect(err).toMatch(
    /its last error, at 1970-01-01 00:01:01 UTC: the cause \(FOLDER_GONE\)\s+the remedy\s+then start it/,
  );
});

it('quotes the latest of several failed starts', async () => {
  const err = await readStatus([UP, failedStart(2000, 'RPC_PORT_BUSY'), failedStart(3000, 'KEYS_FILE')]);
  expect(err).toContain('(KEYS_FILE)');
});

it.each([
  ['before the last start', [fatal(500, 'FOLDER_GONE'), UP], 0],
  ['before a start that the log level hides', [UP, fatal(2000, 'FOLDER_GONE')], 3000],
  ['of a refused second start', [UP, failedStart(2000, 'STORE_LOCKED')], 1000],
])('quotes no error %s', async (_, lines, startedMs) => {
  expect(await readStatus(lines, startedMs)).not.toContain('last error');
});

it('quotes the error that ends the node during a call', async () => {
  markRunning('home');
  const end = () => {
    writeFiles({ 'home/node.log': `${JSON.stringify(fatal(2000, 'FOLDER_GONE'))}\n` });
    return failWith('NODE_UNREACHABLE');
  };

  const { code, err } = await runWithNodes('chain verify --data-dir home', { chain_verify: end });
  expect([code, err]).toEqual([3, expect.stringMatching(/the cause \(FOLDER_GONE\)\s+the remedy/)]);
});

it("quotes the error of a testnet's node beside the testnet's own advice", async () => {
  const { dir } = scriptTestnet().testnet;
  const home = nodeFolder(dir, 'n02');
  writeFiles({ [`${home}/node.log`]: `${JSON.stringify(fatal(2000, 'FOLDER_GONE'))}\n` });
  rmSync(`${home}/running.json`, { force: true });

  const { err } = await runTyped(`status --node n02 --dir ${dir}`);
  expect(err).toMatch(/the cause \(FOLDER_GONE\)\s+the remedy\s+then .*wattmesh testnet/);
  expect(err.match(/its last error/g)).toHaveLength(1);
});

it.each([
  ['name', (dir) => `n02 --dir ${dir}`, (dir) => `--dir ${dir} --node n02`],
  ['folder', (dir) => nodeFolder(dir, 'n02'), (dir) => `--data-dir ${nodeFolder(dir, 'n02')}`],
])(
  'names the log and the height of a compared node that a bug has stopped, given by %s',
  async (_, name, address) => {
    const { dir } = scriptTestnet().testnet;
    const home = nodeFolder(dir, 'n02');
    const line = { ...fatal(2000), err: { message: 'the cause' }, bug: true, tipHeight: 21 };
    writeFiles({ [`${home}/node.log`]: `${JSON.stringify(line)}\n` });
    rmSync(`${home}/running.json`, { force: true });
    markRunning('other');

    const { err } = await runWithNodes(`chain compare ./other ${name(dir)}`, {
      node_info: () => ({ roles: [] }),
    });
    expect(err).toContain('the cause, with its tip at block 21\n');
    expect(err).toContain(`read its log: wattmesh logs ${address(dir)}\n`);
  },
);
