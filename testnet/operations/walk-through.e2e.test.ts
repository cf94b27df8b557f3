/** Executes docs/guides/operations.md. Each stage runs the guide's next sections and checks what they did. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import type { RpcClient } from '../../node/daemon/rpc/client.ts';
import { MOSQUITTO } from '../../node/home/metering/testing/mosquitto.ts';
import { reservePorts } from '../setup/ports.ts';
import { build } from '../testing/daemon.ts';
import { keepLogs } from '../testing/logs.ts';
import { untilChain } from '../testing/until-chain.ts';
import { openGuideShell, pathWithWattmesh } from './testing/guide-shell.ts';
import {
  buildFromWrongRequests,
  closeAgain,
  closeTooEarly,
  payAgain,
  signAgain,
} from './testing/mistakes.ts';
import { startOutsiders } from './testing/outsiders.ts';
import { connectHome, finalBlocks, memberId, publishedMeter, succeed } from './testing/rehearsal.ts';
import {
  checkActivity,
  checkInvoices,
  checkNovember,
  computeExpectedBills,
  previewNovember,
} from './testing/statements.ts';

const GUIDE = new URL('../../docs/guides/operations.md', import.meta.url);
const FOUNDERS = 10;
const PORTS = ['PORT_0', 'PORT_1', 'PORT_2', 'MQTT_PORT'];

/** Not in the guide, whose bookkeeper books bank statements instead. */
const PAY_ON_CHAIN = `wattmesh billing pay --file home0/billing/2027-10/invoices.csv --data-dir home0 \\
  --after home0/billing/2027-10-clearing.tx --out payments.tx
wattmesh regulator review payments.tx --data-dir home2
wattmesh regulator cosign payments.tx --data-dir home2
wait_for Payment wattmesh billing preview --month 2027-11 --member p-0004 --data-dir home0
`;

interface Run {
  dir: string;
  guide: ReturnType<typeof openGuideShell>;
  /** By home number. */
  nodes: RpcClient[];
}

async function found({ dir, guide, nodes }: Run): Promise<void> {
  await guide.run('Agree on the terms');
  await guide.run('Sign the requests');
  await buildFromWrongRequests(dir);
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
  await guide.run('Connect the meters');
  expect(await guide.run('Check the readings')).not.toContain('SIMULATED');
}

async function changeMembers({ dir, guide, nodes }: Run): Promise<void> {
  await guide.run('Admit another home');
  nodes[11] = await connectHome(dir, 11);
  await guide.run('Replace a meter');
  await guide.run('Leave the community');
  await closeTooEarly(join(dir, 'home0'));
}

async function changeMiners({ dir, guide, nodes }: Run): Promise<void> {
  await guide.run('Replace a miner during an outage');
  await expect(nodes[7]!.call('chain_getInfo')).rejects.toThrow();
  const { miners } = await nodes[0]!.call('regulator_getAuthorities', {});
  expect(miners.map(({ member }) => member).sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 11].map(memberId));
  await guide.run('Restart the failed node');
  nodes[7] = await connectHome(dir, 7);
}

async function bill({ dir, guide, nodes }: Run): Promise<void> {
  const bookkeeper = join(dir, 'home0');
  await guide.run('Settle the month');
  expect(await guide.run('Send the invoices')).toContain('right to 1 Wh in all 25 step(s)');
  expect(await guide.runScript('Record the payments', PAY_ON_CHAIN)).toContain('Cleared against the invoice');
  await signAgain(dir);
  await payAgain(dir);
  await closeAgain(bookkeeper);

  expect((await nodes[4]!.call('member_status')).meter).toMatchObject({
    opening: { importWh: 12_000, exportWh: 0 },
    isApplied: true,
  });
  const { meter } = await nodes[11]!.call('member_status');
  const connectedStep = publishedMeter(dir, 'p-0011').stepShowing(meter!.opening);
  const november = await previewNovember(bookkeeper);
  const { entries, invoices } = computeExpectedBills(dir, await finalBlocks(nodes[0]!), connectedStep);
  checkInvoices(bookkeeper, invoices);
  checkNovember(november, entries, invoices);
  checkActivity(entries);
}

/** The members agree on one chain, which the new miner extends and the departed member no longer receives. */
async function checkNetwork({ dir, nodes }: Run): Promise<void> {
  await untilChain(nodes[0]!, 'a block by every miner', async () => {
    const { miners } = await nodes[0]!.call('regulator_getAuthorities', {});
    return miners.every(({ lastHeight }) => lastHeight !== null);
  });
  const { finalHeight: height } = await nodes[0]!.call('chain_getInfo');
  const { hash } = await nodes[0]!.call('chain_getBlock', { height });
  for (const node of nodes.filter((_, n) => n !== 9))
    expect(await node.call('chain_getBlock', { height })).toMatchObject({ hash });
  expect((await nodes[9]!.call('chain_getInfo')).height).toBeLessThan(height);
  const finalBill = await succeed(
    'billing',
    'preview',
    '--month=2027-10',
    '--member=p-0009',
    `--data-dir=${join(dir, 'home9')}`,
  );
  expect(finalBill).toContain('Final bill 2027-10-0009');
}

async function verify({ guide, nodes }: Run): Promise<void> {
  const { finalHeight } = await nodes[0]!.call('chain_getInfo');
  const verdict = await guide.run('Stop and verify');
  expect(verdict).toContain('every rule holds');
  expect(Number(/^tip +block (\d+)/m.exec(verdict)?.[1]), verdict).toBeGreaterThanOrEqual(finalHeight);
}

it.runIf(MOSQUITTO !== null)(
  'founds, changes and bills a community as the guide says',
  { timeout: 1_200_000 },
  async () => {
    await build();
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-operations-'));
    const env: NodeJS.ProcessEnv = {
      PATH: `${pathWithWattmesh(dir)}${delimiter}${dirname(MOSQUITTO!)}`,
      CHECKOUT: fileURLToPath(new URL('../..', import.meta.url)),
      START_IN: process.env.START_IN ?? '60',
      STEP_SECONDS: process.env.STEP_SECONDS ?? '6',
    };
    // Outside the ephemeral range, from which the nodes take their other ports.
    const ports = await reservePorts(PORTS.length);
    await ports.releaseAll();
    for (const [n, name] of PORTS.entries()) env[name] = String(ports.base + n);
    const guide = openGuideShell(GUIDE, dir, env);
    onTestFinished(async ({ task }) => {
      await guide.close();
      if (task.result?.state !== 'fail') return rmSync(dir, { recursive: true });

      keepLogs(dir, 'walk-through.e2e');
      process.stderr.write(`The nodes' folders are in ${dir}\n`);
    });

    const run: Run = { dir, guide, nodes: [] };
    await found(run);
    const checkOutsiders = await startOutsiders(dir, `/ip4/127.0.0.1/tcp/${env.PORT_0}`);
    for (const stage of [changeMembers, changeMiners, bill, checkNetwork, checkOutsiders, verify])
      await stage(run);
    expect(guide.remaining()).toEqual([]);
  },
);
