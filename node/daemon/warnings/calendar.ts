/** Warnings about the chain's table of UTC offsets and holidays. */
import { calendarMs } from '../../chain/market/windows.ts';
import { asciiText, offsetMsOf } from '../../chain/protocol/locale.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { dateOfDay } from '../../inputs/tariffs/holidays.ts';
import { isTimeZone, offsetMsAt } from '../../platform/time/time-zone.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

const EXPIRY_NOTICE_DAYS = 180;
/** Number of coming days for which the chain's offset is compared with the system's. */
const COMPARED_DAYS = [0, 7, 14, 21, 28];
const EXTEND = 'the regulator runs: wattmesh regulator extend-calendar';

/** Needs a proven state. */
export function calendarWarnings(genesis: Genesis, state: StateStore): Warning[] {
  const calendar = state.policy().tariff.local?.calendar;
  if (calendar === undefined) return [];

  const nowMs = calendarMs(genesis, state.market().nextToClear);
  if (nowMs >= (calendar.untilDay - EXPIRY_NOTICE_DAYS) * DAY_MS) {
    const message = `the chain has no clock changes or holidays from ${dateOfDay(calendar.untilDay)} on, so tariff bands ignore them`;
    return [{ code: 'CALENDAR_EXPIRING', message, remedy: EXTEND }];
  }

  const timeZone = asciiText(calendar.timeZone);
  const differsAtMs = COMPARED_DAYS.map((days) => nowMs + days * DAY_MS).find(
    (utcMs) => !isTimeZone(timeZone) || offsetMsAt(utcMs, timeZone) !== offsetMsOf(calendar, utcMs),
  );
  if (differsAtMs === undefined) return [];

  return [
    {
      code: 'CALENDAR_MISMATCH',
      message: `the chain and this system disagree about the time in ${timeZone} on ${dateOfDay(Math.floor(differsAtMs / DAY_MS))}; tariff bands follow the chain`,
      remedy: `update Node.js; if the zone's rules have changed, ${EXTEND}`,
    },
  ];
}
