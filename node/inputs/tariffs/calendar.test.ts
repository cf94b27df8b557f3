import { expect, it } from 'vitest';
import { buildCalendar } from './calendar.ts';

it('names the text that is no holiday rule', () => {
  expect(() => buildCalendar('Europe/Rome', Date.UTC(2027, 0, 1), ['12-25', 'someday'])).toThrow(
    'assertion failed: someday is not a holiday rule',
  );
});
