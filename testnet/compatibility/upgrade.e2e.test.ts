/** The released founded community continues in real processes, upgrades to protocol 7, and stops at an unknown version. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { reading } from '../../node/chain/market/testing/helpers.ts';
import { encode } from '../../node/chain/protocol/codec.ts';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import { transactionMessage } from '../../node/chain/protocol/signing.ts';
import { Transaction } from '../../node/chain/protocol/types.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';
import { until } from '../../node/platform/util/testing/until.ts';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { untilChain } from '../testing/until-chain.ts';
import { changedValues } from './testing/compare.ts';
import {
  BOOKKEEPER,
  CLOSED_MONTH,
  FOUNDED,
  type Release,
  readRecorded,
  unpackFixture,
} from './testing/fixture.ts';
import { createNetwork, type Network } from './testing/network.ts';
import { createProgram, type Program } from './testing/program.ts';

interface Recorded {
  tip: { height: number; hash: string };
  closedAgain: object[];
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const released = readRecorded<{ bookkeeper: { values: Recorded } }>(FOUNDED, 'answers').bookkeeper.values;

const [FIRST, COSIGNER, KILLED] = [BOOKKEEPER.dir, 'home1', 'home6'] as const;
/** The smallest quorum of ten miners: the upgrade becomes final only if the killed one accepts it. */
const MINERS = [FIRST, COSIGNER, KILLED, 'home2', 'home3', 'home4', 'home5'];
/** Energy per step of the only two members with readings: they share 600 Wh. */
const METERS = [
  { dir: 'home7', member: 'p-0007', account: 7, importWh: 0, exportWh: 600 },
  { dir: 'home8', member: 'p-0008', account: 8, importWh: 1000, exportWh: 0 },
];
/** Above the recorded registers, and plausible after the downtime of 200 steps. */
const REGISTER_WH = 600_000;
const DOWNTIME_MS = 1_600_000;

/** Mining is random, so the wait for finality is bounded in blocks rather than time. */
const MAX_BLOCKS = 250;
/** Leaves time for two commands and a block. */
const SIGNING_STEPS = 4;
/** An announcement expires when its first step opens, and a node that has just restarted slows the commands. */
const ANNOUNCING_STEPS = 10;

let program: Program;
let net: Network;

beforeAll(async () => {
  await build();
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-upgrade-'));
  unpackFixture(FOUNDED, folder);
  program = createProgram(ROOT, folder, readRecorded<Release>(FOUNDED, 'release').stoppedMs + DOWNTIME_MS);
  net = createNetwork(program, MINERS);
});
afterAll(async () => {
  await net.kill(...MINERS);
  removeNetworkFolder(program.folder);
});

const cli = (name: string, command: string) => program.run(`${command} --data-dir ${name}`);
const chain = (name: string) => net.node(name).call('chain_getInfo');
const info = (name: string) => net.node(name).call('node_info');
const genesis = () => genesisFromJson(program.read(`${FIRST}/genesis.json`)).genesis;

async function untilAll(names: string[], what: string, holds: (name: string) => Promise<boolean> | boolean) {
  for (const name of names) await untilChain(net.node(name), `${name}: ${what}`, () => holds(name));
}

/** By the wall clock, which the market clock trails. */
function firstUnopenedStep(): number {
  const { timeMs, params } = genesis();
  return Math.ceil(
    (program.nowMs() + params.orderWindowMs - timeMs - params.firstStepDelayMs) / params.stepMs,
  );
}

/** Two of the three regulators sign. */
async function decree(command: string, file: string): Promise<void> {
  await cli(FIRST, `${command} --out ${file}`);
  await cli(COSIGNER, `regulator cosign ${file}`);
}

async function scheduleUpgrade(version: number): Promise<number> {
  const fromStep = firstUnopenedStep() + 1 + genesis().params.timeLockSteps + SIGNING_STEPS;
  await decree(`upgrade schedule --protocol ${version} --from-step ${fromStep}`, `upgrade-${version}.tx`);
  return fromStep;
}

async function continueReleasedChain(): Promise<void> {
  // One at a time: six downloads from one busy node can outlast their request timeouts.
  for (const name of MINERS) {
    await net.start(name);
    await until(`${name}: the released tip`, async () => (await chain(name)).hash === released.tip.hash);
  }
  await net.mine(...MINERS);
  // The market clock is a median of five blocks, so it needs some to pass the downtime.
  await untilAll(MINERS, 'new blocks', async (name) => (await chain(name)).height > released.tip.height + 5);
  expect(await cli(FIRST, 'status')).toMatch(/protocol +6 \(software supports up to 7\)/);
}

