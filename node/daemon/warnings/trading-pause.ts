/** Tells the owner that the agent has paused, in the warning of its cause or else in a notice. */
import type { NodeAccess } from '../access/node-access.ts';
import { PUBLISH_REMEDY } from '../roles/metering/reading-warnings.ts';
import { type PauseCause, pausesWithoutReadings } from '../roles/metering/trading-pause.ts';
import type { Warning, WarningReport } from '../rpc/schema/warnings.ts';
import { isAboutOtherMeter } from '../rpc/warning-cause.ts';

const GAP_CODES: readonly Warning['code'][] = [
  'READING_SUBSTITUTED',
  'READING_REFUSED',
  'METER_DISCONNECTED',
];

/** The remedy of the notice. */
const REMEDIES: Record<PauseCause, string> = {
  silent: 'check that the meter is on and connected, and let it publish at least twice per step',
  rare: PUBLISH_REMEDY,
  refused: "wattmesh meters list shows what became of the meter's messages",
  shortfall: 'check that the device reports its energy',
};

const OVERRIDE =
  'a member who is settled on official readings can trade on with household.tradeWithoutReadings';

export function announcePause(
  { warnings, notices }: WarningReport,
  access: NodeAccess,
  areReadingsStalled = false,
): WarningReport {
  const { config, metering } = access;
  const reason = access.findMeterFault?.() ?? null;
  if (reason === null || config.review || !pausesWithoutReadings(config)) return { warnings, notices };

  const cause = access.readMeterCondition?.().pauseCause ?? 'silent';
  const isShort = cause === 'shortfall';
  const end = isShort ? 'the register counts again' : 'every step gets a reading';
  const outlook = `trading resumes by itself once ${end}; ${OVERRIDE}`;

  const own = warnings.filter((warning) => !isAboutOtherMeter(warning, metering?.meterId));
  const gapCodes = areReadingsStalled ? [...GAP_CODES, 'STORE_STALLED'] : GAP_CODES;
  const codes = isShort ? ['METER_REGISTER'] : gapCodes;
  const [meter] = codes.flatMap((code) => own.filter((warning) => warning.code === code));
  if (meter === undefined) {
    const message = `trading is paused: ${reason}`;
    const remedy = `${REMEDIES[cause]}; ${outlook}`;
    return { warnings, notices: [...notices, { code: 'TRADING_PAUSED', message, remedy }] };
  }

  const extended = {
    ...meter,
    message: `${meter.message}; trading is paused`,
    remedy: `${meter.remedy}; ${outlook}`,
  };
  return { warnings: warnings.map((warning) => (warning === meter ? extended : warning)), notices };
}
