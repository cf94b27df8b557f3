/** Decides which warnings are the household's to act on, and which task each sets on the page "My home". */
import type { NodeAccess } from '../../access/node-access.ts';
import { pausesWithoutReadings } from '../../roles/metering/trading-pause.ts';
import type { HomeTask } from '../../rpc/home/document.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import { type CausedWarning, isAboutOtherMeter } from '../../rpc/warning-cause.ts';

/** Every code needs an entry. One without a task goes under the audience that it has instead. */
const TASK_OF: Record<Warning['code'], HomeTask | null> = {
  METER_DISCONNECTED: 'meter',
  READING_REFUSED: 'readings-refused',
  READING_SUBSTITUTED: 'meter',
  METER_REGISTER: 'meter-count',
  METER_EXPORT_MISSING: 'meter-export',
  METER_INPUTS: 'meter-inputs',
  METER_TOPIC_SHARED: 'devices',
  HOME_REPORT_REFUSED: 'devices',
  HOME_SENSORS_DISAGREE: 'devices',
  BATTERY_NOT_REPORTING: 'battery-silent',
  BATTERY_NOT_FOLLOWING: 'battery-ignores',
  BATTERY_NOT_STEERED: 'battery-unsteered',
  FINALITY_STALLED: 'unconfirmed',
  STORE_LOW_SPACE: 'disk-low',
  SYNC_STRANDED: 'stranded',
  STORE_NO_SPACE: 'disk',
  STORE_STALLED: 'disk-stalled',
  CLOCK_WRONG: 'clock',
  PROTOCOL_UNSUPPORTED: 'update',
  MEMBER_KEY_REPLACED: 'key',

  // For the household, but the page reads these from the node's state. A regulator's credit warnings name others too.
  CREDIT_LOW: null,
  CREDIT_EXHAUSTED: null,
  MEMBER_EXPELLED: null,
  MEMBER_LEFT: null,
  NO_PEERS: null,
  SYNC_PRUNED: null,
  SYNC_STUCK: null,
  HOME_SIMULATED: null,
  TRADING_PAUSED: null,

  // For whoever set up the meter. One message can raise these, so the household is told only once they cost readings.
  METER_REFUSED: null,
  METER_LOGIN_REFUSED: null,
  METER_STORE_FAILED: null,

  // For whoever runs this node, or wrote its controller or orders.
  ADDRESS_UNREACHED: null,
  RELAY_FAILING: null,
  PORT_CHANGED: null,
  DATABASE_MISSING: null,
  PORT_MAPPING_FAILED: null,
  HOME_PAGE_LISTEN_FAILED: null,
  CLOCK_DISPUTED: null,
  COMPACTION_SKIPPED: null,
  PRUNING_HELD: null,
  BRANCH_ABANDONED: null,
  BLOCK_REFUSED: null,
  RECOVERY_PENDING: null,
  WEATHER_FEED_FAILED: null,
  CONTROLLER_FAILED: null,
  CONTROLLER_UNIT: null,
  WRITE_DROPPED: null,

  // For the community's operator.
  MEMBERS_UNMETERED: null,
  MINERS_SILENT: null,
  ADMISSIONS_LOW: null,
  CALENDAR_EXPIRING: null,
  CALENDAR_MISMATCH: null,
  INCENTIVES_NOT_ANNOUNCED: null,
  REGULATOR_TX_DROPPED: null,
  TARIFF_BAND_UNALIGNED: null,
  MAIN_METER_SILENT: null,
  MAIN_METER_WRONG: null,
  PRICE_CUT: null,
  PRICE_DEFAULT: null,
  PRICE_STALE: null,

  // For whoever runs a miner or an oracle.
  MINER_IDLE: null,
  MINER_KEY_SHARED: null,
  MINER_SIGNED_TWICE: null,
  UPGRADE_FILE: null,
  ORACLE_KEY: null,
  PRICES_SIMULATED: null,
  PRICE_FILE_GAP: null,
  PRICE_FILE_ENDED: null,
  PRICE_FILE_ENDS_SOON: null,
  PRICE_FILE_UNREADABLE: null,
  PRICE_FEED_MISSING: null,
  PRICE_FEED_LATE: null,
  PRICE_FEED_DEPRECATED: null,
  PRICE_FEED_FLAT: null,
  PRICE_FEED_FALLBACK: null,

  // For whoever runs a testnet.
  NETWORK_SPLIT: null,
  TESTNET_ENDED: null,
};

/** A known cause overrides the code. A rare register comes and goes, so only a long pause makes it a task. */
const TASK_OF_CAUSE: Record<NonNullable<CausedWarning['cause']>, HomeTask | null> = {
  'reading-late': 'readings-late',
  'reading-refused': 'readings-refused',
  'register-rare': null,
  'power-frozen': 'meter-power',
  'meter-new': null,
  'no-readings': null,
  'too-few-oracles': null,
};

/** The tasks that would only repeat another task's cause. */
const EXPLAINED_BY: Partial<Record<HomeTask, readonly HomeTask[]>> = {
  'readings-refused': ['disk', 'disk-stalled', 'meter'],
  'readings-late': ['disk', 'disk-stalled', 'meter', 'meter-rare'],
  'meter-count': ['meter', 'readings-refused'],
  'meter-power': ['meter', 'readings-refused'],
  'meter-rare': ['meter', 'readings-refused', 'meter-count'],
};

/** With these, a home's own sensors disagree with its meter although they are right. */
const MISCOUNTING: readonly Warning['code'][] = ['METER_REGISTER', 'METER_EXPORT_MISSING', 'METER_INPUTS'];

type MeterAccess = Pick<NodeAccess, 'config' | 'metering' | 'readMeterCondition'>;

function choosePauseTask(
  { config, readMeterCondition }: MeterAccess,
  warned: readonly (HomeTask | null)[],
): HomeTask | null {
  const longPause = readMeterCondition?.().longPause ?? null;
  if (longPause === null || config.review || !pausesWithoutReadings(config)) return null;

  // A device with a wrong login or topic talks, although none of its messages arrive.
  if (warned.includes('readings-refused')) return null;
  return longPause === 'rare' ? 'meter-rare' : 'meter';
}

export function chooseTasks(warnings: readonly CausedWarning[], access: MeterAccess): HomeTask[] {
  const own = warnings.filter((warning) => !isAboutOtherMeter(warning, access.metering?.meterId));
  const isMiscounting = own.some(({ code, cause }) => MISCOUNTING.includes(code) && cause !== 'power-frozen');

  const warned = own
    .filter(({ code }) => !(isMiscounting && code === 'HOME_SENSORS_DISAGREE'))
    .map(({ code, cause }) => (cause === undefined ? TASK_OF[code] : TASK_OF_CAUSE[cause]));
  const tasks = new Set([...warned, choosePauseTask(access, warned)].filter((task) => task !== null));

  return [...tasks].filter((task) => !EXPLAINED_BY[task]?.some((other) => tasks.has(other)));
}
