/**
 * June as release 0.8.0 closed it, with calculation 4. The flat's file is empty from the 21st, beside a register that
 * stands at 5,312 kWh. The barn's file has 175 kWh of electricity beside 300 cubic metres of gas.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, it } from 'vitest';
import { FIXTURES, setDay, testLane } from './testing/test-lane.ts';

function restoreJune({ isClosed }) {
  const lane = testLane();
  const files = unzipSync(readFileSync(join(FIXTURES, 'calculation-4.zip')));
  for (const [name, bytes] of Object.entries(files)) lane.write(name, bytes);
  for (const name of isClosed ? [] : ['billing', 'community.json5.bookmark'])
    rmSync(lane.at(name), { recursive: true });
  setDay('2027-01-08');

  async function run(...argv: string[]) {
    const { out, ...result } = await lane.billing(...argv, '--month=2026-06', '--json');
    return { ...result, ...(result.code === 0 && JSON.parse(out)) };
  }
  return { ...lane, run };
}

it('stops at a register that stood still, and follows each remedy', async () => {
  const { at, write, run } = restoreJune({ isClosed: false });

  const { code, err } = await run('close');
  expect(code).toBe(5);
  expect(err).toMatch(
    /2026-06-21 00:00 to 2026-07-01 00:00 \(the register stood still\).*next movement.*--estimate zero/s,
  );
  expect(err).not.toContain('"Meter reading (kWh)"; ');

  const readFlat = async (...argv: string[]) => (await run(...argv)).bills[1];
  expect(await readFlat('preview', '--estimate=zero')).toMatchObject({ total: 40.5, estimatedSteps: 240 });
  expect(await readFlat('preview', '--estimate=similar-days')).toMatchObject({
    total: 60.5,
    estimatedSteps: 240,
  });

  write('d/flat.csv', `${readFileSync(at('d/flat.csv'), 'utf8').trim()}\n2026-07-01T01:00Z,5312.400,0.4\n`);
  expect(await readFlat('close')).toMatchObject({ total: 40.5, estimatedSteps: 0 });
});

it('does not call an outage elsewhere in that file a standstill', async () => {
  const { at, write, run } = restoreJune({ isClosed: false });
  write('d/flat.csv', readFileSync(at('d/flat.csv'), 'utf8').replace(/^(2026-06-10T12:00Z,.*,).*/m, '$1'));

  expect((await run('close')).err).toMatch(
    /07-01 00:00 \(the register stood still\)\n.*from 2026-06-10 11:00 to 2026-06-10 12:00 \(the register counted 1\.100 kWh\)/,
  );
});

it("bills an outage's known total, also with --estimate zero", async () => {
  const { at, write, run } = restoreJune({ isClosed: false });
  const rows = readFileSync(at('d/flat.csv'), 'utf8')
    .split('\n')
    .map((line) => line.split(','));

  // Rows 101 to 130 are empty beside a still register, and the next holds their sum.
  const [before, after] = [rows[100], rows[131]];
  for (const row of rows.slice(101, 131)) row.splice(1, 2, before[1], '');
  after[2] = (Number(after[1]) - Number(before[1])).toFixed(3);
  write('d/flat.csv', rows.join('\n'));

  // The register rose from 5,000 to 5,312 kWh.
  const { bills } = await run('close', '--estimate=zero');
  expect(bills[1]).toMatchObject({ importKwh: 312, estimatedSteps: 240 + 31 });
  expect(readFileSync(at('billing/2026-06/2027-00002.html'), 'utf8')).toContain(
    `missing for 271 h. Only what your meter added up in that time was counted: ${after[2]} kWh.`,
  );
});

it.each(['zero', 'similar-days'])('states once what two tariffs lack, with --estimate %s', async (method) => {
  const { at, write, run } = restoreJune({ isClosed: false });

  // The two registers count 1 kWh an hour in turns, and are not read for 24 hours.
  const registers = [5000, 7000];
  const rows = ['Time,Meter reading import HT (kWh),Meter reading import NT (kWh)'];
  for (let hour = -24; hour <= 744; hour++) {
    const time = new Date(Date.UTC(2026, 5, 1, hour));
    if (hour <= 100 || hour >= 124) rows.push([time.toISOString(), ...registers].join(','));
    registers[time.getUTCHours() < 12 ? 0 : 1]++;
  }
  write('d/flat.csv', rows.join('\n'));

  expect((await run('close', `--estimate=${method}`)).bills[1].importKwh).toBe(720);
  expect(readFileSync(at('billing/2026-06/2027-00002.html'), 'utf8')).toMatch(
    /for 24 h\. [^:]*: 24\.000 kWh/,
  );
});

it('keeps a closed month, says where it would differ, and corrects it on request', async () => {
  const { run } = restoreJune({ isClosed: true });

  const { code, err } = await run('close', '--revise', '--estimate=similar-days');
  expect(code).toBe(5);
  expect(err).toMatch(
    /"Flat": import 312\.000 kWh, now .* --estimate zero\n.*"Barn": import 300\.000 kWh, now 175/,
  );

  expect((await run('close', '--revise', '--recalculate')).code).toBe(5);
  expect((await run('close', '--revise', '--recalculate', '--estimate=similar-days')).bills).toMatchObject([
    { name: 'Roof' },
    { name: 'Flat', total: 20, estimatedSteps: 240 },
    { name: 'Barn', importKwh: 175 },
  ]);
});
