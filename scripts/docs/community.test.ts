import JSON5 from 'json5';
import { expect, it } from 'vitest';
import { CommunityFile, communityJsonSchema } from '../../node/inputs/community/file/schema.ts';
import { renderCommunityKeys } from './community.ts';

const page = renderCommunityKeys();
const sections = new Map(
  page.split(/^#+ /m).map((text) => [text.split('\n')[0].toLowerCase().replace(/\W/g, ''), text]),
);

/** Finds a key's row as a reader would: in its section, or in the one whose keys that section takes. */
function findRow(anchor, key) {
  const text = sections.get(anchor);
  const row = text.split('\n').find((line) => line.startsWith(`| \`${key}\``));
  const base = /^It takes the keys of .*?\(#(\w+)\)/m.exec(text)?.[1];
  return row ?? (base && findRow(base, key));
}

const listKeys = (schema) =>
  [schema, ...(schema.anyOf ?? [])].flatMap(({ items, properties = {} }) =>
    items ? listKeys(items) : Object.entries(properties),
  );

function listUndocumented(schema, anchor, path) {
  return listKeys(schema).flatMap(([key, inner]) => {
    const [, type, meaning = ''] = findRow(anchor, key)?.split(' | ') ?? [];
    if (!/\w/.test(meaning)) return `${path}${key}`;
    return listUndocumented(inner, /\(#(\w+)\)/.exec(type)?.[1], `${path}${key}.`);
  });
}

it('leads from the top level to a description of every key', () => {
  expect(listUndocumented(communityJsonSchema(), 'toplevel', '')).toEqual([]);
});

it('lists a repeated block once', () => {
  for (const key of ['feedInPerKwh', 'roundTripEfficiency', 'receivedColumn', 'openingBalance']) {
    expect(page.split(`\n| \`${key}\``), key).toHaveLength(2);
  }
});

it('shows a valid file', () => {
  const example = JSON5.parse(/```json5\n([^`]+)/.exec(page)[1]);

  expect(CommunityFile.safeParse(example).error).toBeUndefined();
});
