/** The parts of the testnet's Helm chart that follow from the table of a run's options, and from the presets. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { PRESETS } from '../../node/chain/protocol/presets/presets.ts';
import { BUILT_IN_POLICIES } from '../../node/inputs/community/policy-choice.ts';
import {
  listOptions,
  type NamedOption,
  type OptionName,
  spellFlag,
} from '../../node/inputs/community/run-option-lists.ts';
import { buildOptionSchema } from '../../node/inputs/community/run-option-schema.ts';
import { yamlText } from './yaml.ts';

/** The chart takes the miners from `miners.count`, and a price file's options from `community.priceOptions`. */
const OPTIONS = listOptions('testnet folder').filter(
  ({ name, needs }) => name !== 'miners' && needs !== 'prices',
);

/** The values that hold a file's content, where they do not have the option's name. */
const FILE_KEYS: Partial<Record<OptionName, string>> = { community: 'file', policy: 'policyFile' };

/** Helm can refuse these at the install, whereas a command checks them only when it uses them. */
const NARROWER: Partial<Record<OptionName, object>> = {
  preset: { enum: ['', ...PRESETS.map(({ name }) => name)] },
  policy: { enum: ['', ...BUILT_IN_POLICIES] },
  date: { type: 'string', pattern: '^([0-9]{4}-[0-9]{2}-[0-9]{2})?$' },
  prosumers: { type: ['integer', 'null'], minimum: 0, maximum: 2720 },
};

const FILES = OPTIONS.flatMap(({ name, file }) =>
  file === undefined ? [] : { key: FILE_KEYS[name] ?? name, flag: spellFlag(name), file },
);
/** `policy` is either a name or a file. */
const VALUES = OPTIONS.filter(({ name, file }) => file === undefined || name === 'policy');

/** Null or an empty string leaves an option out. */
function describeValue(option: NamedOption): object {
  const { $schema: _, ...schema } = z.toJSONSchema(buildOptionSchema({ min: 0, ...option }));
  if (schema.type === undefined) return schema;
  return schema.enum ? { enum: ['', ...schema.enum] } : { ...schema, type: [schema.type, 'null'] };
}

/** Replaces the properties of `community` that stand before `genesisProtocol`. The others are the chart's own. */
function updateSchema(text: string): string {
  const properties = [
    ...VALUES.map((option) => [option.name, NARROWER[option.name] ?? describeValue(option)]),
    ...FILES.map(({ key }) => [key, { type: 'string' }]),
  ];
  const lines = properties.map(([key, schema]) => `        "${key}": ${JSON.stringify(schema)},\n`).join('');

  const generated = /(?<="required": \["seed"\],\n +"properties": \{\n).*(?= {8}"genesisProtocol")/s;
  if (!generated.test(text)) throw new Error('values.schema.json has no place for the options');
  return text.replace(generated, () => lines);
}

function writeTemplate(): string {
  // The templates compute the seed's spelling and the nodes in a pod themselves.
  const values = VALUES.filter(({ name }) => name !== 'seed' && name !== 'nodesPerProcess').map(
    ({ name, type, stored }) => [spellFlag(name), { key: name, type, isStored: stored !== 'none' }],
  );
  const presets = PRESETS.map(({ name, community, nodesPerProcess }) => [
    name,
    { homes: community.prosumers, isLight: nodesPerProcess !== undefined },
  ]);
  const table = { values: Object.fromEntries(values), files: FILES, presets: Object.fromEntries(presets) };

  const notice = '{{/* Made by `node scripts/compose.mjs` from the table of options. Do not edit. */}}';
  return `${notice}\n{{- define "wattmesh.options" -}}\n${yamlText(table)}{{- end }}\n`;
}

/** Content of each generated file, by its path in the checkout at `root`. */
export function helmFiles(root: string): Map<string, string> {
  const chart = join(root, 'testnet/deploy/helm/wattmesh');
  const schema = join(chart, 'values.schema.json');

  return new Map([
    [schema, updateSchema(readFileSync(schema, 'utf8'))],
    [join(chart, 'templates/_options.tpl'), writeTemplate()],
  ]);
}
