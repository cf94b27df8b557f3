/** `community-keys.md`: every key of the community file. A block that occurs in several places is listed once. */
import { isDeepStrictEqual } from 'node:util';
import { communityJsonSchema } from '../../node/inputs/community/file/schema.ts';
import { cell, code, fenced, page, table } from './markdown.ts';
import { type Schema, typeName } from './schema.ts';

/** An object of the file, such as `members[].battery`. */
interface Block {
  path: string;
  keys: Record<string, Schema>;
  required: string[];
}

/** These come first, so that the blocks that they share with other sections are listed under them. */
const FIRST_SECTIONS = ['tariff', 'location', 'members'];
/** Fewer common keys are quicker to read again than to look up. */
const MIN_INHERITED_KEYS = 6;

const EXAMPLE = `{
  name: 'Mill Lane',
  timeZone: 'Europe/Rome',
  location: { latitude: 45.07, longitude: 7.68 },
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.08 },
  members: [
    { name: 'Farm', pv: { kwp: 12 }, battery: { kwh: 10, roundTripEfficiency: 0.85 } },
    { name: 'Corner house', home: { residents: 4 } },
  ],
}`;

const listAlternatives = (schema: Schema): Schema[] => schema.anyOf?.flatMap(listAlternatives) ?? [schema];

const joinPath = (parent: Block, name: string): string => (parent.path ? `${parent.path}.${name}` : name);

const linkTo = ({ path }: Block, text = code(path)): string =>
  `[${text}](#${path.toLowerCase().replace(/\W/g, '')})`;

/** The object that a key holds, directly or in a list; null for a plain value. */
function findBlock(schema: Schema, path: string): Block | null {
  for (const { items, properties, required = [] } of listAlternatives(schema)) {
    if (properties !== undefined) return { path, keys: properties, required };
    if (items !== undefined) return findBlock(items, `${path}[]`);
  }
  return null;
}

const listCommonKeys = (block: Block, other: Block): string[] =>
  Object.keys(block.keys).filter((name) => isDeepStrictEqual(block.keys[name], other.keys[name]));

/** The earlier block whose keys this one mostly repeats. */
function findBase(block: Block, earlier: readonly Block[]): Block | undefined {
  return earlier.find((other) => listCommonKeys(block, other).length >= MIN_INHERITED_KEYS);
}

/** Adds the blocks below `parent` to `blocks`, depth first, unless one with the same keys is there already. */
function collectBlocks(parent: Block, blocks: Block[], names = Object.keys(parent.keys)): void {
  for (const name of names) {
    const block = findBlock(parent.keys[name]!, joinPath(parent, name));
    if (block === null || blocks.some(({ keys }) => isDeepStrictEqual(keys, block.keys))) continue;

    blocks.push(block);
    collectBlocks(block, blocks);
  }
}

function describeType(schema: Schema): string {
  if (schema.format === 'date') return 'date';
  if (schema.type === 'array') return `list of ${describeType(schema.items!)}s`;

  const name = cell(typeName(schema));
  const { minimum, exclusiveMinimum, maximum = Number.MAX_SAFE_INTEGER } = schema;
  if (maximum === Number.MAX_SAFE_INTEGER)
    return minimum === undefined ? name : `${name}, at least ${minimum}`;
  return `${name}, ${minimum ?? `above ${exclusiveMinimum}`} to ${maximum}`;
}

/** Describes the values of a key. An object's type links to the table of its keys. */
function describeValues(schema: Schema, blocks: readonly Block[]): string {
  const texts = listAlternatives(schema).map((alternative) => {
    const block = findBlock(alternative, '');
    if (block === null) return describeType(alternative);

    const listed = blocks.find(({ keys }) => isDeepStrictEqual(keys, block.keys))!;
    const link = linkTo(listed, alternative.type === 'array' ? 'list of objects' : 'object');
    return block.required.length < listed.required.length ? `${link} with any of its keys` : link;
  });
  return texts.join(', or ');
}

/** Turns a description into a sentence, with its examples as code. */
function describeMeaning(schema: Schema): string {
  const text =
    schema.description ??
    listAlternatives(schema)
      .map(({ description }) => description)
      .join(' Or: ');
  const sentence = text
    .replace(/(?<!\.)$/, '.')
    .replace(/\[\{.*?\}\]|\{.*?\}|"[^"]*\*[^"]*"|\*/g, (example) => `\`${example}\``);
  const fallback = schema.default === undefined ? '' : ` Default ${code(JSON.stringify(schema.default))}.`;
  return cell(sentence) + fallback;
}

function renderBlock(block: Block, blocks: readonly Block[]): string[] {
  const base = findBase(block, blocks.slice(0, blocks.indexOf(block)));
  const inherited = base === undefined ? [] : listCommonKeys(block, base);
  const rows = Object.entries(block.keys)
    .filter(([name]) => !inherited.includes(name))
    .map(([name, schema]) => [
      code(name) + (block.required.includes(name) ? ' (required)' : ''),
      describeValues(schema, blocks),
      describeMeaning(schema),
    ]);

  const parts = [`${block.path.includes('.') ? '###' : '##'} ${block.path ? code(block.path) : 'Top level'}`];
  if (base !== undefined) {
    const omitted = Object.keys(base.keys).filter((name) => !(name in block.keys));
    const except = omitted.length > 0 ? ` except ${omitted.map(code).join(' and ')}` : '';
    const relaxed = base.required.filter(
      (name) => inherited.includes(name) && !block.required.includes(name),
    );
    const optional = relaxed.length > 0 ? ` Here ${relaxed.map(code).join(' and ')} is optional.` : '';
    parts.push(
      `It takes the keys of ${linkTo(base)}${except}${rows.length > 0 ? ', and these' : ''}.${optional}`,
    );
  }
  return rows.length > 0 ? [...parts, table(['Key', 'Type', 'Meaning'], rows)] : parts;
}

export function renderCommunityKeys(): string {
  const root = findBlock(communityJsonSchema() as Schema, '')!;
  const blocks = [root];
  collectBlocks(root, blocks, [...FIRST_SECTIONS, ...Object.keys(root.keys)]);

  return page('Keys of the community file', [
    'A [community file](../guides/community-file.md) is [JSON5](https://json5.org), and an unknown key is an error. [Community and tariff rules](community.md) has the limits and models behind the keys, and an editor can complete them from the [JSON Schema](community.schema.json).',
    fenced('json5', EXAMPLE),
    'Prices and amounts are in the community\'s `currency`. A default of "about" an amount in EUR is multiplied by the [currency\'s scale](community.md#currency-scales), which also limits prices per kWh. Dates are written as `"2027-03-15"`, and paths are relative to the file. In a heading, `[]` stands for each entry of a list.',
    ...blocks.flatMap((block) => renderBlock(block, blocks)),
  ]);
}
