import { expect, it } from 'vitest';
import { shellWord } from './shell-word.ts';

it.each([
  ['/data/node-1', '/data/node-1'],
  ["/home/l'aquila 2", "'/home/l'\\''aquila 2'"],
  ["C:\\Utenti\\Università dell'Aquila", `"C:\\Utenti\\Università dell'Aquila"`],
  ['C:\\$HOME', "'C:\\$HOME'"],
  ['C:\\data\\', "'C:\\data\\'"],
])('quotes %s as %s', (text, word) => expect(shellWord(text)).toBe(word));
