/** The OpenRPC 1.2.6 document, generated from the method table (its test tools reject later versions). */
import { setImmediate } from 'node:timers/promises';
import * as z from 'zod';
import { TRANSACTION_KINDS } from '../../chain/protocol/types.ts';
import { RPC_CODES } from './errors.ts';
import {
  addTitles,
  allowFurtherFields,
  expandTypeLists,
  type JsonSchema,
  toPascalCase,
} from './open-rpc-schemas.ts';
import { type AnyMethod, findMethod, METHOD_NAMES, RPC_VERSION } from './schema/methods.ts';
import { buildPayloadSchema } from './schema/payloads.ts';
import { describeEvent, TOPIC_SUMMARIES, TOPICS } from './schema/rpc.ts';

export interface ContentDescriptor {
  name: string;
  required?: boolean;
  description?: string;
  schema: JsonSchema;
}

interface OpenRpcError {
  code: number;
  message: string;
}

export interface OpenRpcMethod {
  name: string;
  summary: string;
  tags: { name: string }[];
  paramStructure: 'either';
  params: ContentDescriptor[];
  result: ContentDescriptor;
  errors: OpenRpcError[];
  examples: {
    name: string;
    params: { name: string; value: unknown }[];
    result: { name: string; value: unknown };
  }[];
  'x-access': string;
  'x-web-socket-only': boolean;
  'x-light': boolean;
  /** The default limit without the token; null if there is none. */
  'x-calls-per-minute': number | null;
  /** Only in `sub_subscribe`: the parameters of `sub_event` for each topic. */
  'x-events'?: ContentDescriptor[];
  /** Only in `tx_get`: the payload of each kind of transaction. */
  'x-payloads'?: ContentDescriptor[];
}

export interface OpenRpcDocument {
  openrpc: '1.2.6';
  info: { title: string; version: string; description: string };
  methods: OpenRpcMethod[];
  components: { schemas: Record<string, JsonSchema> };
}

const schemas: Record<string, JsonSchema> = {};
const methods: OpenRpcMethod[] = [];

/** Describes the first method that has no description yet. Returns false if there is none. */
function describeNext(): boolean {
  const name = METHOD_NAMES[methods.length];
  if (name !== undefined) methods.push(describe(name, findMethod(name)!, schemas));
  return name !== undefined;
}

/** For a running node, which would otherwise stand still during the first call. */
export async function buildOpenRpcInTurns(): Promise<OpenRpcDocument> {
  while (describeNext()) await setImmediate();
  return openRpcDocument();
}

/** Includes `rpc.discover`, which the document leaves out. Each method is described once. */
export function describeAllMethods(): OpenRpcMethod[] {
  while (describeNext());
  return methods;
}

export function openRpcDocument(): OpenRpcDocument {
  return {
    openrpc: '1.2.6',
    info: {
      title: 'Wattmesh node',
      version: RPC_VERSION,
      description:
        'Field names include their units. Ids are lower-case hex; money in nanoEUR is a decimal string. ' +
        'Later releases add fields to results and events, and values to enumerations, so a client must accept both.',
    },
    // OpenRPC's generator cannot handle a dot in a name.
    methods: describeAllMethods().filter(({ name }) => name !== 'rpc.discover'),
    components: { schemas },
  };
}

function describe(name: string, method: AnyMethod, schemas: Record<string, JsonSchema>): OpenRpcMethod {
  const object = jsonSchema(method.params(), { io: 'input', prefix: name, schemas });
  const properties = object.properties ?? {};
  const required = (object.required ?? []) as string[];
  const example = method.example();

  for (const [key, schema] of Object.entries(properties))
    addTitles(schema, toPascalCase(`${name} param ${key}`));

  return {
    name,
    summary: method.summary,
    tags: [{ name: name.split(/[._]/)[0]! }],
    paramStructure: 'either',
    params: Object.entries(properties).map(([key, schema]) => ({
      name: key,
      required: required.includes(key),
      schema,
    })),
    result: {
      name: 'result',
      schema: describeOutput(method.result(), 'Result', { prefix: name, schemas }),
    },
    errors: errorsOf(method),
    examples: [
      {
        name: 'example',
        params: listByPosition(Object.keys(properties), example.params),
        result: { name: 'result', value: example.result },
      },
    ],
    'x-access': method.access,
    'x-web-socket-only': method.webSocketOnly === true,
    'x-light': method.light,
    'x-calls-per-minute': method.callsPerMinute ?? null,
    ...(name === 'sub_subscribe' && { 'x-events': describeEvents(schemas) }),
    ...(name === 'tx_get' && { 'x-payloads': describePayloads(schemas) }),
  };
}

