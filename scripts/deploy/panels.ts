/** The panels of the Grafana dashboard: each is a question with its query. */

interface Panel {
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
  /** Its values can be negative; any other graph starts at 0. */
  isSigned?: boolean;
}

const BY_NODE = '{{instance}}';
const SHARED_PROCESS = 'Nodes that share a process each show the whole process';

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
    text: 'A node that lags falls below the others. The two sides of a split do not differ here',
    width: 12,
    queries: [[BY_NODE, 'wattmesh_chain_height']],
  },
  {
    title: 'Not final yet, by node',
    text: "Blocks above the node's own final one. It keeps rising on a side of a split that lacks a quorum",
    width: 12,
    queries: [[BY_NODE, 'wattmesh_chain_height - wattmesh_chain_final_height']],
  },
  {
    title: 'Sync status',
    text: 'Number of nodes in each status',
    width: 12,
    queries: [['{{state}}', 'sum by (state) (wattmesh_sync_state)']],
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
    text: 'Connected peers of any node, and block mesh peers of any full node',
    width: 12,
    queries: [
      ['fewest', 'min(wattmesh_peers)'],
      ['fewest in the mesh', 'min(wattmesh_mesh_peers)'],
    ],
  },
  {
    title: 'Clock offset by node',
    text: "The node's clock minus its peers'; a node warns at 10 s",
    unit: 's',
    isSigned: true,
    width: 12,
    queries: [[BY_NODE, 'wattmesh_clock_offset_seconds']],
  },
  {
    title: 'Traffic in by node',
    text: 'From peers, encryption included',
    unit: 'Bps',
    width: 12,
    queries: [[BY_NODE, 'rate(wattmesh_peers_received_bytes_total[5m])']],
  },
  {
    title: 'Traffic out by node',
    text: 'To peers, encryption included',
    unit: 'Bps',
    width: 12,
    queries: [[BY_NODE, 'rate(wattmesh_peers_sent_bytes_total[5m])']],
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
    title: 'Releases',
    text: 'Number of nodes on each version and build',
    width: 12,
    queries: [['{{version}} {{build}}', 'sum by (version, build) (wattmesh_build_info)']],
  },
  {
    title: 'Free disk space by node',
    text: "On the data folder's disk",
    unit: 'decbytes',
    width: 12,
    queries: [[BY_NODE, 'wattmesh_disk_free_bytes']],
  },
  {
    title: 'CPU by node',
    text: `CPU seconds per second. ${SHARED_PROCESS}`,
    unit: 'percentunit',
    width: 8,
    queries: [[BY_NODE, 'rate(process_cpu_seconds_total[5m])']],
  },
  {
    title: 'Memory by node',
    text: `Resident. ${SHARED_PROCESS}`,
    unit: 'bytes',
    width: 8,
    queries: [[BY_NODE, 'process_resident_memory_bytes']],
  },
  {
    title: 'Event loop',
    text: `99th percentile lag, which includes the 10 ms between samples. ${SHARED_PROCESS}`,
    unit: 's',
    width: 8,
    queries: [[BY_NODE, 'nodejs_eventloop_lag_p99_seconds']],
  },
];
