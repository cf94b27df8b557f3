import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * The path of a third-party file in the folder `WATTMESH_TEST_DATA`; without that variable '', which never exists.
 * A mistyped folder throws, so that it does not skip the tests unnoticed.
 */
export function dataFile(name: string): string {
  const folder = process.env.WATTMESH_TEST_DATA;
  if (!folder) return '';
  if (!existsSync(folder)) throw new Error(`WATTMESH_TEST_DATA names ${folder}, which does not exist`);
  return resolve(folder, name);
}
