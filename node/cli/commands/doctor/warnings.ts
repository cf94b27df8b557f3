/** The findings of `wattmesh doctor` that come from the node's warnings. */
import { existsSync } from 'node:fs';
import { clientOf } from '../../../daemon/rpc/client-pool.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import type { Warning } from '../../../daemon/rpc/schema/warnings.ts';
import { folderReport } from '../../../daemon/warnings/folder.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readGuardedToken } from '../../../inputs/config/folder-secrets.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { type Finding, finding, type Place } from './checks.ts';
import { checkClock } from './clock.ts';
import { checkNetwork } from './network.ts';
import { checkSync } from './sync.ts';

const TIMEOUT_MS = 10_000;

const note = (detail: string, remedy: string): Finding => finding('billing', 'note', detail, remedy);

/** The name of a warning's finding, if it is not `billing`. */
const NAMES: Partial<Record<Warning['code'], string>> = {
  CLOCK_WRONG: 'clock',
  CLOCK_DISPUTED: 'clock',
  NETWORK_SPLIT: 'network',
  TESTNET_ENDED: 'network',
  ADDRESS_UNREACHED: 'network',
  RELAY_FAILING: 'network',
  PORT_CHANGED: 'ports',
  PORT_MAPPING_FAILED: 'network',
  WEATHER_FEED_FAILED: 'weather',
  FINALITY_STALLED: 'finality',
  BLOCK_REFUSED: 'rules',
  MINER_KEY_SHARED: 'miners',
  MINER_SIGNED_TWICE: 'miners',
  CONTROLLER_UNIT: 'controller',
  WRITE_DROPPED: 'writes',
  MEMBERS_UNMETERED: 'members',
  MEMBER_KEY_REPLACED: 'keys',
  MINERS_SILENT: 'miners',
  CREDIT_LOW: 'credit',
  CREDIT_EXHAUSTED: 'credit',
  COMPACTION_SKIPPED: 'storage',
  DATABASE_MISSING: 'storage',
  STORE_LOW_SPACE: 'storage',
  STORE_NO_SPACE: 'storage',
  STORE_STALLED: 'storage',
  METER_STORE_FAILED: 'storage',
  PRUNING_HELD: 'storage',
  HOME_SENSORS_DISAGREE: 'battery',
  BATTERY_NOT_REPORTING: 'battery',
  BATTERY_NOT_FOLLOWING: 'battery',
  BATTERY_NOT_STEERED: 'battery',
  MAIN_METER_SILENT: 'battery',
  MAIN_METER_WRONG: 'battery',
  METER_LOGIN_REFUSED: 'meter',
};

function findingOf({ code, message, remedy }: Warning): Finding {
  const state = code === 'MINER_KEY_SHARED' || code === 'STORE_STALLED' ? 'bad' : 'note';
  return finding(NAMES[code] ?? 'billing', state, `${message} (${code})`, remedy);
}

function ofRunningNode({ warnings, notices = [] }: Result<'node_health'>): Finding[] {
  if (warnings === undefined) return [note('the running node is too old to report warnings', 'restart it')];
  // The clock, the peers and the sync status have checks of their own.
  const findings = [...warnings, ...notices]
    .filter(({ code }) => code !== 'NO_PEERS' && !code.startsWith('SYNC_'))
    .map(findingOf)
    .filter(({ name }) => name !== 'clock');
  if (findings.some(({ name }) => name === 'billing' || name === 'meter')) return findings;
  return [...findings, finding('billing', 'ok', 'no metering or price warnings')];
}

function ofStoppedNode({ dataDir, env }: Place): Finding[] {
  const { warnings, notices } = folderReport(dataDir, env);
  return [
    ...[...warnings, ...notices].map(findingOf),
    note(
      'peers, readings, credit, finality and the price file are only checked on a running node',
      'start it and run doctor again',
    ),
  ];
}

/**
 * `url` is null for a stopped node. Except for a wrong clock, missing peers, a stuck sync, a stalled disk and a
 * shared miner key, warnings are notes: a node works despite them.
 */
export async function checkWarnings(place: Place, url: string | null, nowMs: number): Promise<Finding[]> {
  const unmeasured = checkClock(nowMs, null);
  if (!existsSync(dataFolder(place.dataDir).genesis)) return [unmeasured];
  try {
    if (url === null) return [unmeasured, ...ofStoppedNode(place)];

    const token = readGuardedToken(place.dataDir);
    const health = await clientOf({ url, token, timeoutMs: TIMEOUT_MS }).call('node_health');
    return [
      checkClock(nowMs, health),
      ...checkNetwork(health.network),
      ...checkSync(health.sync),
      ...ofRunningNode(health),
    ];
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return [unmeasured, note(`not checked: ${error.message}`, error.remedy)];
  }
}
