/** Lists the public names of a checkout from its sources: commands, RPC methods, settings, exports and so on. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as z from 'zod';
import { coversEntry, missingNames, type Names, newlyRequired } from './compare.ts';

export interface Surface {
  names: Record<
    | 'commands'
    | 'methods'
    | 'events'
    | 'settings'
    | 'metrics'
    | 'topics'
    | 'errors'
    | 'exports'
    | 'interfaces',
    Names
  >;
  /** Mandatory inputs, by command, method or settings object. */
  required: Names;
}

type Schema = z.core.JSONSchema.JSONSchema;

interface Modules {
  'node/cli/parser.ts': typeof import('../../../node/cli/parser.ts');
  'node/cli/exit-codes.ts': typeof import('../../../node/cli/exit-codes.ts');
  'node/inputs/community/file/schema.ts': typeof import('../../../node/inputs/community/file/schema.ts');
  'node/inputs/config/node-config.ts': typeof import('../../../node/inputs/config/node-config.ts');
  'node/home/metering/home-link.ts': typeof import('../../../node/home/metering/home-link.ts');
  'node/home/metering/reading.ts': typeof import('../../../node/home/metering/reading.ts');
  'node/platform/metrics/registry.ts': typeof import('../../../node/platform/metrics/registry.ts');
  'node/daemon/rpc/errors.ts': typeof import('../../../node/daemon/rpc/errors.ts');
  'node/daemon/rpc/schema/methods.ts': typeof import('../../../node/daemon/rpc/schema/methods.ts');
  'node/daemon/rpc/schema/rpc.ts': typeof import('../../../node/daemon/rpc/schema/rpc.ts');
  'node/platform/util/errors.ts': typeof import('../../../node/platform/util/errors.ts');
}

function load<P extends keyof Modules>(checkout: string, path: P): Promise<Modules[P]> {
  return import(pathToFileURL(join(checkout, path)).href);
}

function namesOf<T>(table: Record<string, T>, list: (item: T, key: string) => string[]): Names {
  return Object.fromEntries(Object.entries(table).map(([key, item]) => [key, [...new Set(list(item, key))]]));
}

/** One entry per field and type, and per enumerated value. Adds each object's mandatory fields to `required`. */
function schemaEntries(schema: Schema, path: string, required: Names): string[] {
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) {
    return variants.flatMap((variant) => {
      // Variants of a tagged union have their own mandatory fields.
      const fields = Object.values(variant.properties ?? {}) as Schema[];
      const tag = fields.find((field) => field.const !== undefined)?.const;
      return schemaEntries(variant, tag === undefined ? path : `${path}(${tag})`, required);
    });
  }
  const values = schema.const === undefined ? schema.enum : [schema.const];
  if (values !== undefined) return values.map((value) => `${path}=${value}`);
  if (schema.items !== undefined) return schemaEntries(schema.items as Schema, `${path}[]`, required);
  if (schema.properties === undefined) return [schema.type ?? 'json'].flat().map((type) => `${path}:${type}`);
  required[path] = schema.required ?? [];
  return Object.entries(schema.properties).flatMap(([name, field]) =>
    schemaEntries(field as Schema, `${path}.${name}`, required),
  );
}

function inputEntries(type: z.ZodType, owner: string, required: Names): string[] {
  const entries = schemaEntries(z.toJSONSchema(type, { io: 'input' }), owner, required);
  return entries.map((entry) => entry.slice(owner.length));
}

function outputEntries(type: z.ZodType): string[] {
  return schemaEntries(z.toJSONSchema(type), 'result', {});
}

/** Flags and positional arguments with their types and choices, from the help of a command and its subcommands. */
async function commandNames(checkout: string, words: string[], required: Names): Promise<Names> {
  const { createParser } = await load(checkout, 'node/cli/parser.ts');
  const help = await (await createParser(words)).locale('en').wrap(null).getHelp();
  const command = ['wattmesh', ...words].join(' ');
  const names: Names = { [command]: [] };
  required[command] = [];
  let position = 0;
  const inputs = /^ +(?:(-\w), )?([\w-]+) .*?\[(?:boolean|string|number|array|count|choices)\b.*$/gm;
  for (const [line, alias, word] of help.matchAll(inputs)) {
    const name = word!.startsWith('--') ? word! : `argument${++position}`;
    const choices = /\[choices: ([^\]]*)\]/.exec(line)?.[1]?.replaceAll('"', '').split(', ');
    const type = /\[(boolean|string|number|array|count)\]/.exec(line)?.[1];
    names[command]!.push(...(choices?.map((choice) => `${name}=${choice}`) ?? [`${name}:${type}`]));
    if (alias !== undefined) names[command]!.push(alias);
    if (line.includes('[required]')) required[command].push(name);
  }
  const listed = /\nCommands:\n((?: {2}.*\n)+)/.exec(`${help}\n`)?.[1] ?? '';
  for (const [, word] of listed.matchAll(new RegExp(`^ {2}${command} ([a-z][\\w-]*)`, 'gm'))) {
    Object.assign(names, await commandNames(checkout, [...words, word!], required));
  }
  return names;
}

