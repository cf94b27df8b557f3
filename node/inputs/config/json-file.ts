/** Reads the JSON files of a data folder. */
import { existsSync } from 'node:fs';
import type { z } from 'zod';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { JsonTextError, readJsonText } from './json-text.ts';

/** Reads and checks a JSON5 file. Throws CONFIG_MISSING or CONFIG_INVALID with the path and the line or field. */
export function readJsonFile<T>(path: string, schema: z.ZodType<T>, maxBytes = MAX_BYTES.settings): T {
  if (!existsSync(path)) {
    throw new WattmeshError({
      code: 'CONFIG_MISSING',
      message: `file not found: ${path}`,
      remedy: 'create a data folder with `wattmesh init`, or select another with --data-dir',
    });
  }
  let parsed: unknown;
  try {
    // JSON.parse would quote the text around a syntax error, which may contain a secret key.
    parsed = readJsonText(readTextFile(path, maxBytes)).value;
  } catch (cause) {
    rethrowTooLarge(cause, 'CONFIG_INVALID');
    if (!(cause instanceof JsonTextError)) throw cause;
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `${path}: line ${cause.line}: not JSON: ${cause.message}`,
      remedy: 'fix the file, or restore it from a backup',
      cause,
    });
  }
  const result = schema.safeParse(parsed);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: `${path}: ${issue!.path.join('.')}: ${issue!.message}`,
    remedy: 'fix this field',
  });
}
