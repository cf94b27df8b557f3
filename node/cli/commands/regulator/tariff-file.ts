/** Reads the file of `regulator set-tariff`. */
import * as z from 'zod';
import { readCheckedFile } from '../../../inputs/community/file/read.ts';
import { currencySchema, tariffSchema, timeZoneSchema } from '../../../inputs/tariffs/schema.ts';

const Terms = z.strictObject({
  tariff: tariffSchema,
  timeZone: timeZoneSchema.optional(),
  currency: currencySchema.optional(),
});

/** Takes a community file, only these three keys of it, or a bare tariff. Throws CONFIG_INVALID. */
export function readTariffFile(path: string) {
  return readCheckedFile<z.infer<typeof Terms>>(path, (value) => {
    if ('members' in Object(value)) return z.object(Terms.shape);
    return 'tariff' in Object(value) ? Terms : tariffSchema.transform((tariff) => ({ tariff }));
  }).file;
}
