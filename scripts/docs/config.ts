/** `config.md`: the settings of a node. */
import * as z from 'zod';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { cell, code, page, table } from './markdown.ts';
import { rangeText, type Schema, typeName } from './schema.ts';

/** Unwraps a nullable object schema. */
function objectOf(schema: Schema): Schema | null {
  if (schema.properties !== undefined) return schema;
  return schema.anyOf?.find((one) => one.properties !== undefined) ?? null;
}

function rowsOf(schema: Schema, prefix: string): string[][] {
  const required = new Set(schema.required ?? []);
  return Object.entries(schema.properties ?? {}).flatMap(([name, one]) => {
    const path = `${prefix}${name}`;
    const inner = objectOf(one);
    const row = [
      code(path),
      cell(inner === null ? typeName(one) : one.anyOf === undefined ? 'object' : 'object | null'),
      rangeText(one.anyOf?.[0] ?? one),
      required.has(name) ? 'required' : code(JSON.stringify(one.default ?? null)),
      cell(one.description ?? ''),
    ];
    return inner === null ? [row] : [row, ...rowsOf(inner, `${path}.`)];
  });
}

export function configPage(): string {
  const schema = z.toJSONSchema(NodeConfig, { io: 'input' }) as Schema;
  return page('Configuration', [
    'Each node reads `node.json` in its data folder once, at the start. `wattmesh init` and `wattmesh testnet` write it. An unknown setting or a value out of range stops the node with `CONFIG_INVALID`. It is [JSON5](https://json5.org).',
    'Precedence: defaults < `node.json` < environment < command line. Environment variables use the prefix `WATTMESH_` and the setting name in upper snake case: `p2p.targetPeers` is `WATTMESH_P2P_TARGET_PEERS`; lists are JSON or comma-separated. On the command line: `wattmesh start --set p2p.targetPeers=5`. `wattmesh config show --origin` shows the source of each value, and `wattmesh config check` validates the configuration.',
    table(['Setting', 'Type', 'Range', 'Default', 'Meaning'], rowsOf(schema, '')),
    'Secrets are stored separately in `keys.json` (mode 0600). Genesis parameters (spacing, windows, market rule, tariffs) are not settings: all nodes of a chain share them ([protocol](../protocol.md), section 6).',
  ]);
}
