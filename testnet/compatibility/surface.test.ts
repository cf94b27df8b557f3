/** Every public name of the last release still exists, except for the intended removals. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { SURFACE } from './testing/fixture.ts';
import { listBreaks, readSurface } from './testing/surface.ts';

const released = JSON.parse(readFileSync(SURFACE, 'utf8'));

/** Each has a line in the changelog's upgrade steps. */
const REMOVED = [];

it('keeps every released name, and requires no new flag, parameter or setting', async () => {
  const current = await readSurface(fileURLToPath(new URL('../..', import.meta.url)));

  expect(Object.values(released.names)).not.toContainEqual({});
  expect(listBreaks(released, current)).toEqual(REMOVED);
});

it('notices a lost name and a newly required input', () => {
  const before = { names: { commands: { status: ['json', 'rpc'] } }, required: { status: [] } };
  const now = { names: { commands: { status: ['rpc'] } }, required: { status: ['rpc'] } };

  expect(listBreaks(before, now)).toEqual(['commands lack status: json', 'now required by status: rpc']);
});
