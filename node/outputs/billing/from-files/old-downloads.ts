/** The folder keeps the downloads of closed months. Their notices were shown then, and would hide the new ones. */
import { NoticeLog } from '../../../inputs/meter-exports/notice-log.ts';
import { overlaps, type Period } from '../../../inputs/meter-exports/series.ts';
import { localDayStartUtcMs } from '../../../platform/time/local-time.ts';
import { addMonths } from '../../../platform/util/time.ts';
import { type Books, listClosedMonths } from '../books/journal.ts';

/** A log for which a file is old if it ends within the closed months, and has nothing in the `billed` time. */
export function createNoticeLog(books: Books, billed: Period, timeZone: string): NoticeLog {
  const months = listClosedMonths(books);
  if (months.length === 0) return new NoticeLog();

  // Months close without gaps. A file may begin before the first, because that time is never billed.
  const startMs = localDayStartUtcMs(`${months[0]}-01`, timeZone);
  const endMs = localDayStartUtcMs(`${addMonths(months.at(-1)!, 1)}-01`, timeZone);
  return new NoticeLog((file) => startMs < file.endMs && file.endMs <= endMs && !overlaps(file, billed));
}
