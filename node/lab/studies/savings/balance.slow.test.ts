import { expect, it } from 'vitest';
import { energyTables } from './balance.ts';

it('prints sums that hold although every term is rounded', () => {
  const tables = energyTables(
    {
      total: { pvWh: 2_215_949, loadWh: 11_394_251 },
      sharedWh: 718_749,
    },
    { importWh: 10_292_651, exportWh: 919_851, tradedWh: 476_949, nettedWh: 355_649 },
  );
  const signed = ([label, kwh]) => (label.startsWith('−') ? -1 : 1) * Math.round(10 * Number(kwh));
  for (const { rows } of tables) {
    expect(rows.slice(0, -1).reduce((sum, row) => sum + signed(row), 0)).toBe(signed(rows.at(-1)));
  }
  const [community, imports, exports, settled] = tables.map(({ rows }) => rows.map(([, kwh]) => kwh));
  expect(community.slice(1, 3)).toEqual([imports[1], exports[1]]);
  expect(settled).toEqual(['476.9', '355.6', '113.8', '718.7']);
});
