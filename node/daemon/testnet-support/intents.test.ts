import { expect, it } from 'vitest';
import { readIntents, recordIntents } from './intents.ts';

const OLD = { event: 'started', atMs: 100 };
const NEW = { event: 'started', atMs: 200, recordsIntents: true };
const read = (entries) => readIntents(entries, () => true);

it('records each step that the home saw open once, also across a reorganisation', () => {
  const entries = [NEW];
  const recorder = recordIntents({ startedMs: 0, note: (entry) => entries.push(entry) });

  recorder.onNegotiating({ first: 0, end: 1 }, []);
  recorder.onIntentHeard(0, 7);
  recorder.onIntentHeard(2, 8);
  for (const first of [1, 0, 1, 3]) recorder.onNegotiating({ first, end: first + 1 }, [0]);

  expect(entries.map(({ event }) => event)).toEqual(['started', 'listened', 'learnt', 'listened']);
  expect(read(entries).steps).toMatchObject([
    { step: 0, heard: [7], hasLearnt: true },
    { step: 1, heard: [], hasLearnt: false },
  ]);
});

it('tells a journal without that record from a home that does not negotiate', () => {
  expect(read([OLD])).toBeUndefined();
  expect(read([NEW])).toEqual({ steps: [] });
  expect(read([OLD, NEW, { ...NEW, atMs: 300 }])).toEqual({ steps: [] });
});
