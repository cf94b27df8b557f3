/** The Grafana dashboard of a community, as code: each panel is a question with its query. */

export interface Panel {
  title: string;
  /** The panel's description. */
  text: string;
  /** PromQL by legend. Every metric in it is limited to the chosen job when the file is written. */
  queries: readonly (readonly [legend: string, expression: string])[];
  /** Default: none. */
  unit?: string;
  /** Width in grid columns, out of 24. */
  width: number;
  kind?: 'stat';
}

const BY_NODE = '{{instance}}';

export const PANELS: readonly Panel[] = [
  {
    title: 'Nodes up',
    text: 'Nodes that responded to the last scrape',
    width: 4,
    kind: 'stat',
    queries: [['up', 'sum(up)']],
  },
  {
    title: 'Height',
    text: 'Highest chain tip',
    width: 4,
    kind: 'stat',
    queries: [['height', 'max(wattmesh_chain_height)']],
  },
  {
    title: 'Not final yet',
    text: 'Blocks above the highest final one',
    width: 4,
    kind: 'stat',
    queries: [['blocks', 'max(wattmesh_chain_height) - max(wattmesh_chain_final_height)']],
  },
  {
    title: 'Step to settle',
    text: 'First step that is not settled',
    width: 4,
    kind: 'stat',
    queries: [['step', 'max(wattmesh_market_next_step_to_settle)']],
  },
  {
    title: 'Community fund',
    text: 'Fees minus bonuses',
    unit: 'currencyEUR',
    width: 4,
    kind: 'stat',
    queries: [['fund', 'max(wattmesh_fund_euros)']],
  },
  {
    title: 'Corrupt records',
    text: 'Records awaiting repair; normally 0',
    width: 4,
    kind: 'stat',
    queries: [['records', 'sum(wattmesh_chain_damaged_records)']],
  },
  {
    title: 'Warnings',
    text: 'Active warnings by node; wattmesh doctor gives the remedies there',
    width: 12,
    queries: [
      ['all', 'sum(wattmesh_warning)'],
      ['{{instance}} {{code}}', 'wattmesh_warning == 1'],
    ],
  },
  {
    title: 'Members that need attention',
    text: "Needs a regulator's node in the job. A problem of most homes shows only in the total",
    width: 12,
    queries: [
      ['all', 'max(wattmesh_attention_members)'],
      ['{{member}} {{code}}', 'max by (member, code) (wattmesh_member_listed)'],
    ],
  },
  {
    title: 'Height by node',
    text: 'Lines overlap when all nodes agree',
    width: 12,
    queries: [[BY_NODE, 'wattmesh_chain_height']],
  },
  {
    title: 'Behind the best header',
    text: 'Known blocks not yet executed',
    width: 12,
    queries: [[BY_NODE, 'wattmesh_chain_best_header_height - wattmesh_chain_height']],
  },
  {
    title: 'Blocks per minute by miner',
    text: 'Expected to be proportional to hash power',
    width: 12,
    queries: [[BY_NODE, 'rate(wattmesh_blocks_mined_total[5m]) * 60']],
  },
  {
    title: 'Stale blocks',
    text: 'Share of mined blocks that became stale',
    unit: 'percentunit',
    width: 12,
    queries: [
      ['stale', 'sum(rate(wattmesh_blocks_stale_total[15m])) / sum(rate(wattmesh_blocks_mined_total[15m]))'],
    ],
  },
  {
    title: 'Reorganisations',
    text: 'Count per five minutes, and maximum depth since startup',
    width: 12,
    queries: [
      ['all nodes', 'sum(increase(wattmesh_chain_reorganisations_total[5m]))'],
      ['deepest', 'max(wattmesh_chain_deepest_reorganisation)'],
    ],
  },
  {
    title: 'Hash rate',
    text: 'Measured rate and declared limit',
    width: 12,
    queries: [
      ['measured', 'sum(wattmesh_miner_hashes_per_second)'],
      ['declared', 'sum(wattmesh_miner_declared_hashes_per_second)'],
    ],
  },
  {
    title: 'Peers',
    text: 'Connected peers and block mesh peers',
    width: 12,
    queries: [
      ['fewest', 'min(wattmesh_peers)'],
      ['fewest in the mesh', 'min(wattmesh_mesh_peers)'],
    ],
  },
  {
    title: 'Pending transactions',
    text: 'The largest mempool',
    width: 6,
    queries: [['transactions', 'max(wattmesh_mempool_transactions)']],
  },
  {
    title: 'Pending bytes',
    text: 'The largest mempool',
    unit: 'bytes',
    width: 6,
    queries: [['bytes', 'max(wattmesh_mempool_bytes)']],
  },
  {
    title: 'Omissions by miner',
    text: 'Known, valid transactions that would have fitted',
    width: 12,
    queries: [['{{author}}', 'max by (author) (wattmesh_miner_omitted_transactions_total)']],
  },
  {
    title: 'Market',
    text: 'First step not cleared, and not settled',
    width: 12,
    queries: [
      ['to clear', 'max(wattmesh_market_next_step_to_clear)'],
      ['to settle', 'max(wattmesh_market_next_step_to_settle)'],
    ],
  },
  {
    title: 'CPU by node',
    text: 'CPU seconds per second',
    unit: 'percentunit',
    width: 8,
    queries: [[BY_NODE, 'rate(process_cpu_seconds_total[5m])']],
  },
  {
    title: 'Memory by node',
    text: 'Resident',
    unit: 'bytes',
    width: 8,
    queries: [[BY_NODE, 'process_resident_memory_bytes']],
  },
  {
    title: 'Event loop',
    text: '99th percentile lag',
    unit: 's',
    width: 8,
    queries: [[BY_NODE, 'nodejs_eventloop_lag_p99_seconds']],
  },
];

