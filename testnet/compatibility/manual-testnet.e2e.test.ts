/** A manual-clock testnet of release 0.9.0 and its saved folder continue where they stood. See README.md. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { unpackArchive } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const LIMIT_MS = 300_000;
/** What that release reported when the testnet stopped. */
const STOPPED = { realMs: 1_799_074_192_350, chainMs: 1_798_469_408_018 };
const TIP = {
  height: 49,
  hash: '000149c7b827be75ca9f97ac3546c731d54464f42e4c192f38ffd5319c2dcc36',
  stateRoot: 'bc4bfa564f25cf87b87dfb33f1dff3f317b42b39579223bafe16094edadfc55a',
  finalHeight: 37,
};
/** The light node accepted this order, and no block holds it yet. */
const PENDING_ORDER = 'fd03154b0566504c53b71b79a25c376e717869e7d36213d47fa741d0a4f1d30d';

beforeAll(build);

it.each([
  { what: 'resumes the testnet', dir: 'net', flags: '' },
  { what: 'starts from the saved folder', dir: 'copy', flags: ' --from saved' },
])(
  '$what with its tip, its standing clock and its pending order',
  { timeout: LIMIT_MS },
  async ({ dir, flags }) => {
    const folder = mkdtempSync(join(tmpdir(), 'wattmesh-manual-'));
    unpackArchive(readFileSync(join(import.meta.dirname, 'testing/manual-testnet.zip')), folder);

    const { run, json } = createProgram(join(import.meta.dirname, '../..'), folder, STOPPED.realMs);
    onTestFinished(async () => {
      await run(`testnet down --dir ${dir}`);
      removeNetworkFolder(folder);
    }, LIMIT_MS);
    await run(`testnet up --dir ${dir}${flags}`);

    const ask = (command) => json(`${command} --node n01 --dir ${dir}`);
    expect(await ask('chain info')).toMatchObject(TIP);
    expect(await ask('rpc node_info')).toMatchObject({ pacedClock: { nowMs: STOPPED.chainMs } });

    const { from, settledStep } = await json(`testnet advance --steps 1 --dir ${dir}`);
    expect(from).toEqual({ height: TIP.height, settledStep: 1, step: 3 });

    // Two miners can go a whole step without a block, and one block then settles two steps.
    expect([2, 3]).toContain(settledStep);
    expect((await ask(`rpc tx_get {"id":"${PENDING_ORDER}"}`)).blockHeight).toBeGreaterThan(TIP.height);
  },
);
