import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { findPage } from './paging.ts';
import { Table } from './parts.tsx';

function renderTable(length) {
  const rows = Array.from({ length }, (_, i) => `row ${i + 1}`);
  const columns = [{ title: 'Name', cell: (row) => row }];
  return renderToStaticMarkup(createElement(Table, { caption: 'Rows', columns, rows, keyOf: (row) => row }));
}

it.each([
  [60, 1, { page: 1, first: 25, end: 50 }],
  [60, 2, { page: 2, first: 50, end: 60 }],
  [50, 2, { page: 1, first: 25, end: 50 }],
  [25, 2, null],
  [60, 'all', null],
])('of %i rows, shows for the choice %s: %o', (rows, chosen, page) => {
  expect(findPage(rows, chosen)).toEqual(page);
});

it('opens a long table on its first page, and gives a short one no pager', () => {
  const long = renderTable(26);

  expect(long.match(/row \d+/g)).toHaveLength(25);
  expect(long).toMatch(/Rows 1 to 25 of 26.*Show all 26/);
  expect(long.match(/aria-label="[^"]*"(?=[^>]*aria-disabled="true")/g)).toEqual([
    'aria-label="Previous rows"',
  ]);
  // A disabled button would lose the focus.
  expect(long).not.toContain(' disabled');
  expect(renderTable(25)).not.toContain('<button');
});
