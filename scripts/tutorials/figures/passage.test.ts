import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ALL_FIGURES } from './catalogue.ts';
import { fillPassage, findPassage } from './passage.ts';

it.each([
  ['57.1', 57.94, '57.9'],
  ['1,074', 1234.5, '1,235'],
  ['1 000', 2000, '2 000'],
  ['+1.2', 3, '+3.0'],
  ['+1.2', -3, '-3.0'],
  ['-0.4', -0.01, '0.0'],
])('replaces %s with %d as %s', (shown, value, expected) => {
  const page = (figure: string) => `In 24 steps (EUR) | ${figure}. Seed 7.`;
  expect(fillPassage(page(shown), '(EUR) | #.', [value])).toBe(page(expected));
});

it.each([
  ['gains 1', [1], '0 times'],
  ['saves 1, saves 2', [1], '2 times'],
  ['saves 1', [], 'needs 1'],
  ['saves 1', [Number.NaN], 'needs 1'],
])('refuses "%s" with %o, which would go unchecked', (page, values, problem) => {
  expect(() => fillPassage(page, 'saves #', values)).toThrow(problem);
});

it.each(Object.entries(ALL_FIGURES))('the manual has the command and the passages of %s', (_, set) => {
  const markdown = readFileSync(new URL(`../../../docs/${set.page}`, import.meta.url), 'utf8');
  expect(markdown.split(/[`\n]/)).toContain(set.command);
  for (const passage of Object.keys(set.passages)) expect(() => findPassage(markdown, passage)).not.toThrow();

  const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8');
  for (const passage of Object.keys(set.readme ?? {}))
    expect(() => findPassage(readme, passage)).not.toThrow();
});
