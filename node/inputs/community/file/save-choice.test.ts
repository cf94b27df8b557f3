import { readFileSync } from 'node:fs';
import JSON5 from 'json5';
import { expect, it } from 'vitest';
import { tempFiles } from '../../tables/testing/temp-files.ts';
import { saveChoice } from './save-choice.ts';

const write = tempFiles();
const CHOICE = { layout: 'a "b" | c\\d }],' };

it.each([
  ['{"name": "A"}', []],
  ['// {fileChoices: []}\r\n{\r\n  name: "A", // note\r\n}', []],
  ['{name: "A", fileChoices: []}', []],
  ['{fileChoices: [{files: "}"} /* ] */], name: "A"}', [{ files: '}' }]],
  ['{fileChoices: [\n  {files: "a"}, // old\n], name: "A"}', [{ files: 'a' }]],
])('appends a choice to %j, and removes nothing', (text, earlier) => {
  const path = write(text);
  saveChoice(path, 'fileChoices', CHOICE);

  const saved = readFileSync(path, 'utf8');
  expect(JSON5.parse(saved)).toEqual({ name: 'A', fileChoices: [...earlier, CHOICE] });
  expect([...saved].reduce((at, char) => at + Number(char === text[at]), 0)).toBe(text.length);
});
