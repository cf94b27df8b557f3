/** What a statement's lines do not say by themselves, for the command line, printed statements and the dashboard. */
import type { Result } from './schema/methods.ts';

type Statement = Result<'prosumer_getStatement'>;
type Reading = Statement['readings'][number];

export const LATE_READING_RULE =
  "A late reading holds all the energy since the last one. Its import pays the highest price of that gap, and its export earns the lowest. Only official readings restore each step's own price, in the final settlement.";

export const TRADE_BLOCKS_RULE =
  "A trade between members is booked in its step's clearing block, and the meter reading in the later settlement block.";

/** Protocol 5 records only whether the reading refunded an estimate. */
export const isLateReading = ({ sharing, correctedWh }: Reading): boolean =>
  sharing === undefined ? correctedWh > 0 : sharing.metering === 'catch-up';

export const isMemberTrade = ({ kind }: Statement['lines'][number]): boolean =>
  /^(contract|auction)-/.test(kind);

/** Names the newest late reading, and says how it is priced; null without one. */
export function explainLateReadings(readings: readonly Reading[]): string | null {
  const late = readings.filter(isLateReading);
  const newest = late.at(-1);
  if (newest === undefined) return null;

  const which =
    late.length === 1
      ? `The reading of step ${newest.step} came after a gap.`
      : `${late.length} readings came after a gap, the last in step ${newest.step}.`;
  return `${which} ${LATE_READING_RULE}`;
}

/** The notes below a statement's lines. */
export function listStatementNotes({ lines, readings }: Pick<Statement, 'lines' | 'readings'>): string[] {
  const notes = [explainLateReadings(readings), lines.some(isMemberTrade) ? TRADE_BLOCKS_RULE : null];
  return notes.filter((note) => note !== null);
}
