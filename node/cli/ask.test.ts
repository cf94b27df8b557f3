import { Readable } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { askSeveral, askYesNo } from './ask.ts';

afterEach(() => vi.restoreAllMocks());

function enter(text) {
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([text]));
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
}

it.each([
  ['y', true],
  [' YES ', true],
  ['', false],
  ['n', false],
  ['yesterday', false],
  ['no way', false],
])('takes "%s" for consent: %s', async (answer, isYes) => {
  enter(`${answer}\n`);

  expect(await askYesNo('Go on?')).toBe(isYes);
});

it('keeps answers that are typed ahead, and aborts when the input ends', async () => {
  enter(' one \ntwo\n');

  await askSeveral(async (ask) => {
    expect([await ask('First'), await ask('Second')]).toEqual(['one', 'two']);
    await expect(ask('Third')).rejects.toMatchObject({ name: 'AbortError' });
  });
});
