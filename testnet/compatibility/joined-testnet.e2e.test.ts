/** A testnet that a member and a miner joined under release 0.7.0 resumes with both. See README.md. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { unpackArchive } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const LIMIT_MS = 300_000;
/** What that release reported when the testnet stopped. */
const STOPPED_MS = 1_798_967_113_016;
const FINAL = { height: 73, hash: '00002a9349f3443c52adb529e364510280007ee97466bd4228da611242a02db9' };

it('resumes with its joined nodes, their members and its final blocks', { timeout: LIMIT_MS }, async () => {
  await build();
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-joined-'));
  unpackArchive(readFileSync(join(import.meta.dirname, 'testing/joined-testnet.zip')), folder);

  const { run, json } = createProgram(join(import.meta.dirname, '../..'), folder, STOPPED_MS);
  onTestFinished(async () => {
    await run('testnet down --dir net');
    removeNetworkFolder(folder);
  }, LIMIT_MS);
  await run('testnet up --dir net');

  expect(await json('member status --node x01 --dir net')).toMatchObject({ member: 'p-0003' });
  expect(await json('mine info --node x02 --dir net')).toMatchObject({ member: 'p-0004', enabled: true });
  expect(await json(`chain block ${FINAL.height} --node x02 --dir net`)).toMatchObject(FINAL);
});
