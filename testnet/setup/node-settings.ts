/** Overrides settings in the `node.json` of a testnet's node. */
import { isDeepStrictEqual } from 'node:util';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { dataFolder } from '../../node/inputs/config/data-folder.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { NodeConfig } from '../../node/inputs/config/node-config.ts';
import { writeFileAtomic } from '../../node/platform/files/atomic-write.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';

const isSection = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Sections are merged key by key; lists and other values are replaced. */
function mergeSettings(present: unknown, given: unknown): unknown {
  if (!isSection(present) || !isSection(given)) return given;

  const merged = Object.entries(given).map(([key, value]) => [key, mergeSettings(present[key], value)]);
  return { ...present, ...Object.fromEntries(merged) };
}

/** Lists the settings that must not change, because the launcher and the checks take them from the manifest. */
function listFixed({
  name,
  roles,
  member,
  rpc,
  p2p,
  metering,
  dev,
  lab,
}: NodeConfig): Record<string, unknown> {
  return {
    name,
    roles,
    member,
    dev,
    lab,
    'rpc.port': rpc.port,
    'p2p.port': p2p.port,
    'metering.port': metering?.port,
  };
}

/** Merges settings into a node's `node.json`, which it reads at its next start. Throws USAGE. */
export function overrideSettings(dir: string, name: string, settings: object): void {
  const path = dataFolder(nodeFolder(dir, name)).config;
  const present = readJsonFile(path, NodeConfig);

  const parsed = NodeConfig.safeParse(mergeSettings(present, settings));
  if (!parsed.success) {
    const problems = parsed.error.issues.map((issue) =>
      [issue.path.join('.'), issue.message].filter(Boolean),
    );
    throw usageError(
      `invalid settings for ${name}: ${problems.map((parts) => parts.join(': ')).join('; ')}`,
      'write them as in node.json, such as { chain: { keepBlocks: 64 } }; docs/reference/config.md lists them',
    );
  }

  const before = listFixed(present);
  const after = listFixed(parsed.data);
  const changed = Object.keys(before).filter((key) => !isDeepStrictEqual(before[key], after[key]));
  if (changed.length > 0) {
    throw usageError(
      `invalid settings for ${name}: the testnet itself sets ${changed.join(', ')}`,
      'omit them; the options miners, prosumers and portBase choose the nodes and their ports',
    );
  }

  writeFileAtomic(path, `${JSON.stringify(parsed.data, null, 2)}\n`);
}
