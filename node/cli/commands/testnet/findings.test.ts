/** What `testnet status`, the dashboard's survey and `testnet heal` say of refusals, and of stuck and slow nodes. */
import { writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { type ScriptedTestnet, scriptTestnet } from '../../../../testnet/testing/scripted-testnet.ts';
import { automaticBansPath } from '../../../daemon/testnet-support/bans.ts';
import { faultsPath } from '../../../daemon/testnet-support/faults-file.ts';
import { createSurvey } from '../../../daemon/testnet-support/survey.ts';
import { nodeFolder } from '../../../inputs/community/folder.ts';
import * as build from '../../../platform/files/node-script.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import { failWith, markRunning, readExample, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

const MINERS = ['n01', 'n02', 'n03'];
let net: ScriptedTestnet;

const locate = (name) => nodeFolder(net.testnet.dir, name);

beforeEach(() => {
  enterSandbox();
  vi.spyOn(build, 'nodeScriptPath').mockReturnValue('never-started.mjs');
  net = scriptTestnet();
  rememberTestnet(net.testnet.dir);
  for (const { name, url } of net.addresses) markRunning(locate(name), url);
  net.setAll({
    answers: { chain_getReorgs: () => [], dev_setLinks: () => ({}), dev_setClockSkew: () => ({}) },
  });
});

/** Makes an answer that depends on the node's name. */
const byNode = (answer) => (_, url) => answer(net.addresses.find((address) => address.url === url).name);

const type = (line, answers) =>
  runWithNodes(`testnet ${line}`, {
    chain_getInfo: { height: 40, hash: 'a40', finalHeight: 30 },
    net_peers: net.addresses.map(({ name }) => ({ peerId: locate(name), meshTopics: [] })),
    mining_getInfo: byNode((name) => ({
      enabled: true,
      member: name === 'n04' ? null : `p-000${name[2] - 1}`,
    })),
    regulator_getAuthorities: { miners: [0, 1, 2].map((i) => ({ member: `p-000${i}` })) },
    chain_getRefusedBlocks: [],
    ...answers,
  });

/** The nodes still answer as in the last command. */
const survey = () => createSurvey(net.testnet.dir)();

describe('a miner whose blocks take 740 ms', () => {
  const blocks = Array.from({ length: 12 }, (_, i) => ({
    hash: `b${i}`,
    atMs: 2000 * i,
    miner: MINERS[i % 3],
  }));
  const report = (name) => ({
    gossip: {
      mined: blocks.filter(({ miner }) => miner === name),
      received: blocks
        .filter(({ miner }) => miner !== name && name !== 'n04')
        .map(({ hash, atMs, miner }) => ({ hash, atMs: atMs + (miner === 'n03' ? 740 : 40) })),
      receivedBytesPerSecond: 940,
      sentBytesPerSecond: 12_300,
    },
  });
  const SLOW = "n03 is slow: its last blocks took at least 740 ms to arrive, and other miners' 40 ms";

  it('is named by the status and by the survey', async () => {
    expect((await type('status', { lab_getStatus: byNode(report) })).lines[0]).toBe(SLOW);

    const { findings, nodes } = await survey();
    expect(findings).toEqual([{ kind: 'slow', nodes: ['n03'], text: SLOW, outlastsHeal: false }]);
    expect(nodes[2].gossip).toMatchObject({
      ownBlocksMs: 740,
      otherBlocksMs: 40,
      sentBytesPerSecond: 12_300,
    });
  });

  it('is not named across machines, whose clocks may differ', async () => {
    await type('status', { lab_getStatus: byNode(report) });
    const urls = net.addresses.map(({ url }) => url);

    const { findings, nodes } = await createSurvey({ manifest: net.testnet.manifest, urls })();
    expect([findings, nodes[2].gossip.ownBlocksMs]).toEqual([[], 740]);
  });

  it('shows in the table of --gossip, with a dash for what a node cannot tell', async () => {
    const { lines } = await type('status --gossip', {
      lab_getStatus: byNode((name) => (name === 'n02' ? failWith('RPC_METHOD_NOT_FOUND') : report(name))),
    });

    expect(lines.slice(1, 6).map((line) => line.replace(/ +/g, ' '))).toEqual([
      "NODE ITS BLOCKS OTHERS' BLOCKS TRAFFIC IN TRAFFIC OUT",
      'n01 40 ms 740 ms 0.9 kB/s 12.3 kB/s',
      'n02 - - - -',
      'n03 740 ms 40 ms 0.9 kB/s 12.3 kB/s',
      'n04 - - 0.9 kB/s 12.3 kB/s',
    ]);
  });
});

const NO_HELP = 'the links are healed, but that cannot bring the nodes onto one chain';

describe('a node that has refused a block and banned the others', () => {
  const REFUSAL =
    'n03 refused block 20 of n01 (BLOCK_RECEIPTS_ROOT); to find the difference: wattmesh chain compare n03 n01';
  const refused = { height: 20, hash: 'a20', author: 'p-0000', rule: 'BLOCK_RECEIPTS_ROOT' };
  const runBuild = (build) => ({
    node_info: byNode((name) => ({ version: '1.0.0', build: name === 'n03' ? build : 'usual' })),
    chain_getRefusedBlocks: byNode((name) =>
      name === 'n03' ? [{ ...refused, warns: true, source: 'peer' }] : [],
    ),
  });

  beforeEach(() => {
    const ban = {
      reason: 'bad data',
      fromMs: 0,
      endedMs: null,
      untilMs: Date.now() + 600_000,
      pid: process.pid,
    };
    const bans = ['n01', 'n02'].map((name) => ({ ...ban, peerId: locate(name) }));
    writeFileSync(automaticBansPath(locate('n03')), JSON.stringify(bans));
  });

  it('is described alike by the status and by the survey, and neither advises a heal', async () => {
    const { lines } = await type('status', runBuild('changed'));
    const { findings, builds, finalityStall } = await survey();

    expect(findings).toEqual([{ kind: 'refusal', nodes: ['n03'], text: REFUSAL, outlastsHeal: true }]);
    expect(builds).toEqual(['build 1.0.0+usual: n01, n02, n04', 'build 1.0.0+changed: n03']);
    expect(finalityStall.remedy).toBe('to restore it: restart the faulty nodes on a corrected build');
    expect(lines).toEqual(
      expect.arrayContaining(['n01, n02 banned automatically by n03', REFUSAL, ...builds]),
    );
    expect(lines.join('\n')).not.toContain('heal');
  });

  it('can be healed once all run one build', async () => {
    expect((await type('status', runBuild('usual'))).out).toContain('to restore it: wattmesh testnet heal');
    expect((await survey()).findings).toMatchObject([{ kind: 'refusal', outlastsHeal: false }]);
  });

  it('makes a heal say that it cannot help', async () => {
    const { code, lines } = await type('heal', runBuild('changed'));
    expect([code, lines]).toEqual([0, expect.arrayContaining([NO_HELP, REFUSAL])]);
  });
});

describe('a stuck node', () => {
  const stick = (cause, names) => ({
    node_info: byNode((name) => ({ dataDir: locate(name) })),
    lab_getStatus: byNode((name) => {
      const { sync } = readExample('lab_getStatus');
      const remedy = 'run wattmesh chain info, and then wattmesh data resync';
      const stuck = { state: 'stuck', cause, detail: 'stuck at block 9: it is lost', remedy };
      return { sync: names.includes(name) ? stuck : sync };
    }),
  });
  const describeStuck = (name) =>
    `${name} is stuck at block 9: it is lost; run wattmesh chain info --node ${name}, and then wattmesh data resync --data-dir ${shellWord(locate(name))}`;

  it('is named with commands for that node, also a light one', async () => {
    const { lines } = await type('status', stick('pruned', ['n04']));

    expect(lines[0]).toBe(describeStuck('n04'));
    expect(lines.filter((line) => line.includes('STUCK'))).toEqual([expect.stringMatching(/^n04 /)]);
    expect((await survey()).findings).toMatchObject([{ text: lines[0], outlastsHeal: true }]);
  });

  it('shares a line with those that have the same cause', async () => {
    const { lines } = await type('status', stick('pruned', ['n02', 'n04']));
    expect(lines[0]).toBe(`n02, n04 are stuck; ${describeStuck('n02')}`);
  });

  it('is left to the faults if it only lacks peers', async () => {
    expect((await type('status', stick('no-peers', ['n04']))).out).not.toMatch(/stuck/i);
  });

  it('ends a heal without a wait', async () => {
    const { code, err } = await type('heal --wait', stick('pruned', ['n04']));
    expect([code, err]).toEqual([7, `error: ${NO_HELP} (CHECK_FAILED)\n${describeStuck('n04')}\n`]);
  });

  it.each([
    ['pruned', false],
    ['safe-mode', true],
  ])('with the cause %s outlasts the heal of a cut link: %s', async (cause, outlastsHeal) => {
    const rule = { name: 'partition', peers: [], drop: true, swallow: false, delayMs: 0, jitterMs: 0 };
    const faults = { links: { n04: [{ ...rule, kbitPerSecond: null }] }, skewsMs: {} };
    writeFileSync(faultsPath(net.testnet.dir), JSON.stringify(faults));

    await type('status', stick(cause, ['n04']));
    expect((await survey()).findings).toMatchObject([{ kind: 'stuck', outlastsHeal }]);
  });

  it.each([
    ['pruned', 'n04', false],
    ['pruned', 'n02', true],
    ['stranded', 'n04', true],
  ])('with the cause %s outlasts the heal of a ban of %s: %s', async (cause, banned, outlastsHeal) => {
    const times = { fromMs: 0, endedMs: null, untilMs: Date.now() + 600_000 };
    const ban = { peerId: locate(banned), reason: 'bad data', ...times, pid: process.pid };
    writeFileSync(automaticBansPath(locate('n01')), JSON.stringify([ban]));

    await type('status', stick(cause, ['n04']));
    expect((await survey()).findings).toMatchObject([{ kind: 'stuck', outlastsHeal }]);
  });
});