/** OpenRPC's tools send an example's values by position, so a skipped parameter needs a null in its place. */
function listByPosition(names: string[], given: Record<string, unknown>): { name: string; value: unknown }[] {
  const count = names.findLastIndex((name) => given[name] !== undefined) + 1;
  return names.slice(0, count).map((name) => ({ name, value: given[name] ?? null }));
}

function describeEvents(schemas: Record<string, JsonSchema>): ContentDescriptor[] {
  return TOPICS.map((topic) => ({
    name: topic,
    description: TOPIC_SUMMARIES[topic],
    schema: describeOutput(describeEvent(topic), 'Event', { prefix: topic, schemas }),
  }));
}

/** They are no union in a result's schema, because generated Go code would take any payload for the first kind. */
function describePayloads(schemas: Record<string, JsonSchema>): ContentDescriptor[] {
  return TRANSACTION_KINDS.map((kind) => ({
    name: kind,
    schema: describeOutput(buildPayloadSchema(kind), 'Payload', { prefix: kind, schemas }),
  }));
}

/** The errors that a handler or its limits can give any method; `error.data.reason` names the cause. */
const COMMON_ERRORS: readonly OpenRpcError[] = [
  { code: RPC_CODES.invalidParams, message: 'invalid params' },
  { code: RPC_CODES.node, message: 'the node cannot answer the call' },
  { code: RPC_CODES.notFound, message: 'something that the call names was not found' },
  { code: RPC_CODES.transactionRejected, message: 'a rule of the chain refuses the transaction' },
  { code: RPC_CODES.limitExceeded, message: 'a limit was exceeded' },
  { code: RPC_CODES.disabled, message: 'this node does not offer that' },
  { code: RPC_CODES.conflict, message: 'the call conflicts with an earlier one' },
];

function errorsOf(method: AnyMethod): OpenRpcError[] {
  if (method.exposes === 'nothing') return [...COMMON_ERRORS];

  const secret = method.access === 'read' ? 'read key' : 'token';
  return [...COMMON_ERRORS, { code: RPC_CODES.unauthorised, message: `the ${secret} is missing` }];
}

interface Target {
  io: 'input' | 'output';
  /** The method or topic. */
  prefix: string;
  schemas: Record<string, JsonSchema>;
}

/**
 * Converts a schema to JSON Schema, moving its recursive parts to the document's components. Their nested levels allow
 * any value, because OpenRPC's own parser expands references until it runs out of memory.
 */
function jsonSchema(schema: z.ZodType, target: Target): JsonSchema {
  const {
    $schema: _,
    definitions = {},
    ...made
  } = z.toJSONSchema(schema, {
    target: 'draft-7',
    io: target.io,
  }) as JsonSchema;

  const prefix = target.prefix.replaceAll('.', '_');
  for (const [key, value] of Object.entries(definitions as Record<string, JsonSchema>)) {
    const component = replaceReferences(value, () => ({})) as JsonSchema;
    if (target.io === 'output') allowFurtherFields(component);
    // The only recursive type is a JSON value.
    addTitles(component, `${toPascalCase(prefix)}Json`);
    target.schemas[`${prefix}${key}`] = component;
  }

  // This also copies the parts that zod shares between fields, so that each can have its own title.
  const converted = replaceReferences(made, (path) => ({
    $ref: path.replace('#/definitions/', `#/components/schemas/${prefix}`),
  })) as JsonSchema;
  expandTypeLists(converted);
  return converted;
}

/** Only the document allows further fields: our own schemas stay strict, to catch undeclared ones. */
function describeOutput(
  schema: z.ZodType,
  kind: 'Result' | 'Event' | 'Payload',
  target: Omit<Target, 'io'>,
): JsonSchema {
  const output = jsonSchema(schema, { ...target, io: 'output' });

  allowFurtherFields(output);
  addTitles(output, toPascalCase(target.prefix) + kind);
  return output;
}

function replaceReferences(value: unknown, replace: (path: string) => JsonSchema): unknown {
  if (Array.isArray(value)) return value.map((entry) => replaceReferences(entry, replace));
  if (typeof value !== 'object' || value === null) return value;

  const { $ref, ...rest } = value as JsonSchema;
  const entries = Object.entries(rest).map(([key, entry]) => [key, replaceReferences(entry, replace)]);
  return { ...Object.fromEntries(entries), ...(typeof $ref === 'string' && replace($ref)) };
}
