import JSON5 from 'json5';
import { expect, it } from 'vitest';
import { readItems, readOutline } from './json-lists.ts';
import { JsonTextError } from './json-text.ts';

const TEXT = `{ "a": "[", // it's ]
list: [
{ "b": [[1, 2], []], "c": "\\"]:," },
/* , */ { d: ']', e: { f: 0x10, }, } // ,
, null,
], z: 1 }`;

function read(text: string): unknown {
  const { value, lists } = readOutline(text);
  const items = lists.map((list) => [...readItems(list)].map((item) => item.value));
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, Array.isArray(inner) ? items.shift() : inner]),
  );
}

it('gives the lines of keys and items', () => {
  const { lines, lists } = readOutline(TEXT);

  expect(Object.fromEntries(lines)).toEqual({ a: 1, list: 2, z: 6 });
  expect([...readItems(lists[0])].map(({ line }) => line)).toEqual([3, 4, 5]);
});

it('agrees with JSON5 when the text is cut, or a character is lost or added', () => {
  const attempt = (parse, text, refusal) => {
    try {
      return parse(text);
    } catch (error) {
      if (error instanceof refusal) return 'refused';
      throw error;
    }
  };

  for (let at = 0; at < TEXT.length; at++) {
    const [head, tail] = [TEXT.slice(0, at), TEXT.slice(at)];
    const added = [...'"\'[]{},:/\\\n'].map((mark) => head + mark + tail);

    for (const text of [head, head + tail.slice(1), ...added])
      expect(attempt(read, text, JsonTextError), text).toEqual(attempt(JSON5.parse, text, SyntaxError));
  }
});

it.each([
  ['{ "a": [1 }', "invalid character '}'"],
  ['{ "a: 1, "b": 2 }', "invalid character 'b'"],
  ['{ "a": 1 }}', "invalid character '}'"],
  ['', "invalid character ','"],
  ['{ "a": 1, "a": 2 }', 'a is given twice, first in line 3'],
])('names the line of the item %j', (item, message) => {
  expect(() => read(`{ "list": [\n1,\n${item},\n2\n]\n}`)).toThrow(
    expect.objectContaining({ line: 3, message }),
  );
});
