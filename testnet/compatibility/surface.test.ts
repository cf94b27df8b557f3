/** Every public name of every release still exists. */
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { coversEntry, missingNames, newlyRequired } from './testing/compare.ts';
import { readRecorded, releasedVersions } from './testing/fixture.ts';
import { readSurface, type Surface } from './testing/surface.ts';

let current: Surface;

beforeAll(async () => {
  current = await readSurface(fileURLToPath(new URL('../..', import.meta.url)));
});

describe.each(releasedVersions())('the interface of release %s', (version) => {
  const released = readRecorded<Surface>(version, 'surface');

  it.each(Object.keys(released.names) as (keyof Surface['names'])[])('keeps its %s', (kind) => {
    expect(released.names[kind]).not.toEqual({});
    expect(missingNames(released.names[kind], current.names[kind], coversEntry)).toEqual([]);
  });

  it('requires no new flag, parameter or setting', () => {
    expect(newlyRequired(released.required, current.required)).toEqual([]);
  });
});
