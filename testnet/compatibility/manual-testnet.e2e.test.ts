/** A release's manual-clock testnet and its saved folder continue where they stood. See README.md. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { build } from '../testing/daemon.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { unpackArchive } from './testing/fixture.ts';
import { createProgram } from './testing/program.ts';

const LIMIT_MS = 300_000;
/** What each release reported when its testnet stopped. The light node had accepted the order, and no block held it. */
const RELEASES = [
  {
    release: '0.9.0',
    stopped: { realMs: 1_799_074_192_350, chainMs: 1_798_469_408_018 },
    tip: {
      height: 49,
      hash: '000149c7b827be75ca9f97ac3546c731d54464f42e4c192f38ffd5319c2dcc36',
      stateRoot: 'bc4bfa564f25cf87b87dfb33f1dff3f317b42b39579223bafe16094edadfc55a',
      finalHeight: 37,
    },
    order: 'fd03154b0566504c53b71b79a25c376e717869e7d36213d47fa741d0a4f1d30d',
  },
  {
    release: '0.10.0',
    stopped: { realMs: 1_799_105_045_697, chainMs: 1_798_500_300_301 },
    tip: {
      height: 41,
      hash: '000081013bfa224cd00b7300d04276b2a9523e52b92aa24ff8e851bb3afe2f35',
      stateRoot: 'ca341ea1e52ae611470544149c053014e4f66c8d9a15029382a832e05ae25b9c',
      finalHeight: 23,
    },
    order: '77e97a9313937a773246e097aff45cbb89f98aba7e639bbdb2408b724798f456',
  },
  {
    release: '0.11.0',
    stopped: { realMs: 1_799_215_414_910, chainMs: 1_798_610_677_951 },
    tip: {
      height: 45,
      hash: '0001db0b5e93fe6828ad2daed07b489e54a7ed58e6fca27850617b91aeb0fffa',
      stateRoot: '0e5579d2cb8ba1c671b4ecd774698e930d65645ff29a82202accae41a64c4cd2',
      finalHeight: 22,
    },
    order: '8adf40d75f042d35c5e8b5977edca2798131dd530cc1b4f29b92196e195c0429',
  },
  {
    release: '0.12.0',
    stopped: { realMs: 1_799_496_126_035, chainMs: 1_798_891_316_935 },
    tip: {
      height: 41,
      hash: '00008849c50f85612314374483dd870a8dc2fb6da060ca22ba4b74cbbcc58154',
      stateRoot: 'ddde67c86500bfd0b2860fcc4f49c8951d6525218b8a41c21e0cfd066ca866b6',
      finalHeight: 28,
    },
    order: '59d71280da93ec6ac941eab274ffbb95beb0ff58f10f832935fbab68a3713eb1',
  },
  {
    release: '0.13.0',
    stopped: { realMs: 1_799_561_025_404, chainMs: 1_798_956_274_795 },
    tip: {
      height: 40,
      hash: '000103da660f7317ebf4c5dfc72fd3dc924527b87cb2f7c4a8dc46afe8f2ee4a',
      stateRoot: '3877cdbb8bdecc1a97264b0bad8730a6121139aa66f977ec28a74d4b16af6011',
      finalHeight: 14,
    },
    order: 'a2e156b077bdbc2711b7fb72730db32526229f7a03fa1937f6865afa428b6ed1',
  },
];

beforeAll(build);

it.each(
  RELEASES.flatMap((recorded) => [
    { ...recorded, what: 'resumes the testnet', dir: 'net', flags: '' },
    { ...recorded, what: 'starts from the saved folder', dir: 'copy', flags: ' --from saved' },
  ]),
)(
  '$what of $release with its tip, its standing clock and its pending order',
  { timeout: LIMIT_MS },
  async ({ release, stopped, tip, order, dir, flags }) => {
    const folder = mkdtempSync(join(tmpdir(), 'wattmesh-manual-'));
    unpackArchive(readFileSync(join(import.meta.dirname, `testing/manual/${release}.zip`)), folder);

    const { run, json } = createProgram(join(import.meta.dirname, '../..'), folder, stopped.realMs);
    onTestFinished(async () => {
      await run(`testnet down --dir ${dir}`);
      removeNetworkFolder(folder);
    }, LIMIT_MS);
    await run(`testnet up --dir ${dir}${flags}`);

    const ask = (command) => json(`${command} --node n01 --dir ${dir}`);
    expect(await ask('chain info')).toMatchObject(tip);
    expect(await ask('rpc node_info')).toMatchObject({ pacedClock: { nowMs: stopped.chainMs } });

    const { from, settledStep } = await json(`testnet advance --steps 1 --dir ${dir}`);
    expect(from).toEqual({ height: tip.height, settledStep: 1, step: 3 });

    // Two miners can go a whole step without a block, and one block then settles two steps.
    expect([2, 3]).toContain(settledStep);
    expect((await ask(`rpc tx_get {"id":"${order}"}`)).blockHeight).toBeGreaterThan(tip.height);
  },
);
