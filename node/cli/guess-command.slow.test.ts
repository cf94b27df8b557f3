/** What a newcomer is told after guessing a command. */
import { beforeEach, expect, it } from 'vitest';
import { loadDeclarations } from './command-groups.ts';
import { ACTING, READING, VALUE_OPTIONS } from './command-synonyms.ts';
import { findCommand, formatCommand, listDescendants } from './command-tree.ts';
import { enterSandbox, runTyped } from './testing/sandbox.ts';

beforeEach(enterSandbox);

async function listSuggestions(typed) {
  const { code, err } = await runTyped(typed);
  expect(code, err).toBe(2);
  return /Did you mean: wattmesh (.*)/.exec(err)?.[1].split(', or: wattmesh ') ?? [];
}

it.each([
  ['info', 'chain info'],
  ['block 5', 'chain block 5'],
  ['tx 12e4', 'chain tx 12e4'],
  ['logs n03', 'logs --node n03'],
  ['statement n03', 'prosumer statement --member n03'],
  ['chain height', 'chain info'],
  ['market price', 'price now'],
  ['node info', 'status'],
  ['mempool', 'chain mempool'],
  ['accounts', 'member list'],
  ['prosumer list', 'member list'],
  ['chain tips', 'chain info'],
  ['market buy', 'market order buy'],
  ['testnet ps', 'testnet status'],
  ['net peers', 'peers'],
  ['balance n03', 'chain show n03'],
  ['bill n03', 'prosumer statement --member n03'],
  ['market order list', 'market orders'],
  ['market order cancel', 'market cancel'],
  ['status n03', 'status --node n03'],
  ['chaos storm', 'testnet chaos'],
])('answers "%s" with "%s" alone', async (typed, meant) => {
  expect(await listSuggestions(typed)).toEqual([meant]);
});

it.each([
  // cast
  ['block-number', 'chain info'],
  ['receipt 7b02ce41', 'chain tx'],
  ['chain-id', 'status'],
  ['wallet new', 'key new'],
  ['wallet list', 'key list'],
  ['tx-pool content', 'chain mempool'],
  ['find-block 12', 'chain block'],
  ['call chain_getInfo', 'rpc'],
  ['chain head', 'chain info'],
  ['abi-encode', null],
  // bitcoin-cli
  ['getblockcount', 'chain info'],
  ['getblockchaininfo', 'chain info'],
  ['getblock 5', 'chain block'],
  ['getpeerinfo', 'peers'],
  ['getrawmempool', 'chain mempool'],
  ['getbalance', 'member list'],
  ['gettransaction 7b02ce41', 'chain tx'],
  ['getmininginfo', 'mine info'],
  ['verifychain', 'chain verify'],
  ['getconnectioncount', 'peers'],
  // gh
  ['block list', 'chain blocks'],
  ['block view 5', 'chain block'],
  ['trade list', 'market trades'],
  ['member view n03', 'chain show'],
  ['order create', 'market order'],
  ['search 7b02ce41', 'chain show'],
  ['api chain_getInfo', 'rpc'],
  ['config get', 'config show'],
  ['peer list', 'peers'],
  ['auth login', null],
  // docker
  ['ps', 'testnet status'],
  ['testnet ls', 'testnet list'],
  ['testnet stop', 'testnet down'],
  ['testnet restart n03', 'testnet start'],
  ['testnet unpause n03', 'testnet resume'],
  ['system prune', 'testnet clean'],
  ['node ls', 'testnet status'],
  ['inspect n03', 'chain show'],
  ['compose up', 'testnet up'],
  ['image build', null],
])('answers the habit "%s" with %s', async (typed, meant) => {
  const commands = (await listSuggestions(typed)).map((line) => line.replace(/ \S*[\d_].*/, ''));

  expect(commands).toEqual(meant === null ? [] : [meant]);
});

