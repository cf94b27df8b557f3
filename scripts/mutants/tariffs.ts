/** Bugs in local calendars and indexed tariffs. */
import type { Mutant } from './interface.ts';

const file = 'node/chain/market/tariff.ts';

const ENTRIES: readonly Omit<Mutant, 'class' | 'protocol'>[] = [
  {
    name: 'holiday-ignored',
    file,
    find: 'isHoliday ? SUNDAY : weekday',
    replace: 'weekday',
    why: 'a holiday is priced as a working day',
  },
  {
    name: 'clock-change-late',
    file: 'node/chain/protocol/locale.ts',
    find: '.fromMs <= utcMs',
    replace: '.fromMs < utcMs',
    why: 'the step that starts at a clock change keeps the old offset',
  },
  {
    name: 'feed-in-above-purchase',
    file,
    find: 'Math.min(buy, feedIn)',
    replace: 'feedIn',
    why: 'an indexed tariff pays for round trips',
  },
];

export const TARIFFS = ENTRIES.map((entry): Mutant => ({ ...entry, class: 'market', protocol: '6' }));
