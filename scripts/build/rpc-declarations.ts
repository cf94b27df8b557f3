/** Writes out the types of rpc-types.ts and option-types.ts in node/library/ from their schemas, with descriptions. */
import * as z from 'zod';
import { TRANSACTION_KINDS } from '../../node/chain/protocol/types.ts';
import { METHODS } from '../../node/daemon/rpc/schema/methods.ts';
import { buildPayloadSchema } from '../../node/daemon/rpc/schema/payloads.ts';
import { TOPIC_DATA } from '../../node/daemon/rpc/schema/rpc.ts';
import { listOptions } from '../../node/inputs/community/run-option-lists.ts';
import { buildOptionSchema } from '../../node/inputs/community/run-option-schema.ts';

type Schema = z.core.JSONSchema.JSONSchema;

const comment = (text: string | undefined) =>
  text === undefined ? '' : `/** ${text.replaceAll('*/', '* /')} */\n`;
const block = (members: string[]) => `{\n${members.join('\n').replaceAll(/^/gm, '  ')}\n}`;

function objectType({ properties = {}, required = [], additionalProperties }: Schema): string {
  const members = Object.entries(properties as Record<string, Schema>).map(([name, field]) => {
    const type = required.includes(name) ? `: ${typeOf(field)}` : `?: ${typeOf(field)} | undefined`;
    return `${comment(field.description)}${JSON.stringify(name)}${type};`;
  });
  if (typeof additionalProperties === 'object')
    members.push(`[key: string]: ${typeOf(additionalProperties)};`);
  return members.length === 0 ? 'Record<string, never>' : block(members);
}

function typeOf(schema: Schema): string {
  // The only recursive schema is z.json().
  if (schema.$ref !== undefined) return 'Json';
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) return variants.map(typeOf).join(' | ');
  const values = schema.const === undefined ? schema.enum : [schema.const];
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(' | ');
  if (Array.isArray(schema.type)) return schema.type.map((type) => typeOf({ ...schema, type })).join(' | ');
  if (schema.prefixItems !== undefined) return `[${(schema.prefixItems as Schema[]).map(typeOf).join(', ')}]`;
  if (schema.type === 'array') return `Array<${typeOf(schema.items as Schema)}>`;
  if (schema.type === 'object') return objectType(schema);
  return schema.type === 'integer' ? 'number' : (schema.type ?? 'unknown');
}

export function rpcDeclarations(): string {
  const methods = Object.entries(METHODS).map(([name, { summary, params, result }]) => {
    const members = [
      `params: ${typeOf(z.toJSONSchema(params(), { io: 'input' }))};`,
      `result: ${typeOf(z.toJSONSchema(result()))};`,
    ];
    return `${comment(summary)}${JSON.stringify(name)}: ${block(members)};`;
  });
  const events = Object.entries(TOPIC_DATA).map(
    ([topic, data]) => `${topic}: ${typeOf(z.toJSONSchema(data()))};`,
  );
  const payloads = TRANSACTION_KINDS.map((kind) => {
    const schema = z.toJSONSchema(buildPayloadSchema(kind));
    return `${comment(schema.description)}${kind}: ${typeOf(schema)};`;
  });

  return [
    'type Json = string | number | boolean | null | Json[] | { [key: string]: Json };',
    `/** Parameters and result of each JSON-RPC method. */\nexport interface RpcMethods ${block(methods)}`,
    `/** Event data of each subscription topic. */\nexport interface RpcEvents ${block(events)}`,
    `/** The payload of each kind of transaction. */\nexport interface TransactionPayloads ${block(payloads)}`,
    '',
  ].join('\n');
}

export function optionDeclarations(): string {
  const declare = (type: string, taker: 'simulate' | 'startTestnet') => {
    const fields = listOptions(taker).map((option) => [
      option.name,
      buildOptionSchema(option).optional().describe(option.describe),
    ]);
    return `export interface ${type} ${typeOf(z.toJSONSchema(z.object(Object.fromEntries(fields))))}\n`;
  };

  return declare('SimulateRunOptions', 'simulate') + declare('TestnetRunOptions', 'startTestnet');
}