it.each([
  ['testnet mine 5', 'testnet advance --blocks 5'],
  ['mine 5', 'testnet advance --blocks 5'],
  ['testnet generate 5', 'testnet advance --blocks 5'],
  ['generatetoaddress 5', 'testnet advance --blocks 5'],
  ['anvil_mine 5', 'testnet advance --blocks 5'],
  ['hardhat_mine', 'testnet advance'],
  ['testnet mine', 'testnet advance'],
  ['testnet step', 'testnet advance'],
  ['testnet step 2', 'testnet advance --steps 2'],
  ['testnet advance 2', 'testnet advance --steps 2'],
  ['testnet warp 60', 'testnet advance --seconds 60'],
  ['evm_increaseTime 60', 'testnet advance --seconds 60'],
  ['testnet increase-time 60', 'testnet advance --seconds 60'],
  // These take an instant, which is no duration.
  ['evm_setNextBlockTimestamp 1700000000', 'testnet advance'],
  ['setmocktime 1700000000', 'testnet advance'],
  ['evm_mine 1700000000', 'testnet advance --blocks N'],
  ['testnet warp 1700000000', 'testnet advance --seconds N'],
  ['testnet mine 0', 'testnet advance --blocks N'],
  ['testnet snapshot', 'testnet save FOLDER'],
  ['testnet snapshot before', 'testnet save before'],
  ['testnet checkpoint', 'testnet save FOLDER'],
  ['evm_snapshot', 'testnet save FOLDER'],
  ['anvil_dumpState', 'testnet save FOLDER'],
  ['dumptxoutset ./s', 'testnet save ./s'],
  ['testnet revert', 'testnet up --from FOLDER'],
  ['evm_revert 0x1', 'testnet up --from FOLDER'],
  ['testnet restore S', 'testnet up --from S'],
  ['testnet load saved', 'testnet up --from saved'],
  ['testnet reset', 'testnet up --from FOLDER'],
  ['hardhat_reset', 'testnet up --from FOLDER'],
  ['anvil_loadState', 'testnet up --from FOLDER'],
  ['invalidateblock 00a1', 'testnet up --from FOLDER'],
  ['key generate', 'key new'],
  ['testnet create', 'testnet up'],
  ['miner start', 'mine start'],
  ['restore backup.zip', 'data restore backup.zip'],
])('answers "%s" of another development chain with "%s"', async (typed, meant) => {
  expect(await listSuggestions(typed)).toEqual([meant]);
});

it.each(['mine n03', 'testnet reset n03', 'testnet restore n03', 'testnet backup n03', 'testnet dump n03'])(
  'takes the node in "%s" neither for a count nor for a folder',
  async (typed) => {
    expect((await listSuggestions(typed)).join()).not.toMatch(/advance --|testnet save|up --from/);
  },
);

it.each([
  'testnet cp',
  'key delete',
  'tx send',
  'block delete 5',
  'net frobnicate',
  'send n03 5',
  'constructor',
])('offers nothing for "%s"', async (typed) => {
  expect(await listSuggestions(typed)).toEqual([]);
});

it.each([
  ['dashboard', '"wattmesh testnet status" shows the addresses'],
  ['status --rpc-url x', 'Did you mean --rpc?'],
  ['chain blocks -n 5', 'Did you mean --limit?'],
  ['status -n 5', '\nSee: wattmesh status --help'],
  ['market order buy', 'missing: kwh'],
])('explains "%s"', async (typed, text) => {
  expect((await runTyped(typed)).err).toContain(text);
});

it.each([
  ['testnet slow n03 300', '300', 'This command needs --delay. See: wattmesh testnet slow --help'],
  ['testnet throttle n03 100 --kbit 5', '100', 'See: wattmesh testnet throttle --help'],
  ['testnet chaos split-5-5 42', '42', 'See: wattmesh testnet chaos --help'],
  ['chain block 3 4', '4', 'See: wattmesh chain block --help'],
  ['status n03', 'n03', 'Did you mean: wattmesh status --node n03'],
])('names the surplus word of "%s"', async (typed, word, remedy) => {
  expect(await runTyped(typed)).toMatchObject({
    code: 2,
    err: `error: unknown argument: ${word} (USAGE)\n${remedy}\n`,
  });
});

it('names a surplus word of every command, and never suggests that command without a correcting option', async () => {
  const commands = listDescendants(findCommand(await loadDeclarations(), [])).filter(
    ({ subcommands, positionals }) => subcommands.length === 0 && !positionals.join().includes('..'),
  );
  expect(commands.length).toBeGreaterThan(100);

  for (const command of commands) {
    const typed = [...command.path, ...command.positionals.map(() => '1'), '77'].join(' ');
    const { code, err } = await runTyped(typed);

    expect([typed, code, err]).toEqual([typed, 2, expect.stringContaining('unknown argument: 77 ')]);
    expect(err).not.toMatch(new RegExp(`(mean|or): ${formatCommand(command)}\\s(?!--)`));
  }
});

it('has synonyms only for commands that exist', async () => {
  const declarations = await loadDeclarations();
  const lines = Object.keys({ ...READING, ...ACTING, ...VALUE_OPTIONS }).map((line) =>
    line.replace(/ (buy|sell|--\S+)$/, ''),
  );

  expect(lines.map((line) => findCommand(declarations, line.split(' ')).path.join(' '))).toEqual(lines);
});
