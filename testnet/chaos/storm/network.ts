/** The network of a plan: how a storm records it, and how a replay gets it back. */
import { dirname } from 'node:path';
import type { Manifest } from '../../../node/inputs/community/manifest.ts';
import { readManifest } from '../../../node/inputs/community/manifest-file.ts';
import { hasCode } from '../../../node/platform/util/errors.ts';
import { isLight } from '../../checks/causes.ts';
import { choosePreset } from '../../setup/description.ts';
import { countMiners } from '../sizes.ts';
import type { Plan, StoredPlan } from './plan.ts';

/** The size of the default testnet. */
const DEFAULT_HOMES = 12;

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

/** Whether a plan's `prosumers` are the default testnet's further full nodes, and not light ones. */
function countsFullNodes({ miners, prosumers = 0, actions, source }: StoredPlan): boolean {
  if (prosumers === 0 || miners + prosumers !== DEFAULT_HOMES) return false;

  // Payments go through the regulator, which is a full node. Beside light homes it is one of the miners, who come first.
  const payment = actions.find((action) => action.do === 'pay');
  if (payment !== undefined) return Number(payment.node.slice(1)) > miners;

  // A storm writes its plan into its testnet's folder.
  const nodes = readIntactManifest(dirname(source.path))?.nodes ?? [];
  return nodes.length === DEFAULT_HOMES && countMiners(nodes) === miners && !nodes.some(isLight);
}

/** The number of light nodes for a plan's new testnet; undefined: the preset's homes. */
export function chooseProsumers(plan: StoredPlan, print: (text: string) => void): number | undefined {
  if (!countsFullNodes(plan)) return plan.prosumers;

  print(`The plan was written on full nodes; for light ones, add --prosumers ${plan.prosumers}`);
  return undefined;
}
