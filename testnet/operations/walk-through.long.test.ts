/** Executes docs/guides/operations.md. Each stage runs the guide's next sections and checks what they did. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MOSQUITTO } from '../../node/metering/mqtt/testing/mosquitto.ts';
import type { RpcClient } from '../../node/rpc/client.ts';
import { freePort } from '../../node/util/testing/port.ts';
import { build } from '../testing/daemon.ts';
import { openGuideShell, pathWithWattmesh } from './testing/guide-shell.ts';
import {
  connectHome,
  finalBlocks,
  publishedEnergy,
  supplierPrices,
  untilSettled,
} from './testing/rehearsal.ts';

const GUIDE = new URL('../../docs/guides/operations.md', import.meta.url);
const FOUNDERS = 10;
/** 31 October has 25 hours. */
const FIRST_NOVEMBER_STEP = 25;

interface Run {
  dir: string;
  guide: ReturnType<typeof openGuideShell>;
  /** By home number. */
  nodes: RpcClient[];
}

async function found({ dir, guide, nodes }: Run): Promise<void> {
  await guide.run('Agree on the terms');
  await guide.run('Sign the requests');
  await guide.run('Build the founding file');
  const terms = await guide.run('Accept and start');
  expect(terms).toMatch(/REHEARSAL.*2027-10-31 00:00 Europe\/Dublin/s);
  const secrets = new Set<unknown>();
  for (let n = 0; n < FOUNDERS; n++) {
    nodes[n] = await connectHome(dir, n);
    expect(terms).toContain(`Genesis hash: ${(await nodes[n]!.call('chain_getInfo', {})).genesisHash}`);
    for (const key of Object.values(JSON.parse(readFileSync(join(dir, `home${n}/keys.json`), 'utf8'))))
      secrets.add(key);
  }
  expect(secrets.size).toBe(5 * FOUNDERS);
}

async function meter({ guide, nodes }: Run): Promise<void> {
  await guide.run('Connect the meters');
  await untilSettled(nodes[4]!, 2);
  expect(await guide.run('Check the first steps')).not.toMatch(/warning:|SIMULATED/);
}

async function settle({ dir, guide, nodes }: Run): Promise<void> {
  const blocks = await finalBlocks(nodes[4]!, FIRST_NOVEMBER_STEP);
  expect(new Set(blocks.map(({ author }) => author)).size).toBe(FOUNDERS);
  const energyOf = publishedEnergy(dir);
  const lines = blocks
    .flatMap(({ receipts }) => receipts!.settlements)
    .filter(({ step }) => step <= FIRST_NOVEMBER_STEP);
  expect(lines).toHaveLength(FOUNDERS * (FIRST_NOVEMBER_STEP + 1));
  for (const line of lines) {
    const { buy, feedIn } = supplierPrices(line.step);
    expect(line, `${line.member} in step ${line.step}`).toMatchObject({
      ...energyOf(line.member, line.step),
      sharing: { buyMicroEurPerKwh: buy, sellMicroEurPerKwh: feedIn },
    });
  }
  expect(lines.some(({ sharing }) => sharing!.sharedWh > 0)).toBe(true);
  expect(await guide.run('Read a statement')).toContain('p-0004');
}

it.runIf(MOSQUITTO !== null)(
  'founds and runs a community as the guide says',
  { timeout: 900_000 },
  async () => {
    await build();
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-operations-'));
    const env: NodeJS.ProcessEnv = {
      PATH: `${pathWithWattmesh(dir)}${delimiter}${dirname(MOSQUITTO!)}`,
      START_IN: process.env.START_IN ?? '60',
    };
    for (const name of ['PORT_0', 'PORT_1', 'PORT_2', 'MQTT_PORT']) env[name] = String(await freePort());
    const guide = openGuideShell(GUIDE, dir, env);
    onTestFinished(async ({ task }) => {
      await guide.close();
      if (task.result?.state === 'fail') process.stderr.write(`The nodes' folders and logs are in ${dir}\n`);
      else rmSync(dir, { recursive: true });
    });

    const run: Run = { dir, guide, nodes: [] };
    for (const stage of [found, meter, settle]) await stage(run);
    await guide.run('End the rehearsal');
    expect(guide.remaining()).toEqual([]);
  },
);
