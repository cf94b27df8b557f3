import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { createRng } from '../../platform/util/rng.ts';
import { freePort } from '../../platform/util/testing/port.ts';
import type { GatewayArguments } from './testing/gateway-child.ts';
import { openStore, registersAt, withFolder } from './testing/helpers.ts';
import { auditReadings, runKills, type Victim } from './testing/kills.ts';
import type { MetersArguments } from './testing/meters-child.ts';
import { createMosquitto, MOSQUITTO } from './testing/mosquitto.ts';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));
const METERS = ['meter-1', 'meter-2', 'meter-3', 'meter-4'];
const KILLS = 3;

async function buildPrograms(dir: string) {
  await build({
    entryPoints: [join(HERE, 'testing/gateway-child.ts'), join(HERE, 'testing/meters-child.ts')],
    outdir: dir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    external: ['classic-level'],
    banner: {
      js: `import { createRequire as bannerRequire } from 'node:module'; const require = bannerRequire(${JSON.stringify(`${MODULES}/x.js`)});`,
    },
    logLevel: 'error',
  });
  return { gateway: join(dir, 'gateway-child.mjs'), meters: join(dir, 'meters-child.mjs') };
}

interface Program extends Victim {
  /** The next matching line; rejects if the program exits first. */
  line(fits: (line: string) => boolean): Promise<void>;
  /** The newest line. */
  newest(): string;
}

/** Starts a program that is ready once it has printed a line. */
function createProgram(script: string, given: object): Program {
  let child: ChildProcess | null = null;
  let newest = '';
  const waiting = new Set<(line: string | null) => void>();
  const line: Program['line'] = (fits) =>
    new Promise((resolve, reject) => {
      const take = (text: string | null) => {
        if (text !== null && !fits(text)) return;
        waiting.delete(take);
        if (text === null) reject(new Error(`${script} ended`));
        else resolve();
      };
      waiting.add(take);
    });
  return {
    line,
    newest: () => newest,
    async start() {
      child = spawn(process.execPath, [script, JSON.stringify(given)], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      createInterface({ input: child.stdout! })
        .on('line', (text) => {
          newest = text;
          for (const take of waiting) take(text);
        })
        .on('close', () => {
          for (const take of waiting) take(null);
        });
      await line(() => true);
    },
    async end(signal) {
      if (child === null || child.exitCode !== null || child.signalCode !== null) return;
      const closed = once(child, 'close');
      child.kill(signal);
      await closed;
    },
  };
}

async function expectNothingLost(dir: string, broker: 'embedded' | 'mosquitto'): Promise<void> {
  const mosquitto = broker === 'mosquitto' ? await createMosquitto(dir) : null;
  const port = await freePort();
  const programs = await buildPrograms(dir);
  const node = createProgram(programs.gateway, {
    dir: join(dir, 'readings'),
    meters: METERS,
    port,
    protocolVersion: 5,
    url: mosquitto?.url ?? null,
  } satisfies GatewayArguments);
  const simulator = createProgram(programs.meters, {
    meters: METERS,
    perSecond: 400,
    spoolDir: join(dir, 'spool'),
    url: mosquitto?.url ?? `mqtt://127.0.0.1:${port}`,
    confirm: mosquitto === null ? 'puback' : 'stored',
  } satisfies MetersArguments);
  const confirmed = (text: string) => (JSON.parse(text) as { confirmed: number }).confirmed;
  const deaths: string[] = [];
  await runKills({
    victims: {
      ...(mosquitto === null ? {} : { broker: { start: mosquitto.start, end: mosquitto.kill } }),
      node,
      simulator,
    },
    flow() {
      const before = confirmed(simulator.newest());
      return simulator.line((text) => confirmed(text) > before);
    },
    kills: KILLS,
    random: createRng(5n).next,
    onKill: (target, number) => deaths.push(`${target} ${number}`),
  });
  expect(deaths).toHaveLength(KILLS * (mosquitto === null ? 2 : 3));
  const { last, dropped, waiting } = JSON.parse(simulator.newest()) as {
    last: Record<string, number>;
    dropped: number;
    waiting: number;
  };
  expect(waiting, 'readings still in the spool when the simulator timed out').toBe(0);
  expect(dropped).toBe(0);
  const made = Object.values(last).reduce((sum, count) => sum + count, 0);
  expect(made).toBeGreaterThan(100);
  expect(await auditReadings(dir, last)).toMatchObject({
    stored: made,
    lost: 0,
    countedTwice: 0,
    refused: 0,
  });
  const store = await openStore(dir, METERS);
  for (const meterId of METERS) {
    for await (const reading of store.readings(meterId, { after: -1 })) {
      expect(reading).toMatchObject(registersAt(reading.sequence));
    }
  }
  await store.close();
}

describe('killed under load', () => {
  it('a node with its broker and a simulator lose no reading and count none twice', () =>
    withFolder((dir) => expectNothingLost(dir, 'embedded')));

  it.skipIf(MOSQUITTO === null)(
    'neither do mosquitto, a node and a simulator (skipped where mosquitto is not installed)',
    () => withFolder((dir) => expectNothingLost(dir, 'mosquitto')),
  );
});
