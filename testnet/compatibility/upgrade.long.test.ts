/** The chain of release 0.1.0 continues in real processes, upgrades to protocol 6, and stops at an unknown version. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { genesisRoot } from '../../node/consensus/genesis.ts';
import { signerFromSeed } from '../../node/crypto/ed25519.ts';
import { reading } from '../../node/market/testing/helpers.ts';
import { encode } from '../../node/protocol/codec.ts';
import { genesisFromJson } from '../../node/protocol/genesis-file.ts';
import { transactionMessage } from '../../node/protocol/signing.ts';
import { Transaction } from '../../node/protocol/types.ts';
import type { Result } from '../../node/rpc/schema/methods.ts';
import { fromHex, toHex } from '../../node/util/bytes.ts';
import { build, until } from '../testing/daemon.ts';
import { GENESIS, LIGHT, MINER, type Release, readRecorded, unpackFixture } from './testing/fixture.ts';
import { createNetwork, type Network, nodeDir } from './testing/network.ts';
import { createProgram, type Program } from './testing/program.ts';

interface Recorded {
  tip: { height: number; hash: string; stateRoot: string };
  statement: Result<'prosumer_getStatement'>;
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const RELEASE = '0.1.0';
const answers = readRecorded<{ miner: { values: Recorded }; light: { values: { connected: Recorded } } }>(
  RELEASE,
  'answers',
);
const { tip: releasedTip } = answers.miner.values;

const [FIRST, KILLED, REGULATOR, FOLLOWER] = ['n01', 'n02', 'n10', 'n11'] as const;
/** The smallest quorum of ten miners: the upgrade becomes final only if the killed one accepts it. */
const MINERS = [FIRST, KILLED, REGULATOR, 'n03', 'n07', 'n08', 'n09'];
const NODES = [...MINERS, FOLLOWER];
/** Energy per step of the only two members with readings: they share 600 Wh. */
const METERS = [
  { ...MINER, account: 0, importWh: 0, exportWh: 1000 },
  { ...LIGHT, account: 10, importWh: 600, exportWh: 0 },
];

/** Mining is random, so the wait for finality is bounded in blocks rather than time. */
const MAX_BLOCKS = 250;

let program: Program;
let net: Network;

beforeAll(async () => {
  await build();
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-upgrade-'));
  unpackFixture(RELEASE, folder);
  program = createProgram(ROOT, folder, readRecorded<Release>(RELEASE, 'release').stoppedMs);
  net = createNetwork(program, NODES);
});
afterAll(async () => {
  await net.kill(...NODES);
  rmSync(program.folder, { recursive: true });
});

const cli = (name: string, command: string) => program.run(`${command} --data-dir ${nodeDir(name)}`);
const chain = (name: string) => net.node(name).call('chain_getInfo');
const info = (name: string) => net.node(name).call('node_info');

async function untilAll(names: string[], what: string, holds: (name: string) => Promise<boolean> | boolean) {
  for (const name of names) await until(`${name}: ${what}`, () => holds(name));
}

/** A light node answers about the chain only with a proven state. */
const hasState = async (name: string) => (await info(name)).protocol!.activated !== null;

/** One step later than the time lock requires by the wall clock, which the market clock trails. */
async function upgradeStep(): Promise<number> {
  const { timeMs, params } = genesisFromJson(program.read(GENESIS)).genesis;
  const openUntilMs = program.nowMs() + params.orderWindowMs - timeMs - params.firstStepDelayMs;
  return Math.ceil(openUntilMs / params.stepMs) + 1 + params.timeLockSteps + 1;
}

async function continueReleasedChain(): Promise<void> {
  await net.start(FIRST);
  await net.start(...NODES.slice(1));
  await untilAll(NODES, 'state', hasState);
  await untilAll(MINERS, 'the released tip', async (name) => (await chain(name)).hash === releasedTip.hash);
  await net.mine(...MINERS);
  await untilAll(NODES, 'a new block', async (name) => (await chain(name)).height > releasedTip.height);
  expect(await cli(FIRST, 'status')).toMatch(/protocol +5 \(software supports up to 6\)/);
}

async function installUpgrade(): Promise<void> {
  const fromStep = await upgradeStep();
  await cli(REGULATOR, `upgrade create --from-step ${fromStep} --out upgrade.json`);
  expect((await info(KILLED)).protocolVersion).toBe(5);
  await net.kill(KILLED);
  await cli(FIRST, 'upgrade install upgrade.json');
  // Only this miner has the file, so the activation depends on reloading it.
  await net.kill(FIRST);
  await net.start(FIRST);
  await cli(FIRST, 'data backup --out upgraded-backup.json');
  await program.run('data restore upgraded-backup.json --data-dir restored');
  expect(program.read('restored/upgrade.json')).toBe(program.read('upgrade.json'));
}

