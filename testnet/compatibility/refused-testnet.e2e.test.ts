/** The blocks that nodes of release 0.13.0 refused stay in their folders and in the history. See README.md. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { changedValues } from './testing/compare.ts';
import { unpackArchive } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const LIMIT_MS = 300_000;

beforeAll(build);

it('shows the refused blocks of 0.13.0, from a peer and from the store', { timeout: LIMIT_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-refused-'));
  unpackArchive(readFileSync(join(import.meta.dirname, 'testing/refused-testnet.zip')), folder);
  const { stoppedMs, refusals, nodes } = JSON.parse(readFileSync(join(folder, 'answers.json'), 'utf8'));

  const { run, json } = createProgram(join(import.meta.dirname, '../..'), folder, stoppedMs);
  onTestFinished(async () => {
    await run('testnet down --dir net');
    removeNetworkFolder(folder);
  }, LIMIT_MS);

  const lines = (await run('testnet history --json --dir net')).trim().split('\n');
  const shown = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === 'refusal');
  expect(shown).not.toEqual([]);
  expect(changedValues(refusals, shown)).toEqual([]);

  await run('testnet up --dir net');
  for (const [name, source] of Object.entries({ n01: 'peer', n04: 'store' })) {
    const call = (request) => json(`rpc ${request} --node ${name} --dir net`);
    const refused = await call('chain_getRefusedBlocks');
    expect(refused[0]).toMatchObject({ source });

    const block = await call(`chain_getBlock {"hash":"${refused[0].hash}"}`);
    expect(changedValues(nodes[name], { refused, block })).toEqual([]);
  }
});
