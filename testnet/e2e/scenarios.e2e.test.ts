/** Own scenarios and the fault commands, on a running testnet of three miners. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EXIT } from '../../node/cli/exit-codes.ts';
import { readFaults } from '../../node/daemon/testnet-support/faults-file.ts';
import { adminCall } from '../launcher/control.ts';
import { currentTestnet } from '../launcher/locate.ts';
import { findTestnet } from '../launcher/state.ts';
import { launchWattmesh, wattmesh } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';

const { dir, remove } = makeTestnetHome();
beforeAll(() =>
  ask('testnet', 'up', '--miners', '3', '--prosumers', '0', '--warm-up-days', '0', '--dir', dir),
);
afterAll(remove);

const call = (name, method) => adminCall(findTestnet(dir), name)(method, {});

function writeScenario(body) {
  const path = join(dir, '..', 'mine.mjs');
  writeFileSync(path, `export default { name: 'mine', async run(net) { ${body} } };`);
  return path;
}

/** Sends Ctrl-C once the command has printed the text, and returns its exit code. */
function interruptAt(text, ...argv) {
  const { child, exit } = launchWattmesh('testnet', 'chaos', ...argv);
  child.stdout.on('data', (part) => String(part).includes(text) && child.kill('SIGINT'));
  return exit;
}

it('does not apply a fault that it refused', async () => {
  await wattmesh('testnet', 'kill', 'n03');
  expect((await wattmesh('testnet', 'slow', 'n03', '--delay', '3000')).err).toContain('NODE_NOT_RUNNING');
  await wattmesh('testnet', 'start', 'n03');
  expect(await call('n03', 'dev_getLinks')).toEqual({ rules: [] });
});

it('keeps a running testnet as the default, when a scenario starts its own', async () => {
  expect(await interruptAt('Testnet of', 'pause-miner')).toBe(EXIT.interrupted);
  expect(currentTestnet()).toBe(dir);
});

it("undoes an interrupted scenario's faults, and keeps the user's", async () => {
  await ask('testnet', 'slow', 'n01', '--delay', '5');
  const before = readFaults(dir);
  const path = writeScenario(`
    await net.heal();
    await net.partition([['n01']]);
    await net.skew('n01', 2000);
    await net.kill('n03');
    await net.pause('n02');
    await new Promise((resolve) => setTimeout(resolve, 3_600_000));`);

  expect(await interruptAt('pause n02', path, '--dir', dir)).toBe(EXIT.interrupted);

  expect(readFaults(dir)).toEqual(before);
  for (const name of ['n01', 'n02', 'n03']) {
    expect(await call(name, 'dev_getLinks')).toEqual({ rules: before.links[name] ?? [] });
  }
});

it('undoes the faults of a scenario that forgets to await', async () => {
  const path = writeScenario("await net.pause('n02'); net.kill('typo');");
  expect((await wattmesh('testnet', 'chaos', path, '--dir', dir)).code).toBe(EXIT.checkFailed);
  expect((await call('n02', 'node_info')).name).toBe('n02');
});

it('fails a scenario that throws and leaves too few miners, and says why', async () => {
  const path = writeScenario("await net.node('n03').call('mining_stop'); throw new Error('my assertion');");
  const { code, out } = await wattmesh('testnet', 'chaos', path, '--dir', dir, '--json');

  expect(code).toBe(EXIT.checkFailed);
  expect(JSON.parse(out).checks.filter(({ ok }) => !ok)).toMatchObject([
    { name: 'the scenario ran to its end', detail: 'Error: my assertion' },
    {
      name: 'finality returns',
      detail: expect.stringContaining('2 miners run, and 3 are needed'),
    },
  ]);
  expect((await call('n03', 'mining_getInfo')).enabled).toBe(true);
});

it('adds a node to one side of a partition', async () => {
  await ask('testnet', 'partition', '--halves');
  expect((await wattmesh('testnet', 'add')).out).toContain("x01 has joined n01's side");

  const { peerId } = await call('x01', 'node_info');
  expect((await call('n02', 'dev_getLinks')).rules[0].peers).toContain(peerId);
  await expect
    .poll(async () => (await call('n01', 'lab_getNodes')).groups)
    .toEqual([['n01', 'n03', 'x01'], ['n02']]);
});