const COLUMNS = 24;
const HEIGHT = { stat: 4, graph: 8 };
const SOURCE = { type: 'prometheus', uid: '$datasource' };

/** The choices at the top of the dashboard. A job is one community, so only one can be chosen. */
const VARIABLES = [
  { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
  {
    name: 'job',
    label: 'Job',
    type: 'query',
    datasource: SOURCE,
    query: 'label_values(up{job=~"wattmesh.*"}, job)',
    // On every change of the time range, and in alphabetical order.
    refresh: 2,
    sort: 1,
  },
];

const selectJob = (expression: string): string =>
  expression.replace(/\b(?:up|(?:wattmesh|process|nodejs)_\w+)\b/g, (metric) => `${metric}{job="$job"}`);

/** Lays out panels from left to right, starting a new row when one does not fit. */
function placed(): object[] {
  let x = 0;
  let y = 0;
  let rowHeight = 0;
  return PANELS.map(({ title, text, queries, unit = 'none', width, kind }, id) => {
    const h = kind === 'stat' ? HEIGHT.stat : HEIGHT.graph;
    if (x + width > COLUMNS) {
      y += rowHeight;
      [x, rowHeight] = [0, 0];
    }
    rowHeight = Math.max(rowHeight, h);
    const gridPos = { x, y, w: width, h };
    x += width;
    return {
      id: id + 1,
      title,
      description: text,
      type: kind ?? 'timeseries',
      datasource: SOURCE,
      gridPos,
      fieldConfig: { defaults: { unit, ...(kind === 'stat' ? {} : { min: 0 }) }, overrides: [] },
      targets: queries.map(([legendFormat, expr], i) => ({
        refId: String.fromCharCode(65 + i),
        datasource: SOURCE,
        expr: selectJob(expr),
        legendFormat,
      })),
    };
  });
}

/** The text of the dashboard's JSON file. */
export function dashboardFile(): string {
  const dashboard = {
    uid: 'wattmesh',
    title: 'Wattmesh',
    tags: ['wattmesh'],
    timezone: 'browser',
    schemaVersion: 39,
    version: 1,
    editable: true,
    refresh: '5s',
    time: { from: 'now-15m', to: 'now' },
    templating: { list: VARIABLES },
    panels: placed(),
  };
  // Keep single-item lists on one line, as the project's formatter does.
  return `${JSON.stringify(dashboard, null, 2).replace(/\[\n\s+("[^"\n]*")\n\s+\]/g, '[$1]')}\n`;
}
