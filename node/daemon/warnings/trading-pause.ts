/** Tells the owner that the agent has paused, in the meter's warning or else in a notice. */
import type { Warning, WarningReport } from '../rpc/schema/warnings.ts';

const METER_CODES: readonly Warning['code'][] = [
  'READING_SUBSTITUTED',
  'READING_REFUSED',
  'METER_DISCONNECTED',
];

const REMEDY =
  'trading resumes by itself once every step gets a reading; a member who is settled on official readings can trade on with household.tradeWithoutReadings';

/** `reason` is null while the agent trades. */
export function announcePause({ warnings, notices }: WarningReport, reason: string | null): WarningReport {
  if (reason === null) return { warnings, notices };

  const [meter] = METER_CODES.flatMap((code) => warnings.filter((warning) => warning.code === code));
  if (meter === undefined) {
    const message = `trading is paused: ${reason}`;
    const remedy = `let the meter publish at least twice per step; ${REMEDY}`;
    return { warnings, notices: [...notices, { code: 'TRADING_PAUSED', message, remedy }] };
  }

  const extended = {
    code: meter.code,
    message: `${meter.message}; trading is paused`,
    remedy: `${meter.remedy}; ${REMEDY}`,
  };
  return { warnings: warnings.map((warning) => (warning === meter ? extended : warning)), notices };
}
