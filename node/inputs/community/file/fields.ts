/** Field types that several sections of a community file use. */
import * as z from 'zod';

export const label = z
  .string()
  .min(1)
  .max(200)
  .refine((text) => text.trim() !== '' && !/\p{Cc}/u.test(text), {
    message: 'is blank or contains a control character',
    params: { remedy: 'write the name as one line of text' },
  });

/** Names are compared in this form. */
export const nameKey = (name: string): string => name.normalize().trim();

export const localDate = z.iso
  .date()
  .refine((day) => day >= '1971' && day < '2200', 'is outside 1971 to 2199');

/** Currency units. */
export const amount = z.number().min(0).max(1e9);
export const signedAmount = z.number().min(-1e9).max(1e9);
/** Currency units per kWh. */
export const perKwh = z.number().min(0).max(1000);

export const Location = z.strictObject({
  latitude: z.number().min(-90).max(90).describe('Degrees; north is positive.'),
  longitude: z.number().min(-180).max(180).describe('Degrees; east is positive.'),
});

/** Returns a function that records a failed check across fields, with its remedy. */
export const issueReporter =
  (context: z.RefinementCtx) => (path: (string | number)[], message: string, remedy: string) =>
    context.addIssue({ code: 'custom', path, message, params: { remedy } });
