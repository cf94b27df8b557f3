import { resolve } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { rememberTestnet } from '../../testnet/launcher/locate.ts';
import { findAddressee } from '../platform/util/printed-commands.ts';
import { loadDeclarations } from './command-groups.ts';
import { findCommand, listDescendants } from './command-tree.ts';
import { createParser } from './parser.ts';
import { ask, failWith, markRunning, runWithNodes } from './testing/fake-node.ts';
import { enterSandbox, runTyped, writeFiles } from './testing/sandbox.ts';

const ID = `3f2a${'0'.repeat(60)}`;
const REGISTERED = { member_register: { registration: ID } };

function createNode(dir: string, chain: string, regulator: string | null = null): void {
  writeFiles({ [`${dir}/genesis.json`]: { chain }, [`${dir}/keys.json`]: { account: 'aa', regulator } });
  markRunning(dir, `http://${dir.replaceAll('/', '.')}.invalid`);
}

function createTestnet(dir: string): void {
  const nodes = ['n01', 'n02', 'n03'].map((name, member) => ({ name, member }));
  writeFiles({ [`${dir}/manifest.json`]: { seed: '1', nodes } });
  for (const { name } of nodes) createNode(`${dir}/nodes/${name}`, dir, name === 'n03' ? 'bb' : null);
  rememberTestnet(resolve(dir));
}

/** Runs the last printed command that begins with `words`, and returns the folder of the node that it reached. */
async function paste(output: string, words: string) {
  const command = output.slice(output.lastIndexOf(`wattmesh ${words}`)).split('\n')[0]!;
  const { targets } = await runWithNodes(command.replace('wattmesh', '').replaceAll("'", ''));
  return targets.at(-1)?.token;
}

beforeEach(() => {
  enterSandbox();
  createTestnet('old');
  createTestnet('new');
  createNode('mine', 'new');
  createNode('earlier', 'old');
});

it.each([
  ['', 'new/nodes/n01', 'new'],
  ['--node n02', 'new/nodes/n02', 'new'],
  ['--node=n02 --dir old', 'old/nodes/n02', 'old'],
  ['--rpc http://new.nodes.n02.invalid', 'new/nodes/n02', 'new'],
  ['--data-dir mine', 'mine', 'new'],
  ['--dataDir earlier', 'earlier', 'old'],
])('after "%s", pasted commands reach %s and the regulator of %s', async (flags, own, testnet) => {
  const { out } = await runWithNodes(`member register ${flags}`, REGISTERED);
  expect(await paste(out, 'member status')).toBe(own);
  expect(await paste(out, 'regulator admit')).toBe(`${testnet}/nodes/n03`);

  const guess = await runTyped(`miner stop ${flags}`);
  expect(await paste(guess.err, 'mine stop')).toBe(own);

  const refusal = { regulator_propose: failWith('REGULATOR_KEY_MISSING') };
  const { err } = await runWithNodes(`regulator miner add p-0003 ${flags}`, refusal);
  expect(await paste(err, 'regulator miner add p-0003')).toBe(`${testnet}/nodes/n03`);
});

it('names the node as an argument where a suggested command takes it so', async () => {
  expect((await runTyped('testnet kil --node n02 --dir old')).err).toContain('testnet kill n02 --dir old\n');
});

it("keeps a member's folder out of the command for a real community's regulator", async () => {
  createNode('home', 'founded');
  const { out } = await runWithNodes('member register --data-dir home', REGISTERED);
  expect(out).toContain(`wattmesh regulator admit ${ID}\n`);
});

it("gives a testnet node's folder to a command that takes no --node", async () => {
  const { err } = await runWithNodes('mine info --node n02', { mining_getInfo: failWith('FILE_ACCESS') });
  expect(err).toContain(`wattmesh doctor --data-dir ${resolve('new/nodes/n02')}\n`);
});

it.each(['http://me:secret@a.invalid', 'http://a.invalid/#token=secret', 'http://a.invalid?token=secret'])(
  'repeats %s without its secret',
  async (url) => {
    const { err } = await runTyped(`miner stop --rpc ${url}`);
    expect(err).toContain("wattmesh mine stop --rpc 'http://a.invalid'\n");
  },
);

it.each([
  ['3f2a0', 0, [{ action: { kind: 'admit', registration: ID } }]],
  ['3F2A00…', 0, [{ action: { kind: 'admit', registration: ID } }]],
  ['3f2a', 2, []],
  ['3f2b', 5, []],
])('regulator admit %s exits with %i', async (short, exitCode, proposed) => {
  const items = [{ id: ID }, { id: `3f2a${'1'.repeat(60)}` }];
  const { code, calls } = await ask(`regulator admit ${short}`, { regulator_listRegistrations: { items } });

  expect(code).toBe(exitCode);
  expect(calls.flatMap(([method, params]) => (method === 'regulator_propose' ? [params] : []))).toEqual(
    proposed,
  );
});

it('knows which of the options each command declares', async () => {
  const FLAGS = {
    node: 'data-dir dir rpc',
    regulator: 'data-dir dir rpc',
    'stopped-node': 'data-dir dir',
    folder: 'data-dir',
    testnet: 'dir',
    'testnet-node': 'dir',
    report: 'dir url',
  };

  for (const { path, subcommands } of listDescendants(findCommand(await loadDeclarations(), []))) {
    if (subcommands.length > 0) continue;

    const help = await (await createParser(path)).getHelp();
    const declared = help.match(/(?<=^ {2,6}--)(?:rpc|url|dir|data-dir)(?= )/gm) ?? [];
    const addressee = findAddressee(path);
    // It also takes a testnet's node, but has no default one, so its printed form names the folder.
    const extra = path.join(' ') === 'meters password' ? ' dir' : '';
    expect(addressee === null ? '' : FLAGS[addressee] + extra, path.join(' ')).toBe(
      declared.sort().join(' '),
    );
  }
});
