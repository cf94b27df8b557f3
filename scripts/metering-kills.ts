/** The full kill test of metering: the daemon, `wattmesh meters simulate`, and mosquitto where it is installed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { accountName } from '../node/chain/protocol/accounts.ts';
import { EXIT, exitCodeOf } from '../node/cli/exit-codes.ts';
import { withInterrupt } from '../node/cli/interrupt.ts';
import { calendarNow, meteringSecret } from '../node/daemon/roles/metering/metering.ts';
import { initNode } from '../node/daemon/setup/init.ts';
import { readGenesis } from '../node/daemon/store/chain/open-chain.ts';
import { STORED } from '../node/home/metering/reading.ts';
import { openSpool } from '../node/home/metering/spool.ts';
import {
  type Audit,
  auditReadings,
  runKills,
  type Target,
  type Victim,
} from '../node/home/metering/testing/kills.ts';
import { createMosquitto, MOSQUITTO, type Mosquitto } from '../node/home/metering/testing/mosquitto.ts';
import { dataFolder } from '../node/inputs/config/data-folder.ts';
import { readJsonFile } from '../node/inputs/config/json-file.ts';
import { NodeKeys } from '../node/inputs/config/node-config.ts';
import { toHex } from '../node/platform/util/bytes.ts';
import { createRng } from '../node/platform/util/rng.ts';
import { freePort } from '../node/platform/util/testing/port.ts';
import { type Daemon, startDaemon, until } from '../testnet/testing/daemon.ts';

interface Arguments {
  kills: string;
  rate: string;
  meters: string;
  seed: string;
  broker: string;
  json: boolean;
}

interface Report extends Audit {
  broker: 'embedded' | 'mosquitto';
  /** Kills per program. */
  kills: number;
  seconds: number;
}

const CLI = fileURLToPath(new URL('../dist/cli.mjs', import.meta.url));
const PRESET = 'demo';
/** A testnet's calendar runs fast; no reading may expire during the run. */
const KEEP_DAYS = 3650;

interface Place {
  dir: string;
  meters: readonly string[];
  mosquitto: Mosquitto | null;
  /** Port of the embedded broker. */
  port: number;
}

/** The daemon of a one-member community, which also reads the other meters. */
function createNode({ dir, meters, mosquitto, port }: Place): Victim & { stored(): Promise<number> } {
  let daemon: Daemon | null = null;
  const settings = [
    `metering.broker=${mosquitto?.url ?? 'embedded'}`,
    `metering.port=${port}`,
    `metering.keepDays=${KEEP_DAYS}`,
    `metering.meters=${JSON.stringify(meters.map((id) => ({ id })))}`,
  ];
  return {
    async start() {
      daemon = await startDaemon(dir, { settings });
    },
    async end(signal) {
      await (signal === 'SIGKILL' ? daemon?.kill() : daemon?.stop());
    },
    async stored() {
      const { outcomes } = await daemon!.call('meters_list', {});
      return STORED.reduce((sum, outcome) => sum + (outcomes[outcome] ?? 0), 0);
    },
  };
}

/** Simulates a preset's homes on the calendar of the node's chain. */
function createSimulator({ dir, meters, mosquitto, port }: Place, perSecond: number): Victim {
  const folder = dataFolder(dir);
  const { genesis } = readGenesis(folder.genesis, { development: true });
  const speed = genesis.params.stepNominalMs / genesis.params.stepMs;
  const secretFile = join(dir, 'metering.secret');
  writeFileSync(secretFile, toHex(meteringSecret(readJsonFile(folder.keys, NodeKeys))), { mode: 0o600 });
  const options = {
    preset: PRESET,
    meters: meters.length,
    speed,
    state: join(dir, 'meters'),
    interval: `${Math.round((1000 * speed * meters.length) / perSecond)}ms`,
    from: new Date(calendarNow(genesis, Date.now())).toISOString(),
    broker: mosquitto?.url ?? `mqtt://127.0.0.1:${port}`,
    confirm: mosquitto === null ? 'puback' : 'stored',
    'secret-file': secretFile,
  };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]);
  let child: ChildProcess | null = null;
  return {
    async start() {
      child = spawn(process.execPath, [CLI, 'meters', 'simulate', '--die-with-parent', ...args], {
        stdio: ['pipe', 'ignore', 'ignore'],
      });
      await once(child, 'spawn');
    },
    async end(signal) {
      if (child === null || child.exitCode !== null || child.signalCode !== null) return;
      const ended = once(child, 'exit');
      child.kill(signal);
      await ended;
    },
  };
}

