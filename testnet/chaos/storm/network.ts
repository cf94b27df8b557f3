/** The network of a plan: how a storm records it, and how a replay gets it back. */
import { dirname } from 'node:path';
import type { Manifest } from '../../../node/inputs/community/manifest.ts';
import { readManifest } from '../../../node/inputs/community/manifest-file.ts';
import { hasCode } from '../../../node/platform/util/errors.ts';
import { isLight } from '../../checks/causes.ts';
import { choosePreset } from '../../setup/description.ts';
import { countMiners } from '../sizes.ts';
import type { Plan, StoredPlan } from './plan.ts';

/** The size of the default testnet, and its regulator. */
const DEFAULT_HOMES = 12;
const DEFAULT_REGULATOR = 'n12';

/**
 * Reads a manifest; null if it is missing or damaged. Damage in a folder that the user did not name must not stop the
 * run.
 */
export function readIntactManifest(dir: string): Manifest | null {
  try {
    return readManifest(dir);
  } catch (error) {
    if (hasCode(error, 'MANIFEST_DAMAGED')) return null;
    throw error;
  }
}

export function recordNetwork(manifest: Manifest, seed: string): Omit<Plan, 'clock' | 'actions'> {
  const members = manifest.nodes.filter(({ member }) => member !== null);
  const miners = countMiners(members);
  const prosumers = members.length - miners;

  // A plan holds no community or configuration file. A preset of the same size at least has the same nodes.
  if (manifest.community || manifest.config) return { seed, miners, prosumers, fromFile: true };

  return {
    seed,
    miners,
    ...(members.filter(isLight).length === prosumers && { prosumers }),
    ...(manifest.seed !== seed && { testnetSeed: manifest.seed }),
    ...(manifest.preset !== choosePreset({}) && { preset: manifest.preset }),
  };
}

/**
 * Whether a plan counts the default testnet's full nodes as `prosumers` too, as release 0.6.0 did. Such a plan shows it
 * by the node that takes its payments, or else by the testnet beside it.
 */
function countsFullNodes({ miners, prosumers = 0, actions, source }: StoredPlan): boolean {
  if (prosumers === 0 || miners + prosumers !== DEFAULT_HOMES) return false;

  const regulators = actions.flatMap((action) => (action.do === 'pay' ? action.node : []));
  if (regulators.length > 0) return regulators.every((name) => name === DEFAULT_REGULATOR);

  const nodes = readIntactManifest(dirname(source.path))?.nodes ?? [];
  return nodes.length === DEFAULT_HOMES && countMiners(nodes) === miners && !nodes.some(isLight);
}

/** The number of light nodes for a plan's new testnet; undefined: the preset's homes. */
export function chooseProsumers(plan: StoredPlan, print: (text: string) => void): number | undefined {
  if (!countsFullNodes(plan)) return plan.prosumers;

  print(`The plan was written on full nodes; for light ones, add --prosumers ${plan.prosumers}`);
  return undefined;
}