async function submitReadings(step: number): Promise<void> {
  const root = genesisRoot(genesisFromJson(program.read(GENESIS)).genesis);
  for (const { dir, account, importWh, exportWh } of METERS) {
    // Above the registers of the recording.
    const body = reading(step, account, 6000 + importWh * step, 6000 + exportWh * step);
    const meter = signerFromSeed(fromHex(JSON.parse(program.read(`${dir}/keys.json`)).meter)!);
    const signed = { body, signatures: [meter.sign(transactionMessage(root, body))] };
    await net.node(FIRST).call('tx_submit', { transaction: toHex(encode(Transaction, signed)) });
  }
}

/** Reports readings until a final block shares energy; returns its height. */
async function settleSharedStep(): Promise<number> {
  let { height } = await chain(FIRST);
  const lastHeight = height + MAX_BLOCKS;
  let reported = -1;
  for (;;) {
    const tip = await chain(FIRST);
    if (tip.step > reported) await submitReadings(tip.step);
    reported = Math.max(reported, tip.step);
    for (; height <= tip.finalHeight; height++) {
      if ((await sharedLines(FIRST, height)).length > 0) return height;
    }
    expect(tip.height, 'no final block has shared energy').toBeLessThan(lastHeight);
    await until('the next block', async () => (await chain(FIRST)).hash !== tip.hash);
  }
}

async function sharedLines(name: string, height: number) {
  const { receipts } = await net.node(name).call('chain_getBlock', { height });
  return receipts!.settlements.filter(({ sharing }) => sharing !== undefined && sharing.sharedWh > 0);
}

async function checkHistory(): Promise<void> {
  for (const [name, { statement }] of [
    [FIRST, answers.miner.values],
    [KILLED, answers.miner.values],
    [FOLLOWER, answers.light.values.connected],
  ] as const) {
    const { lines, residualNanoEur } = await net
      .node(name)
      .call('prosumer_getStatement', { id: statement.member, fromStep: 0 });
    const released = lines.filter(({ blockHeight }) => blockHeight <= releasedTip.height);
    expect(released).toMatchObject(statement.lines.map((line) => ({ ...line, final: true })));
    // The lines of both versions add up to the balance in the state.
    expect(residualNanoEur).toBe('0');
    expect(JSON.parse(await cli(name, 'chain verify --json'))).toMatchObject({ ok: true });
  }
  const proof = JSON.parse(await program.run(`proof verify proof-trade.json --genesis ${GENESIS} --json`));
  const { height, blockId } = proof.facts[0];
  expect(await net.node(KILLED).call('chain_getBlock', { height })).toMatchObject({ hash: blockId });
}

async function stopAtUnknownVersion(): Promise<void> {
  const fromStep = await upgradeStep();
  await cli(REGULATOR, `upgrade schedule --protocol 7 --from-step ${fromStep}`);
  await untilAll([FIRST, FOLLOWER], 'a warning', async (name) => {
    const { warnings } = await net.node(name).call('node_health');
    return warnings!.some(({ code }) => code === 'PROTOCOL_UNSUPPORTED');
  });
  expect(await cli(FOLLOWER, 'status')).toContain(`protocol 7 from step ${fromStep}, activates`);
  await untilAll(NODES, 'the exit', (name) => net.node(name).child.exitCode !== null);
  for (const name of NODES) {
    const err = expect.stringContaining('install a Wattmesh release that supports protocol 7');
    expect(await net.node(name).exit).toMatchObject({ code: 1, err });
  }
}

it('upgrades the released chain with its history, balances and proofs', async () => {
  await continueReleasedChain();
  await installUpgrade();
  await untilAll(
    [FIRST, REGULATOR, FOLLOWER],
    'protocol 6',
    async (name) => (await info(name)).protocolVersion === 6,
  );
  await net.start(KILLED);
  const height = await settleSharedStep();

  const restarted = [FIRST, KILLED, FOLLOWER];
  await net.kill(...restarted);
  await net.start(...restarted);
  await untilAll(
    restarted,
    'finality',
    async (name) => (await hasState(name)) && (await chain(name)).finalHeight >= height,
  );
  expect((await sharedLines(KILLED, height)).slice(0, 2)).toMatchObject(
    METERS.map(({ member, importWh, exportWh }) => ({
      member,
      importWh,
      exportWh,
      sharing: { sharedWh: 600 },
    })),
  );
  await checkHistory();
  await stopAtUnknownVersion();
}, 1_200_000);