/** The last sequence number that a meter produced, read from its spool. */
function lastSequence(dir: string, meterId: string): number {
  const spool = openSpool(join(dir, 'meters', `${meterId}.spool`));
  spool.close();
  return spool.lastSequence ?? 0;
}

interface Run {
  broker: Report['broker'];
  signal: AbortSignal;
  onKill(target: Target, number: number): void;
}

async function runOne(given: Arguments, { broker, signal, onKill }: Run): Promise<Report> {
  const root = mkdtempSync(join(tmpdir(), 'wattmesh-kills-'));
  const dir = join(root, 'node');
  const meters = Array.from({ length: Number(given.meters) }, (_, n) => accountName(n));
  const startedMs = performance.now();
  try {
    await initNode({ preset: PRESET, dataDir: dir, rpcPort: 0, p2pPort: 0, p2pHost: '127.0.0.1' });
    const mosquitto = broker === 'mosquitto' ? await createMosquitto(root) : null;
    const place = { dir, meters, mosquitto, port: await freePort() };
    const node = createNode(place);
    const simulator = createSimulator(place, Number(given.rate));
    const kills = Number(given.kills);
    await runKills({
      victims: {
        ...(mosquitto === null ? {} : { broker: { start: mosquitto.start, end: mosquitto.kill } }),
        node,
        simulator,
      },
      async flow() {
        const before = await node.stored();
        await until('another reading', async () => (await node.stored()) > before);
      },
      kills,
      signal,
      onKill,
      random: createRng(BigInt(given.seed)).next,
    });
    const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
    const made = Object.fromEntries(meters.map((meterId) => [meterId, lastSequence(dir, meterId)]));
    return { broker, kills, seconds, ...(await auditReadings(dir, made)) };
  } catch (error) {
    // A terminal interrupt also kills the child processes; report the interrupt, not their exit.
    signal.throwIfAborted();
    throw error;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

function lines({ broker, kills, seconds, ...audit }: Report): string {
  const killed = broker === 'embedded' ? 'node with its broker, simulator' : 'mosquitto, node, simulator';
  return [
    `${broker} broker, ${seconds} s; killed ${kills} times each: ${killed}`,
    `  readings stored ${audit.stored}, duplicates received ${audit.duplicates}`,
    `  lost ${audit.lost}, counted twice ${audit.countedTwice}, refused ${audit.refused}`,
    '',
  ].join('\n');
}

const isGood = ({ stored, lost, countedTwice, refused }: Report) =>
  stored > 0 && lost === 0 && countedTwice === 0 && refused === 0;

/** Prints a report per broker. Returns 7 if any reading was lost, duplicated or rejected. */
export async function main(given: Arguments): Promise<number> {
  const numbers = [given.kills, given.rate, given.meters, given.seed];
  const isKnown = ['', 'embedded', 'mosquitto'].includes(given.broker);
  if (!isKnown || !numbers.every((text) => /^[1-9]\d{0,8}$/.test(text)) || Number(given.meters) > 64) {
    process.stderr.write(
      'error: expected positive integers, at most 64 meters, and --broker embedded or mosquitto\n',
    );
    return EXIT.usage;
  }
  try {
    return await withInterrupt((signal) => runAll(given, signal));
  } catch (error) {
    if (exitCodeOf(error) !== EXIT.interrupted) throw error;
    process.stderr.write('\ninterrupted\n');
    return EXIT.interrupted;
  }
}

async function runAll(given: Arguments, signal: AbortSignal): Promise<number> {
  const wanted = (['embedded', 'mosquitto'] as const).filter((name) => name.includes(given.broker));
  const reports: Report[] = [];
  for (const broker of wanted) {
    if (broker === 'mosquitto' && MOSQUITTO === null) {
      process.stderr.write('mosquitto is not installed: its part is skipped\n');
      continue;
    }
    const onKill = (target: Target, number: number) => {
      if (!given.json) process.stderr.write(`\r${target} ${number}      `);
    };
    const report = await runOne(given, { broker, signal, onKill });
    reports.push(report);
    if (!given.json) process.stdout.write(`\r${lines(report)}`);
  }
  if (given.json) process.stdout.write(`${JSON.stringify({ reports })}\n`);
  return reports.length > 0 && reports.every(isGood) ? EXIT.ok : EXIT.checkFailed;
}
