/** Commands that drive a scripted testnet by hand. Its three miners are all needed for finality. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import * as control from '../../../../testnet/launcher/control.ts';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import * as launcher from '../../../../testnet/launcher/up.ts';
import { ownNetwork } from '../../../../testnet/network/network.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { describeStall } from '../../../daemon/testnet-support/quorum.ts';
import * as quorumFacts from '../../../daemon/testnet-support/quorum-facts.ts';
import { createSurvey } from '../../../daemon/testnet-support/survey.ts';
import { METERS, nodeFolder } from '../../../inputs/community/folder.ts';
import * as build from '../../../platform/files/node-script.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { failWith, markRunning, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox, runTyped } from '../../testing/sandbox.ts';

const NODES = ['n01', 'n02', 'n03', 'n04'];
let net: ScriptedTestnet;

beforeEach(() => {
  enterSandbox();
  net = scriptTestnet();
  rememberTestnet(net.testnet.dir);
  for (const { name, url } of net.addresses) markRunning(nodeFolder(net.testnet.dir, name), url);

  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  vi.spyOn(control, 'killNode').mockImplementation(async (_, name) => {
    net.exit(name);
    return { pid: 70 };
  });
});

const type = (line) =>
  runWithNodes(`testnet ${line}`, {
    mining_getInfo: { enabled: true, member: null },
    regulator_getAuthorities: { miners: [0, 1, 2].map((i) => ({ member: `p-000${i}` })) },
  });

it('kills no node if one name is unknown', async () => {
  expect((await type('kill n01 n09')).err).toContain('NODE_UNKNOWN');
  expect(control.killNode).not.toHaveBeenCalled();
});

it('kills several nodes, and the command, the status and the dashboard say that finality has stopped', async () => {
  const stall =
    'finality has stopped: 1 miner runs, and 3 are needed; to restore it: wattmesh testnet start n01 n02';

  expect((await type('status')).out).not.toContain('finality has stopped');
  expect((await type('kill n01,n02 n04')).lines).toEqual([
    ...['n01', 'n02', 'n04'].map((name) => `Killed ${name} (pid 70)`),
    `The dashboard of n01 is unavailable; use that of n03: ${net.addresses[2].url}/network`,
    stall,
  ]);
  expect((await type('status')).lines).toContain(stall);

  net.setAll({ isSilent: true });
  const { finalityStall } = await createSurvey(net.testnet.dir)();
  expect(describeStall(finalityStall)).toBe(stall);
});

it('warns, also beside JSON, if it cannot tell the effect on finality', async () => {
  const unreadable = new WattmeshError({ code: 'USAGE', message: 'no manifest', remedy: '' });
  vi.spyOn(quorumFacts, 'askStall').mockRejectedValue(unreadable);

  const { code, out, err } = await type('kill n01 --json');
  expect([code, JSON.parse(out).node]).toEqual([0, 'n01']);
  expect(err).toContain('warning: the effect on finality is unknown: no manifest\n');
});

it('names a surplus word, and does not suggest the same command', async () => {
  expect(await runTyped('testnet slow n03 300')).toMatchObject({
    code: 2,
    err: 'error: unknown argument: 300 (USAGE)\nThis command needs --delay. See: wattmesh testnet slow --help\n',
  });
});

it("names the node of a log line's member", async () => {
  const line = { time: 7, level: 30, msg: 'block connected', author: 2 };
  appendFileSync(join(nodeFolder(net.testnet.dir, 'n01'), 'node.log'), `${JSON.stringify(line)}\n`);

  expect((await type('logs')).out).toContain('block connected author=2 authorName=n03\n');
});

it('names the node of a miner that omitted transactions', async () => {
  const authors = [{ author: 'p-0002', blocks: 9, blocksWithOmissions: 2, omittedTransactions: 5 }];
  const { out } = await runWithNodes('mine omissions --node n01 --json', {
    mining_getOmissions: { authors },
  });

  expect(JSON.parse(out).authors).toEqual([{ ...authors[0], authorName: 'n03' }]);
});

it('says what is in the way while no node runs, and how to resume', async () => {
  for (const name of [...NODES, METERS]) net.exit(name);
  const resume = `wattmesh testnet up --dir ${shellWord(net.testnet.dir)}`;
  expect((await type('report')).err).toContain(resume);

  vi.spyOn(launcher, 'openTestnet').mockRejectedValue(failWith('PORT_BUSY'));
  expect((await type('up')).err).toContain(`To resume the stopped one instead: ${resume}\n`);
});

it('fails the verdict of a scenario at once if no node runs', async () => {
  const network = ownNetwork(net.testnet, { start: { signal: new AbortController().signal } });
  const watch = network.watch();
  for (const name of NODES) await network.faults.kill(name);

  expect((await watch.judge().finally(() => watch.observer.stop())).checks[0]).toMatchObject({
    status: 'failed',
    detail: expect.stringContaining('no node is running'),
  });
});

it('does not say that a member stays, whose departure may be pending', async () => {
  vi.spyOn(control, 'shutDownNode').mockImplementation(async (_, name) => net.exit(name));
  net.setAll({ answers: { prosumer_get: () => ({ status: 'active', miner: false }) } });

  expect((await type('rm n04')).err).toBe(
    'warning: removing a node does not end its membership; until p-0003 has left, its readings are estimated\n',
  );
});
