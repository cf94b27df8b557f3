/** A save disturbs neither the market nor a program that holds a token. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { ask, makeTestnetHome } from '../testing/testnet.ts';
import { startTestnet } from './index.ts';

const { dir, remove } = makeTestnetHome();
const beside = (name) => join(dirname(dir), name);
beforeAll(build);
afterAll(remove);

async function start(options) {
  const net = await startTestnet({ ...options, singleProcess: true });
  onTestFinished(() => net.close());
  return net;
}

const listTokens = (net) => net.nodes.map(({ name }) => net.node(name).token);

function findInFolder(folder, texts) {
  const paths = readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  return paths.filter(
    (path) => statSync(path).isFile() && texts.some((text) => readFileSync(path).includes(text)),
  );
}

/** The homes that sat out a step, or that planned to trade in it and signed nothing. */
async function listIdle(net, steps) {
  const idle = [];
  for (const { name } of net.nodes) {
    const node = net.node(name);
    const decisions = (await node.call('prosumer_getDecisions', { kind: 'step' })).steps;
    const { decided } = await node.call('lab_getActivity', { steps: steps.at(-1) + 1 });

    for (const step of steps) {
      const { side, contractedWh, reason } = decisions.find((each) => each.step === step);
      const hasSigned = contractedWh > 0 || decided.some((each) => each.step === step);
      if (reason.includes('restarted') || (side !== 'none' && !hasSigned)) idle.push(name);
    }
  }
  return [...new Set(idle)];
}

it('lets every home trade on after two saves in a row, and counts only a kill as a fault', async () => {
  const net = await start({ miners: 2, prosumers: 2, startHour: 20, warmUpDays: 0, seed: 1381, dir });
  await net.advance({ toStep: 0 });
  const { step } = await net.node('n01').call('chain_getInfo');
  const tokens = listTokens(net);

  await net.save(beside('first'));
  await net.save(beside('second'));
  expect(listTokens(net)).toEqual(tokens);
  expect(findInFolder(beside('second'), tokens)).toEqual([]);

  mkdirSync(join(beside('second'), '.git'));
  const copy = await start({ from: beside('second'), dir: beside('copy') });
  const listGitFiles = (name) => readdirSync(beside(name)).filter((file) => file.startsWith('.git'));
  expect([listGitFiles('second').sort(), listGitFiles('copy')]).toEqual([
    ['.git', '.gitattributes', '.gitignore'],
    [],
  ]);
  expect(listTokens(copy).filter((token) => tokens.includes(token))).toEqual([]);

  // Even on a standing clock, a kill leaves no handover. The save after it must not hide that.
  await copy.kill('n02');
  expect(existsSync(join(copy.dir, 'nodes/n02/handover.json'))).toBe(false);
  await copy.start('n02');
  await copy.save(beside('third'));

  for (const each of [net, copy]) await each.advance({ toStep: step + 2 });
  expect(await listIdle(net, [step + 1, step + 2])).toEqual([]);
  expect(await listIdle(copy, [step + 1, step + 2])).toEqual(['n02']);

  for (const each of [net, copy]) expect((await each.check()).status).toBe('passed');
  const readFaults = async ({ dir }) =>
    (await ask('testnet', 'report', '--all', '--dir', dir)).faults.observed;
  expect(await readFaults(net)).toEqual([]);
  expect(await readFaults(copy)).toEqual(['n02 was down']);

  await net.stop('n03');
  await net.start('n03');
  expect(net.node('n03').token).not.toBe(tokens[2]);
  expect(findInFolder(net.dir, [tokens[2]])).toEqual([]);
});
