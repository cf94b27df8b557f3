/** Which node a command reaches, and with whose token. */

import { resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { openedFolder, rememberTestnet } from '../../testnet/launcher/locate.ts';
import * as quorumFacts from '../daemon/testnet-support/quorum-facts.ts';
import { failWith, markRunning, runWithNodes } from './testing/fake-node.ts';
import { enterSandbox, writeFiles } from './testing/sandbox.ts';

beforeEach(enterSandbox);

const FOLDERS = {
  recent1: 'recent/nodes/n01',
  recent2: 'recent/nodes/n02',
  other1: 'other/nodes/n01',
  other2: 'other/nodes/n02',
  usual: 'data/wattmesh',
  home: 'home',
};
const toUrl = (host) => `http://${host}.invalid`;

beforeEach(() => {
  const manifest = { seed: '1', nodes: [0, 1].map((member) => ({ name: `n0${member + 1}`, member })) };
  writeFiles({ 'recent/manifest.json': manifest, 'other/manifest.json': manifest });
  rememberTestnet(resolve('recent'));

  for (const [host, dir] of Object.entries(FOLDERS)) markRunning(dir, toUrl(host));

  // These manifests have no miners to count.
  vi.spyOn(quorumFacts, 'askStall').mockResolvedValue(null);
});

/** The host "published" is a second address of the node in `home`. */
function select(flags, down = []) {
  const identify = (_, url) => {
    if (down.map(toUrl).includes(url)) return failWith('NODE_UNREACHABLE');
    return { peerId: url === toUrl('published') ? 'home' : url };
  };

  return runWithNodes(`mine stop ${flags}`, { node_info: identify });
}

it.each([
  { flags: '', host: 'recent1' },
  { flags: '', down: ['recent1'], host: 'recent2' },
  { flags: '', down: ['recent1', 'recent2'], host: 'usual' },
  { flags: '--node n02', host: 'recent2' },
  { flags: '--node p-0001', host: 'recent2' },
  { flags: '--dir other', host: 'other1' },
  { flags: '--dir other --node n02', host: 'other2' },
  { flags: '--data-dir home', host: 'home' },
  { flags: '--rpc http://far.invalid', host: 'far' },
  { flags: '--rpc http://recent2.invalid/', host: 'recent2' },
  { flags: '--rpc http://other2.invalid --dir other', host: 'other2' },
  { flags: '--rpc http://far.invalid --data-dir home', host: 'far', token: 'home' },
  { flags: '', dataDir: 'home', host: 'home' },
  { flags: '', rpc: 'far', host: 'far' },
  { flags: '--rpc http://near.invalid', rpc: 'far', host: 'near' },
  { flags: '--node n02', rpc: 'far', host: 'recent2' },
  { flags: '--dir other', rpc: 'far', host: 'other1' },
  { flags: '--dir other', rpc: 'other2', host: 'other2' },
  { flags: '--data-dir home', rpc: 'far', host: 'home' },
  { flags: '--data-dir home', rpc: 'published', host: 'published', token: 'home' },
])('selects %j', async ({ flags, down, rpc, dataDir, host, token = FOLDERS[host] ?? null }) => {
  vi.stubEnv('WATTMESH_RPC', rpc && toUrl(rpc));
  vi.stubEnv('WATTMESH_DATA_DIR', dataDir);

  expect(await select(flags, down)).toMatchObject({
    code: 0,
    err: '',
    targets: [{ url: toUrl(host), token }],
  });
});

it.each([
  ['--dir other', ['other1', 'other2'], 3],
  ['--data-dir stopped', [], 3],
  ['--node n03', [], 4],
  ['--rpc ftp://far.invalid', [], 2],
])('uses no other node if %s finds none', async (flags, down, code) => {
  expect(await select(flags, down)).toMatchObject({ code, calls: [] });
});

it('warns that an address outranks --node', async () => {
  const { err, targets } = await select('--rpc https://far.invalid/rpc --node n02');

  expect(targets).toMatchObject([{ url: 'https://far.invalid/rpc', token: null }]);
  expect(err).toContain('--node is ignored');
});

it("sends a folder's token to WATTMESH_RPC unless the folder is that of a stopped node", async () => {
  vi.stubEnv('WATTMESH_RPC', toUrl('far'));
  writeFiles({ 'keys/token': 'secret', 'stopped/token': 'secret', 'stopped/node.json': {} });

  expect((await select('--data-dir keys')).targets).toMatchObject([{ url: toUrl('far'), token: 'secret' }]);
  expect(await select('--data-dir stopped')).toMatchObject({ code: 3, calls: [] });
});

it.each([
  ['its own node', 'home', 'k'.repeat(32)],
  ['another node that has taken the port', 'stranger', null],
])("decides on the default folder's read key when --rpc names %s", async (_, peerId, token) => {
  vi.stubEnv('WATTMESH_DATA_DIR', 'home');
  writeFiles({ 'home/read-key': 'k'.repeat(32) });

  const { targets } = await runWithNodes(`mine stop --rpc ${toUrl('home')}`, { node_info: { peerId } });
  expect(targets).toMatchObject([{ token }]);
});

it('takes the read key from --read-key-file, or else from WATTMESH_READ_KEY', async () => {
  vi.stubEnv('WATTMESH_READ_KEY', 'e'.repeat(32));
  writeFiles({ key: `${'f'.repeat(32)}\r\n` });
  const far = `--rpc ${toUrl('far')}`;

  expect((await select(far)).targets).toMatchObject([{ token: 'e'.repeat(32) }]);
  expect((await select(`${far} --read-key-file key`)).targets).toMatchObject([{ token: 'f'.repeat(32) }]);
  expect(await select(`${far} --read-key-file home/token`)).toMatchObject({ code: 2, calls: [] });
});

it('prefers the copy that "testnet open" serves', async () => {
  markRunning(`${openedFolder('recent')}/nodes/n02`, toUrl('copy'));

  expect((await select('--node n02')).targets).toMatchObject([{ url: toUrl('copy') }]);
});

it('finds the subfolder in which earlier container images kept their data', async () => {
  vi.stubEnv('WATTMESH_DATA_DIR', 'data');
  writeFiles({ 'data/wattmesh/keys.json': {} });

  expect((await select('')).targets).toMatchObject([{ url: toUrl('usual') }]);
});
