/** Meter files of unknown layout on invoices, and plans at the billing terms. See testing/test-lane.ts for the energy. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { planCommunity } from '../../../lab/studies/plan/plan.ts';
import { testLane } from './testing/test-lane.ts';

/** Rewrites the flat's download, which has 1 kWh in each hour. */
function laneWith(headings, cellsAt = () => '1') {
  const lane = testLane();
  const times = readFileSync(lane.at('downloads/flat.csv'), 'utf8').match(/^\d[^,]+/gm);
  lane.write('downloads/flat.csv', [headings, ...times.map((time) => `${time},${cellsAt(time)}`)].join('\n'));
  lane.edit((file) => Object.assign(file.members[1], { connectionKw: 15 }));
  return lane;
}

it('numbers nothing if a download contradicts a saved choice', async () => {
  const { edit, close, at } = laneWith('start,Bezug (kWh)');
  edit((file) => Object.assign(file, { fileChoices: [{ files: 'flat*.csv', unit: 'W' }] }));

  expect((await close('2026-11')).err).toMatch(/error: .*saved choice unit: "W" contradicts the file/s);
  expect(existsSync(at('billing/journal'))).toBe(false);
});

it("bills an operator's allocation by its OBIS code", async () => {
  const headings = 'start,Verbrauch (1-1:1.9.0 G.01) kWh,Deckung (1-1:2.9.0 G.03) kWh';
  const { issue } = laneWith(headings, (time) => `1,${time.endsWith('11:00') ? 0.5 : 0}`);
  expect((await issue('2026-11')).invoices[1]).toMatchObject({
    receivedWh: 15_000,
    suppliedWh: 0,
    totalCents: 375,
  });
});

it('shows a guessed layout as a warning, until it is confirmed', async () => {
  const { billing, at } = laneWith('start,Bezug (kWh)');
  const preview = (...flags) =>
    billing('preview', '--month', '2026-11', '--member', 'Flat', '--readings', at('downloads'), ...flags);

  const first = await preview();
  expect(first.out).toContain('can be closed');
  expect(first.err).toMatch(
    /warning: the layout of \S+flat\.csv.*Bezug \(kWh\) +1 +import in kWh +2208\.000 kWh/s,
  );
  expect((await preview('--confirm-layout')).err).toContain('Saved under fileChoices');
  expect((await preview()).err).not.toContain('layout');
});

it('plans at the newest billing terms', async () => {
  const { edit, at } = testLane();
  edit((file) => {
    file.tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.06 };
    const changes = [{ from: '2027-06-01', buyPerKwh: 0.12, sellPerKwh: 0.1 }];
    Object.assign(file.billing, { feePerMonth: 1.5, vatPercent: 20, changes });
    for (const member of file.members)
      member[member.name === 'Roof' ? 'export' : 'import'] = {
        file: `downloads/${member.name.toLowerCase()}.csv`,
      };
  });
  const { report, basis } = await planCommunity(
    { community: at('community.json5') },
    new AbortController().signal,
  );

  // In 92 days each pays a fee of 1.80 x 12 x 92 / 365 = 5.444. A supplied kWh gains 0.04, and a received one 0.156.
  const [{ members, saving }] = report.variants;
  for (const [i, gain] of [14 * 0.04, 4 * 0.156, 8 * 0.156, 2 * 0.156].entries())
    expect(members[i].saving).toBeCloseTo(92 * gain - 5.444, 1);
  expect(saving).toEqual({ netted: 230.67, optimum: 230.67 });
  expect(basis.today.invoiced).toMatchObject({ buyPerKwh: [0.144, 0.144], sellPerKwh: [0.1, 0.1] });
  expect(report.warnings.join()).not.toContain('billing.');
});
