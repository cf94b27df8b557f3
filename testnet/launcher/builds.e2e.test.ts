/** Which build `testnet start` gives a node, and which bans it lifts; on fake nodes. */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { run } from '../../node/cli/testing/served-chain.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { identifyFolder } from '../../node/inputs/config/folder-identity.ts';
import { VERSION } from '../../node/platform/util/version.ts';
import { type FakeNodes, installFakeNodes } from '../testing/fake-testnet.ts';
import { stopTestnet } from './control.ts';
import { listTestnets } from './inventory.ts';
import { listHomes } from './locate.ts';
import { runningMeters } from './meters.ts';
import { markPaced } from './paced-mark.ts';
import { ownRecord, stopProcesses } from './processes.ts';
import { findTestnet, readChosenBuild, runningNodes, writeState } from './state.ts';

/** The build script of a fake checkout: its node reports the text of the file `source` as its build id. */
const BUILD = `
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const id = read('../source');
if (id === 'broken') throw new Error('source:1: unexpected end');
mkdirSync(new URL('../dist', import.meta.url), { recursive: true });
writeFileSync(new URL('../dist/node.mjs', import.meta.url), read('../../fake-node.mjs').replace("'fake'", JSON.stringify(id)));
`;

let fakes: FakeNodes;
let dir: string;
let checkout: string;

function writeCheckout(id, version = VERSION) {
  mkdirSync(join(checkout, 'scripts'), { recursive: true });
  writeFileSync(join(checkout, 'package.json'), JSON.stringify({ name: 'wattmesh', version }));
  writeFileSync(join(checkout, 'scripts/build.mjs'), BUILD);
  writeFileSync(join(checkout, 'source'), id);
}

const attempt = (line) =>
  run('testnet', ...line.split(' ').map((word) => word.replace('DIR', dir).replace('OTHER', checkout)));

async function type(...lines) {
  let printed = '';
  for (const line of lines) {
    const { code, out, err } = await attempt(line);
    expect(code, err).toBe(0);
    printed = out;
  }
  return printed;
}

async function listBuilds() {
  const { nodes } = JSON.parse(await type('status --json'));
  return nodes.map(({ view }) => view?.build.replace('1.0.0+', '') ?? 'down');
}

beforeEach(async () => {
  fakes = installFakeNodes();
  dir = join(fakes.home, 'net');
  checkout = join(fakes.home, 'other');
  writeCheckout('first');
  await type('up --miners 2 --prosumers 0 --warm-up-days 0 --dir DIR', 'kill n02');
});

afterEach(async () => {
  for (const left of listTestnets()) await stopTestnet(findTestnet(left.dir), 0);
  fakes.remove();
});

it('rebuilds the chosen checkout for each start, until the testnet is down', async () => {
  expect(await type('start n02 --build OTHER')).toContain(`, on build 1.0.0+first from ${checkout}\n`);
  expect(await type('status')).toContain(`build 1.0.0+fake: n01\nbuild 1.0.0+first: n02, from ${checkout}\n`);

  writeCheckout('second');
  await type('kill n01 n02', 'start n01 n02');
  expect(await listBuilds()).toEqual(['fake', 'second']);

  writeCheckout('third');
  await type('kill n01 n02', 'up');
  expect(await listBuilds()).toEqual(['fake', 'third']);

  await type('down', 'start n01 n02');
  expect(await listBuilds()).toEqual(['fake', 'fake']);
  expect(await type('status')).not.toContain('build');
});

it('runs an installed package as it is', async () => {
  await type('start n02 --build OTHER', 'kill n02');
  rmSync(join(checkout, 'scripts'), { recursive: true });

  await type('start n02 --build OTHER');
  expect(await listBuilds()).toEqual(['fake', 'first']);
});

it('gives the choice to no copy, even at the same path, and to no later start', async () => {
  await type('start n02 --build OTHER');
  const running = runningNodes(dir, findTestnet(dir).manifest).values();
  await stopProcesses([runningMeters(dir), ...running], 0);

  renameSync(dir, `${dir}-original`);
  cpSync(`${dir}-original`, dir, { recursive: true });
  expect([readChosenBuild(dir, 'n02'), readChosenBuild(`${dir}-original`, 'n02')]).toEqual([null, checkout]);

  await type('up --dir DIR-original');
  expect(await listBuilds()).toEqual(['fake', 'fake']);
});

it('gives the choice to no backup that is restored in place, which may get the same inode', async () => {
  await type('start n02 --build OTHER');
  const running = runningNodes(dir, findTestnet(dir).manifest).values();
  await stopProcesses([runningMeters(dir), ...running], 0);

  renameSync(dir, `${dir}-backup`);
  cpSync(`${dir}-backup`, dir, { recursive: true });
  const path = join(nodeFolder(dir, 'n02'), 'build.json');
  const { inode } = identifyFolder(`${dir}-backup`);
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(inode, identifyFolder(dir).inode));

  await type('start n02 --dir DIR');
  expect(await listBuilds()).toEqual(['down', 'fake']);
});

it('keeps the earlier choice if the start fails', async () => {
  const crash = join(nodeFolder(dir, 'n02'), 'crash');
  writeFileSync(crash, 'no');
  expect((await attempt('start n02 --build OTHER')).err).toContain('NODE_CRASHED');

  rmSync(crash);
  await type('start n02');
  expect(await listBuilds()).toEqual(['fake', 'fake']);
});

it('says why a build cannot run, and starts nothing', async () => {
  const refuse = async (line) => (await attempt(line)).err;

  expect(await refuse('start n02 --build DIR')).toContain(`there is no build of Wattmesh in ${dir}`);
  expect(await refuse('start n01 --build OTHER')).toContain('NODE_RUNNING');
  expect(await refuse('start meters --build OTHER')).toContain('USAGE');
  expect(await refuse('chaos rolling-restart --from-build OTHER --dir DIR')).toContain('is running');

  writeCheckout('broken');
  expect(await refuse('start n02 --build OTHER')).toMatch(/cannot be built: .*source:1: unexpected end/s);

  writeCheckout('old', '0.1.0');
  expect(await refuse('chaos rolling-restart --from-build OTHER --paced')).toContain('release 0.1.0');

  for (const singleProcess of [false, true]) {
    markPaced(findTestnet(dir), { singleProcess });
    writeState(dir, { version: 1, startedMs: 0, supervisor: ownRecord(dir) });
    expect(await refuse('start n02 --build OTHER')).toContain(
      singleProcess ? 'one process' : 'release 0.1.0',
    );
  }
  expect(await listBuilds()).toEqual(['fake', 'down']);
  expect(readChosenBuild(dir, 'n02')).toBeNull();
});

it.each(['start n02', 'up'])("lifts only a node's automatic bans with testnet %s", async (line) => {
  const { peerId } = listHomes(findTestnet(dir))[1];
  const answer = (...bans) =>
    writeFileSync(join(nodeFolder(dir, 'n01'), 'answers.json'), JSON.stringify({ net_bans: bans }));

  answer({ peerId, by: 'node' }, { peerId, by: 'owner' }, { peerId: 'stranger', by: 'node' });
  await type(line, 'kill n02');
  expect(fakes.readCalls('net_unbanPeer')).toEqual({});

  answer({ peerId, by: 'node' }, { peerId: 'stranger', by: 'node' });
  await type(line);
  expect(fakes.readCalls('net_unbanPeer')).toEqual({ n01: { peerId } });
});