/** Each documented code with its JSON-RPC number, and its exit codes when raised locally and when a node returns it. */
async function errorNames(checkout: string): Promise<Names> {
  const { exitCodeOf } = await load(checkout, 'node/cli/exit-codes.ts');
  const { rpcCodeOf } = await load(checkout, 'node/daemon/rpc/errors.ts');
  const { WattmeshError } = await load(checkout, 'node/platform/util/errors.ts');
  const page = readFileSync(join(checkout, 'docs/reference/errors.md'), 'utf8');
  const names: Names = {};
  for (const match of page.matchAll(/^\| `([A-Z][A-Z0-9_]*)` \|/gm)) {
    const code = match[1] as ConstructorParameters<typeof WattmeshError>[0]['code'];
    const rpcCode = rpcCodeOf(code);
    const exit = (details: Record<string, unknown>) =>
      exitCodeOf(new WattmeshError({ code, message: '', remedy: '', details }));
    names[code] = [`rpc=${rpcCode}`, `exit=${exit({})}`, `exitOverRpc=${exit({ rpcCode })}`];
  }
  return names;
}

/** Entry points of the package, and the values and types that the library and the test kit export. */
function exportNames(checkout: string): Names {
  const { bin, exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  const listExports = (path: string): string[] =>
    [
      ...readFileSync(join(checkout, path), 'utf8').matchAll(
        /^export (?:(?:type )?\{([^}]*)\}|(?:async )?function (\w+))/gm,
      ),
    ].flatMap(([, list, name]) => name ?? list!.match(/\w+(?=\s*(?:,|$))/g) ?? []);

  return {
    bin: Object.keys(bin),
    paths: Object.keys(exports),
    library: listExports('node/library/index.ts'),
    testnet: listExports('testnet/kit/index.ts'),
  };
}

/** The types of the client, the test kit and plug-ins, by source file. */
const INTERFACES: Names = {
  'node/library/client.ts': ['ClientOptions', 'Subscription', 'Client'],
  'testnet/kit/interface.ts': [
    'TestnetOptions',
    'TestnetNode',
    'TestnetCheck',
    'ScenarioNet',
    'Testnet',
    'Scenario',
  ],
  'node/home/agent/negotiation/interface.ts': [
    'NegotiationStrategy',
    'NegotiationView',
    'Partner',
    'ReceivedOffer',
    'RankedPartner',
    'OfferChoice',
  ],
  'node/chain/market/clearing/interface.ts': ['Book'],
  'node/daemon/roles/policy/interface.ts': [
    'RegulatorPolicy',
    'PolicyStep',
    'PolicyMember',
    'PolicyDecision',
  ],
};

function interfaceFields(checkout: string): Names {
  const fields: Names = {};
  for (const [path, names] of Object.entries(INTERFACES)) {
    const source = readFileSync(join(checkout, path), 'utf8');
    for (const [, name, body] of source.matchAll(/^export interface (\w+).*\{\n([\s\S]*?)^\}/gm)) {
      if (!names.includes(name!)) continue;
      fields[name!] = [...body!.matchAll(/^ {2}(?:readonly )?(\w+)\??[:(<]/gm)].map(([, field]) => field!);
    }
  }
  return fields;
}

export async function readSurface(checkout: string): Promise<Surface> {
  const { METHODS } = await load(checkout, 'node/daemon/rpc/schema/methods.ts');
  const { TOPIC_DATA } = await load(checkout, 'node/daemon/rpc/schema/rpc.ts');
  const { NodeConfig } = await load(checkout, 'node/inputs/config/node-config.ts');
  const { CommunityFile } = await load(checkout, 'node/inputs/community/file/schema.ts');
  const { METRICS } = await load(checkout, 'node/platform/metrics/registry.ts');
  const { readingTopic, storedTopic } = await load(checkout, 'node/home/metering/reading.ts');
  const { homeTopic, batteryTopic } = await load(checkout, 'node/home/metering/home-link.ts');
  const topics = { reading: readingTopic, stored: storedTopic, home: homeTopic, battery: batteryTopic };
  const required: Names = {};
  const names = {
    commands: await commandNames(checkout, [], required),
    methods: namesOf(METHODS, ({ access, params, result }, name) => [
      `access=${access}`,
      ...Object.keys(params().shape).map((key, i) => `params[${i}]=${key}`),
      ...inputEntries(params(), name, required).map((entry) => `params${entry}`),
      ...outputEntries(result()),
    ]),
    events: namesOf(TOPIC_DATA, (data) => outputEntries(data())),
    settings: {
      'node.json': inputEntries(NodeConfig, 'node.json', required),
      'community.json': inputEntries(CommunityFile, 'community.json', required),
    },
    metrics: namesOf(METRICS, (metric) => [
      metric.kind,
      ...('label' in metric ? [`label=${metric.label}`] : []),
    ]),
    topics: namesOf(topics, (topic) => [topic('ID')]),
    errors: await errorNames(checkout),
    exports: exportNames(checkout),
    interfaces: interfaceFields(checkout),
  };
  return { names, required };
}

/** The names of `released` that `current` lacks, and the inputs that it newly requires. */
export function listBreaks(released: Surface, current: Surface): string[] {
  const kinds = Object.keys(released.names) as (keyof Surface['names'])[];
  const missing = kinds.flatMap((kind) =>
    missingNames(released.names[kind], current.names[kind], coversEntry).map(
      (name) => `${kind} lack ${name}`,
    ),
  );

  return [
    ...missing,
    ...newlyRequired(released.required, current.required).map((name) => `now required by ${name}`),
  ];
}
