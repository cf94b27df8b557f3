/** Runs the commands of the README's "Use it", and of "By hand" in the guide to faults, as they are printed. */
import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { callOf } from '../../node/daemon/rpc/client-pool.ts';
import { BUILT_COMMAND, build, wattmesh } from '../testing/daemon.ts';
import { makeTestnetHome } from '../testing/testnet.ts';

const LIMIT_MS = 900_000;

const { remove } = makeTestnetHome();
beforeAll(build, LIMIT_MS);
afterAll(async () => {
  await wattmesh('testnet', 'down');
  await remove();
}, LIMIT_MS);

function readSection(path, title) {
  const page = readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  return page.split(/\n#+ /).find((text) => text.startsWith(title));
}

/** `type` runs the next command, which must contain `words` and succeed. The reader types an id of their own. */
function followCommands(section) {
  const lines = section.match(/(?<=^\$ ).*|^wattmesh .*/gm);

  async function type(words, id = '') {
    const line = lines.shift();
    expect(line).toContain(words);

    const command = line
      .replace(/^(npx )?wattmesh/, `'${process.execPath}' '${BUILT_COMMAND}'`)
      .replace(/(?<=chain tx )\w+/, id);
    return (await promisify(exec)(command, { env: { ...process.env, NO_COLOR: '1' } })).stdout;
  }

  return { lines, type };
}

function findDashboard(printed) {
  const [, url] = /^Dashboard: (.*)\/live/m.exec(printed);
  return callOf({ url });
}

it('bills an order and stops finality, in sight of the printed dashboard', {
  timeout: LIMIT_MS,
}, async () => {
  const section = readSection('README.md', 'Use it');
  const { lines, type } = followCommands(section);

  const dashboard = findDashboard(await type('testnet up --manual-clock'));
  expect((await dashboard('chain_getInfo')).step).toBeLessThan(0);

  const [, id] = /in step 1: pending\ntransaction (\w{8})\w+\nStep 1 is not open yet/.exec(
    await type('market order'),
  );
  await type('testnet advance');
  const purchases = [...(await type('chain tx', id)).matchAll(/bought in the auction, ([\d.]+) kWh/g)];
  expect(purchases.reduce((sum, [, kwh]) => sum + Number(kwh), 0)).toBeGreaterThanOrEqual(0.3);
  expect(JSON.parse(await type('curl')).result.height).toBeGreaterThan(0);

  const [stall] = /^finality has stopped.*/m.exec(section);
  expect(await type('testnet kill')).toContain(stall);
  const killedAt = await dashboard('chain_getInfo');
  expect(await type('testnet advance')).toContain(stall);
  expect((await dashboard('chain_getInfo')).finalHeight).toBeLessThan(killedAt.height);

  await type('testnet up');
  await type('testnet down');
  expect(lines).toEqual([]);
});

it('forks and heals, and tells what happened', { timeout: LIMIT_MS }, async () => {
  const { lines, type } = followCommands(readSection('docs/guides/testing.md', 'By hand'));

  const dashboard = findDashboard(await type('testnet up --manual-clock'));
  expect(await type('testnet kill')).toContain('finality has stopped');
  await type('testnet advance');

  await type('testnet up');
  await type('testnet partition');
  await type('testnet advance');
  const { groups, branches } = await dashboard('lab_getNodes');
  expect(groups).toHaveLength(2);
  expect(branches.filter(({ dropped }) => !dropped).length).toBeGreaterThanOrEqual(2);

  expect(await type('testnet heal')).toMatch(/^Lost: .* dropped \d+ blocks? /m);
  await type('testnet down');

  // A survivor's first block after the kill can still make an old one final, so the stall may begin only in the split.
  const history = await type('testnet history');
  expect(history).toMatch(/killed.*partition.*heal.*dropped (\d+ )?block/s);
  expect(history).toMatch(/killed.*stalled.*heal/s);
  expect(lines).toEqual([]);
});