async function submitReadings(step: number, count: number): Promise<void> {
  const root = genesisRoot(genesis());
  for (const { dir, account, importWh, exportWh } of METERS) {
    const body = reading(step, account, REGISTER_WH + importWh * count, REGISTER_WH + exportWh * count);
    const meter = signerFromSeed(fromHex(JSON.parse(program.read(`${dir}/keys.json`)).meter)!);
    const signed = { body, signatures: [meter.sign(transactionMessage(root, body))] };
    await net.node(FIRST).call('tx_submit', { transaction: encode(Transaction, signed).toHex() });
  }
}

async function leviedSharing(name: string, height: number) {
  const { receipts } = await net.node(name).call('chain_getBlock', { height });
  return receipts!.settlements.filter(({ sharing, incentives }) => incentives && sharing!.sharedWh > 0);
}

/** Announces a levy, and reports readings until a final block shares energy under it. Returns its height. */
async function settleLeviedStep(): Promise<number> {
  const from = firstUnopenedStep() + ANNOUNCING_STEPS;
  await decree(
    `regulator announce --from-step ${from} --until-step ${from + 30} --import-levy 0.2`,
    'levy.tx',
  );
  let { height } = await chain(FIRST);
  const lastHeight = height + MAX_BLOCKS;
  let reported = -1;
  for (;;) {
    const tip = await chain(FIRST);
    if (tip.step > reported) await submitReadings(tip.step, tip.step - from);
    reported = Math.max(reported, tip.step);
    for (; height <= tip.finalHeight; height++) {
      if ((await leviedSharing(FIRST, height)).length > 0) return height;
    }
    expect(tip.height, 'no final block has a levy beside shared energy').toBeLessThan(lastHeight);
    await until('the next block', async () => (await chain(FIRST)).hash !== tip.hash);
  }
}

async function checkHistory(): Promise<void> {
  const close = `billing close --month ${CLOSED_MONTH} --out again --data-dir ${FIRST}`;
  expect(changedValues({ bills: released.closedAgain }, await program.json(close))).toEqual([]);
  // The lines of both versions add up to the balance in the state.
  const statement = await net.node(KILLED).call('prosumer_getStatement', { id: 'p-0008', fromStep: 0 });
  expect(statement.residualNanoEur).toBe('0');
  expect(JSON.parse(await cli(KILLED, 'chain verify --json'))).toMatchObject({ ok: true });
  const verify = `proof verify proof-settlement.json --genesis ${FIRST}/genesis.json --json`;
  const { height, blockId } = JSON.parse(await program.run(verify)).facts[0];
  expect(await net.node(KILLED).call('chain_getBlock', { height })).toMatchObject({ hash: blockId });
}

async function stopAtUnknownVersion(): Promise<void> {
  const fromStep = await scheduleUpgrade(8);
  await untilChain(net.node(KILLED), 'a warning', async () => {
    const { warnings } = await net.node(KILLED).call('node_health');
    return warnings!.some(({ code }) => code === 'PROTOCOL_UNSUPPORTED');
  });
  expect(await cli(KILLED, 'status')).toContain(`protocol 8 from step ${fromStep}, activates`);
  for (const name of MINERS) {
    // A node that has exited cannot report the chain's progress.
    await until(`${name}: the exit`, () => net.node(name).child.exitCode !== null);
    const err = expect.stringContaining('install a Wattmesh release that supports protocol 8');
    expect(await net.node(name).exit).toMatchObject({ code: 1, err });
  }
}

it('upgrades the released chain with its history, bills and proofs', async () => {
  await continueReleasedChain();
  // This miner sees neither the decree nor the activation.
  await net.kill(KILLED);
  await scheduleUpgrade(7);
  await untilAll([FIRST, COSIGNER], 'protocol 7', async (name) => (await info(name)).protocolVersion === 7);
  await net.start(KILLED);
  const height = await settleLeviedStep();

  const restarted = [FIRST, KILLED];
  await net.kill(...restarted);
  await net.start(...restarted);
  await untilAll(restarted, 'finality', async (name) => (await chain(name)).finalHeight >= height);
  // 400 Wh are not shared, at 0.20 per kWh.
  expect((await leviedSharing(KILLED, height)).slice(0, 2)).toMatchObject([
    { member: 'p-0007', sharing: { sharedWh: 600 }, incentives: { levyNanoEur: '0' } },
    { member: 'p-0008', sharing: { sharedWh: 600 }, incentives: { levyNanoEur: '80000000' } },
  ]);
  await checkHistory();
  await stopAtUnknownVersion();
}, 1_200_000);
