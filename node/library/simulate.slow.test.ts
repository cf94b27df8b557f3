import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { renderReport } from '../lab/studies/report/page.ts';
import { readReportInput } from '../lab/studies/report/read.ts';
import { simulate } from './simulate.ts';

const folder = mkdtempSync(join(tmpdir(), 'wattmesh-simulate-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Two days across a month's end. Each home draws 1 kWh an hour; the first generates 5 kWh an hour from 10:00 to 14:00. */
function communityFile(name: string, battery?: object, networkPerKwh = 0): string {
  const rows = ['2024-06-30', '2024-07-01'].flatMap((day) =>
    Array.from(
      { length: 24 },
      (_, hour) => `${day}T${String(hour).padStart(2, '0')}:00,1,${hour >= 10 && hour < 14 ? 5 : 0}\n`,
    ),
  );
  writeFileSync(join(folder, 'data.csv'), `time,load,pv\n${rows.join('')}`);
  const load = { file: 'data.csv', column: 'load', unit: 'kWh' };
  const file = {
    name,
    timeZone: 'America/New_York',
    location: { latitude: 40.7, longitude: -74 },
    currency: 'USD',
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1, shared: { networkPerKwh } },
    members: [
      { name: '=1+1', load, pv: { ...load, column: 'pv', kwp: 6 }, battery },
      { name: '<b>x</b>', load },
      { name: 'Müller & Söhne', load },
    ],
  };
  const path = join(folder, `${name}.json`);
  writeFileSync(path, JSON.stringify(file));
  return path;
}

it('reports each member in local time and currency, with names as text', async () => {
  const out = join(folder, 'plain');
  const report = await simulate({ community: communityFile('plain'), out });
  expect(report).toMatchObject({
    currency: 'USD',
    from: '2024-06-30',
    to: '2024-07-01',
    sharedWh: 16_000,
    // No device can improve on netting.
    capture: null,
    nettedCostNanoEur: '34400000000',
  });
  // 16 kWh at the spread of 0.20.
  expect(report.total.savingNanoEur).toBe('3200000000');
  expect(report.members).toMatchObject([
    { name: '=1+1', standAloneCostNanoEur: '8800000000', suppliedWh: 16_000, receivedWh: 0 },
    {
      standAloneCostNanoEur: '14400000000',
      standAloneSelfSufficiency: 0,
      selfSufficiency: expect.closeTo(4 / 24),
    },
    { receivedWh: 8000, sharedByMonthWh: [4000, 4000] },
  ]);
  expect(report.sharedEnergy[1]!.byHourWh.slice(9, 15)).toEqual([0, 2000, 2000, 2000, 2000, 0]);
  expect(readFileSync(join(out, 'savings.csv'), 'utf8')).toContain("p-0000,'=1+1,USD,8.800000000,");
  const page = renderReport(readReportInput(out), '').html;
  expect(page).toContain('<td>&lt;b&gt;x&lt;/b&gt;</td><td>14.40</td>');
  expect(page).toContain('Müller &amp; Söhne</text>');
  expect(page.match(/<b>x|.{0,40}\bEUR\b/g)).toBeNull();
});

it('agrees with the full simulation within 5 % on shared energy and saving', async () => {
  const options = { community: communityFile('battery', { kwh: 40, kw: 5, initialKwh: 35 }), steps: 16 };
  const market = await simulate(options);
  const full = await simulate({ ...options, marketOnly: false });
  expect(full.members).toHaveLength(3);
  expect(full.optimum).toEqual(market.optimum);
  // The battery supplies the neighbours before sunrise.
  expect(Math.max(...full.sharedEnergy[0]!.byHourWh.slice(0, 10))).toBeGreaterThan(500);
  expect(Math.abs(market.sharedWh / full.sharedWh - 1)).toBeLessThan(0.05);
  expect(Math.abs(Number(market.total.savingNanoEur) / Number(full.total.savingNanoEur) - 1)).toBeLessThan(
    0.05,
  );
});

it.each([0.19, 0.2])('leaves nobody worse off when charges take %f of a spread of 0.2', async (charges) => {
  const { members, total } = await simulate({ community: communityFile('charged', undefined, charges) });
  expect(Math.min(...members.map(({ savingNanoEur }) => Number(savingNanoEur)))).toBeGreaterThanOrEqual(0);
  expect(Number(total.savingNanoEur) / 1e9).toBeCloseTo(16 * (0.2 - charges), 6);
});

/** The file of `communityFile`, with other keys. */
function editedFile(name: string, battery: object | undefined, edit: (file) => object): string {
  const path = communityFile(name, battery);
  const file = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...file, ...edit(file) }));
  return path;
}

it('credits cheap night-time charging to the own devices, not to a community of one', async () => {
  const community = editedFile('alone', undefined, ({ members }) => ({
    tariff: {
      buyPerKwh: 0.4,
      feedInPerKwh: 0.05,
      bands: [{ from: '01:00', until: '05:00', buyPerKwh: 0.1 }],
    },
    members: [
      {
        ...members[1],
        battery: { kwh: 5, kw: 5 },
        ev: { kwhPerDay: 8, kw: 4, from: '18:00', until: '07:00' },
      },
    ],
  }));
  const { total } = await simulate({ community, optimum: false });
  expect(total.savingNanoEur).toBe('0');
  // 2 days of 20 kWh at 0.40 and 4 at 0.10, and one whole stay of the car at 0.40.
  expect(total.uncontrolledCostNanoEur).toBe('20000000000');
  // The car alone gains 8 kWh x 0.30.
  expect(Number(total.ownDevicesGainNanoEur) / 1e9).toBeGreaterThan(2.4);
});

it("counts Italy's incentive in every member's saving and in the headline", async () => {
  const out = join(folder, 'italy');
  const incentive = {
    scheme: 'italy',
    zone: 'south',
    zonalPricePerMwh: 180,
    valorisationPerMwh: { 2024: 10 },
  };
  const community = editedFile('italy', undefined, () => ({
    currency: 'EUR',
    billing: { language: 'it' },
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1, shared: { networkPerKwh: 1 }, incentive },
  }));
  const { members, nettedCostNanoEur } = await simulate({ community, out });
  // 16 kWh at 80 + 10 EUR/MWh, half of it for the producer; the bills stay at 37.60.
  expect(members.map(({ savingNanoEur }) => savingNanoEur)).toEqual(['720000000', '360000000', '360000000']);
  expect(nettedCostNanoEur).toBe('36160000000');
  const input = readReportInput(out);
  expect(input).toMatchObject({ summary: { outcome: { savingsNanoEur: '1440000000' } } });
  // 1.44 in two days.
  expect(renderReport(input, '').html).toContain('risparmierebbero 262,80 EUR');
  expect(renderReport(input, '', 'de').html).toContain('262,80 EUR im Jahr sparen');
});

it('leaves no files when it is aborted', async () => {
  const controller = new AbortController();
  const out = join(folder, 'aborted');
  const run = simulate({
    community: communityFile('aborted'),
    out,
    signal: controller.signal,
    onProgress: () => controller.abort(),
  });
  await expect(run).rejects.toMatchObject({ name: 'AbortError' });
  expect(readdirSync(out)).toEqual([]);
});

it.each([{ steps: 0 }, { seed: -1 }, { file: 'c.json' }, 'c.json'])(
  'rejects the options %j',
  async (options) => {
    await expect(simulate(options as never)).rejects.toMatchObject({ code: 'USAGE' });
  },
);
