/** Founds, changes and bills a community by executing a release's own operations guide with that release. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MOSQUITTO } from '../../../node/home/metering/testing/mosquitto.ts';
import { openGuideShell } from '../../operations/testing/guide-shell.ts';
import { reservePorts } from '../../setup/ports.ts';
import { BOOKKEEPER, CLOSED_MONTH } from './fixture.ts';
import { OWN_BROKER } from './founded-probes.ts';
import type { Program } from './program.ts';

export const GUIDE = 'docs/guides/operations.md';
const PORTS = ['PORT_0', 'PORT_1', 'PORT_2', 'MQTT_PORT'];

/** Runs the guide up to its billing. Every process has ended when it returns. */
export async function rehearse(checkout: string, dir: string): Promise<void> {
  if (MOSQUITTO === null) throw new Error('recording a founded community needs mosquitto');
  const bin = join(dir, 'bin');
  mkdirSync(bin, { recursive: true });
  const command = `#!/bin/sh\nexec "${process.execPath}" "${join(checkout, 'dist/cli.mjs')}" "$@"\n`;
  writeFileSync(join(bin, 'wattmesh'), command, { mode: 0o755 });
  const ports = await reservePorts(PORTS.length);
  await ports.releaseAll();
  const guide = openGuideShell(pathToFileURL(join(checkout, GUIDE)), dir, {
    PATH: [bin, process.env.PATH, dirname(MOSQUITTO)].join(delimiter),
    CHECKOUT: checkout,
    PYTHONDONTWRITEBYTECODE: '1',
    START_IN: process.env.START_IN ?? '70',
    ...Object.fromEntries(PORTS.map((name, n) => [name, String(ports.base + n)])),
  });
  try {
    for (const title of guide.remaining()) {
      if (title === 'Close the month') break;
      process.stderr.write(`${title}\n`);
      await guide.run(title);
    }
  } finally {
    await guide.close();
  }
}

/** Closes the month, signs its payments once, and writes a backup, proofs and the community file of a study. */
export async function writeFoundedFiles(program: Program, checkout: string): Promise<void> {
  const target = `--data-dir ${BOOKKEEPER.dir}`;
  await program.withNode(BOOKKEEPER.dir, OWN_BROKER, async () => {
    const statements = `${BOOKKEEPER.dir}/billing/${CLOSED_MONTH}/statements.csv`;
    for (const command of [
      `billing close --month ${CLOSED_MONTH}`,
      `billing pay --file ${statements} --out payments.tx`,
      'proof balance --member p-0004 --out proof-balance.json',
      'proof settlement --step 12 --member p-0003 --out proof-settlement.json',
      'proof action --kind miner-change --headers 60 --out proof-action.json',
    ]) {
      await program.run(`${command} ${target}`);
    }
  });
  await program.run(`data backup ${target} --out backup.json`);
  cpSync(join(checkout, 'docs/examples/meters'), join(program.folder, 'downloads'), { recursive: true });
  await program.run('community init --from downloads --time-zone Europe/Rome --out study.json5');
}
