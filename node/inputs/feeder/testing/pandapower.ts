/** Writes invented networks as pandapower's `to_json` does. */

type Tables = Record<string, Record<string, unknown>[]>;

const line = (from: number, to: number, km: number, r: number, x: number, ka: number) => ({
  from_bus: from,
  to_bus: to,
  length_km: km,
  r_ohm_per_km: r,
  x_ohm_per_km: x,
  max_i_ka: ka,
  in_service: true,
});

export const STREET_TABLES = {
  bus: ['grid', 'station', 'corner', 'north', 'south', 'farm'].map((name, i) => ({
    name,
    vn_kv: i === 0 ? 20 : 0.4,
  })),
  ext_grid: [{ bus: 0, vm_pu: 1 }],
  trafo: [
    { hv_bus: 0, lv_bus: 1, sn_mva: 0.05, vn_hv_kv: 20, vn_lv_kv: 0.4, vk_percent: 4, vkr_percent: 1.5 },
  ],
  line: [
    line(1, 2, 0.12, 0.443, 0.082, 0.179),
    line(2, 3, 0.26, 0.868, 0.086, 0.06),
    line(4, 2, 0.18, 0.641, 0.083, 0.142),
    line(3, 5, 0.34, 1.2, 0.088, 0.05),
  ],
  load: [0.002, 0.011, 0.0005, 0.016].map((mw, i) => ({ bus: i + 2, p_mw: mw, q_mvar: 0 })),
} satisfies Tables;

export function writePandapower(tables: Tables): string {
  const frames = Object.entries(tables).map(([name, rows]) => {
    const columns = [...new Set(rows.flatMap(Object.keys))];
    const data = rows.map((row) => columns.map((column) => row[column] ?? null));
    const frame = JSON.stringify({ columns, index: [...rows.keys()], data });
    return [name, { _class: 'DataFrame', _object: frame, orient: 'split' }];
  });

  return JSON.stringify({ _class: 'pandapowerNet', _object: Object.fromEntries(frames) });
}
