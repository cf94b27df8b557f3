/** Each metric reads its own source. All sources give different numbers, so that one taken for another is noticed. */
import { expect, it } from 'vitest';
import { FUND } from '../../chain/protocol/accounts.ts';
import { STATUS } from '../../chain/protocol/membership.ts';
import { METRICS } from '../../platform/metrics/registry.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { ATTENTION_CODES, NOTICE_CODES, WARNING_CODES } from '../rpc/schema/warnings.ts';
import { renderMetrics } from './metrics.ts';

const STATE = {
  memberCount: () => 20,
  member: () => ({ status: STATUS.active }),
  market: () => ({ nextToClear: 61, nextToSettle: 59 }),
  systemBalance: (account) =>
    account === FUND && { creditNanoEur: 1_250_000_000n, debitNanoEur: 4_000_000_000n },
};

function createNode(state = STATE) {
  const chain = {
    tip: () => ({ height: 100 }),
    finalOnDisk: () => ({ height: 94 }),
    bestHeader: () => ({ height: 103 }),
    execution: ({ height }) => height === 100 && { state },
  };

  return {
    version: '1.2.3',
    build: 'c0ffee00',
    config: { chain: {} },
    store: { waiting: () => null },
    core: {
      chain,
      sync: {
        status: () => ({ state: 'catching-up', cause: null, isBehind: true, gap: null, targetHeight: 110 }),
      },
      mempool: { stats: () => ({ count: 21, bytes: 2200 }) },
      stats: () => ({ reorganisations: 11, deepestReorganisation: 12, blocksMined: 14, blocksOrphaned: 13 }),
      clockMs: () => 1_800_000_000_500,
      omissions: () => ({ authors: [{ author: 7, blocks: 9, omittedTransactions: 34 }] }),
    },
    network: {
      peers: () => Array(8),
      meshPeers: (topic) => Array(topic === 'block' ? 6 : 7),
      traffic: () => ({ receivedBytes: 5100, sentBytes: 5200 }),
      counts: {
        verdicts: { 'block,reject,malformed': 41 },
        penalties: { flood: 42 },
        failedRequests: { 'headers,timeout': 43 },
      },
    },
    miner: { stats: () => ({ hashesTotal: 3100, hashesPerSecond: 32, declaredHashesPerSecond: 33 }) },
    damage: () => [false, true, false, false, false].map((repaired) => ({ repaired })),
    agentFailures: () => 15,
    bugs: { count: () => 16 },
    clockOffset: () => ({ offsetMs: -1500 }),
    measureDiskSpace: () => ({ freeBytes: 7100, totalBytes: 7200 }),
  };
}

const listMembers = (...ids) => ids.map((id) => ({ id }));

const REPORT = {
  warnings: [
    { code: 'METER_DISCONNECTED' },
    { code: 'CREDIT_LOW', members: listMembers('p-0001') },
    { code: 'MEMBERS_UNMETERED', members: listMembers('p-0001', 'p-0002', 'p-0003'), isWidespread: true },
  ],
  notices: [{ code: 'HOME_SIMULATED' }],
};

/** A series for each code, which is 0 unless it is given. */
const byCode = (codes, given) =>
  Object.fromEntries(codes.map((code) => [`code="${code}"`, given[code] ?? 0]));

/** The value of each metric, or its values by label. */
const EXPECTED = {
  wattmesh_build_info: { 'version="1.2.3",build="c0ffee00"': 1 },
  wattmesh_chain_height: 100,
  wattmesh_chain_final_height: 94,
  wattmesh_chain_best_header_height: 103,
  wattmesh_sync_state: { 'state="in-sync"': 0, 'state="catching-up"': 1, 'state="stuck"': 0 },
  wattmesh_sync_target_height: 110,
  wattmesh_chain_reorganisations_total: 11,
  wattmesh_chain_deepest_reorganisation: 12,
  wattmesh_chain_market_clock_seconds: 1_800_000_000.5,
  wattmesh_chain_damaged_records: 4,
  wattmesh_blocks_mined_total: 14,
  wattmesh_blocks_stale_total: 13,
  wattmesh_mempool_transactions: 21,
  wattmesh_mempool_bytes: 2200,
  wattmesh_miner_hashes_total: 3100,
  wattmesh_miner_hashes_per_second: 32,
  wattmesh_miner_declared_hashes_per_second: 33,
  wattmesh_miner_omitted_transactions_total: { 'author="p-0007"': 34 },
  wattmesh_agent_failures_total: 15,
  wattmesh_bugs_total: 16,
  wattmesh_warning: byCode(WARNING_CODES, { METER_DISCONNECTED: 1, CREDIT_LOW: 1, MEMBERS_UNMETERED: 1 }),
  wattmesh_attention_members: 3,
  wattmesh_attention_members_by_warning: byCode(ATTENTION_CODES, { CREDIT_LOW: 1, MEMBERS_UNMETERED: 3 }),
  wattmesh_member_listed: { 'member="p-0001",code="CREDIT_LOW"': 1 },
  wattmesh_most_members_listed: { 'code="MEMBERS_UNMETERED"': 1 },
  wattmesh_notice: byCode(NOTICE_CODES, { HOME_SIMULATED: 1 }),
  wattmesh_clock_offset_seconds: -1.5,
  wattmesh_disk_free_bytes: 7100,
  wattmesh_peers: 8,
  wattmesh_mesh_peers: 6,
  wattmesh_gossip_messages_total: { 'topic="block",verdict="reject",reason="malformed"': 41 },
  wattmesh_peer_penalties_total: { 'reason="flood"': 42 },
  wattmesh_peer_requests_failed_total: { 'protocol="headers",reason="timeout"': 43 },
  wattmesh_peers_received_bytes_total: 5100,
  wattmesh_peers_sent_bytes_total: 5200,
  wattmesh_market_next_step_to_clear: 61,
  wattmesh_market_next_step_to_settle: 59,
  wattmesh_fund_euros: -2.75,
};

/** Reads the node's own metrics back from the text that Prometheus gets. */
async function scrape(node) {
  const text = await renderMetrics(node, REPORT);
  const values = {};

  for (const [, name, labels, value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
    if (!(name in METRICS)) continue;
    values[name] = labels === undefined ? Number(value) : { ...values[name], [labels]: Number(value) };
  }
  return values;
}

it('gives every metric the value of its source', async () => {
  expect(Object.keys(EXPECTED).sort()).toEqual(Object.keys(METRICS).sort());
  expect(await scrape(createNode())).toEqual(EXPECTED);
});

it('reports no hashes without a miner, and NaN for what a light node does not know', async () => {
  const refuse = () => {
    throw new WattmeshError({ code: 'LIGHT_DISABLED', message: 'not stored', remedy: '' });
  };
  const light = createNode({ ...STATE, market: refuse, systemBalance: refuse });
  light.store.isLight = true;

  expect(
    await scrape({ ...light, miner: null, clockOffset: () => null, measureDiskSpace: () => null }),
  ).toEqual({
    ...EXPECTED,
    wattmesh_miner_hashes_total: 0,
    wattmesh_miner_hashes_per_second: 0,
    wattmesh_miner_declared_hashes_per_second: 0,
    wattmesh_clock_offset_seconds: Number.NaN,
    wattmesh_disk_free_bytes: Number.NaN,
    wattmesh_mesh_peers: Number.NaN,
    wattmesh_market_next_step_to_clear: Number.NaN,
    wattmesh_market_next_step_to_settle: Number.NaN,
    wattmesh_fund_euros: Number.NaN,
  });
});
