/** A paced testnet of release 0.8.0 resumes at its chain time, and advances. See README.md. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { unpackArchive } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const LIMIT_MS = 300_000;
const HOUR_MS = 3_600_000;
/** What that release reported when the testnet stopped. Its chain time lay a week behind. */
const STOPPED = { realMs: 1_799_032_125_232, chainMs: 1_798_427_333_094 };
const FINAL = { height: 28, hash: '00008c948dac890c8043e4d3343e11fa5c529562882f7ffcff6dc2aaefdcc0bf' };

it('resumes with its final blocks and its own clock', { timeout: LIMIT_MS }, async () => {
  await build();
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-paced-'));
  unpackArchive(readFileSync(join(import.meta.dirname, 'testing/paced-testnet.zip')), folder);

  const { run, json } = createProgram(join(import.meta.dirname, '../..'), folder, STOPPED.realMs);
  onTestFinished(async () => {
    await run('testnet down --dir net');
    removeNetworkFolder(folder);
  }, LIMIT_MS);
  await run('testnet up --dir net');

  const { settledStep, chainMs } = await json('testnet advance --to-step 4 --dir net');
  expect(settledStep).toBeGreaterThanOrEqual(4);
  expect(chainMs).toBeGreaterThan(STOPPED.chainMs);
  expect(chainMs).toBeLessThan(STOPPED.chainMs + HOUR_MS);
  expect(await json(`chain block ${FINAL.height} --node n02 --dir net`)).toMatchObject(FINAL);
});
