/** Interprets `--policy NAME|FILE`. */

import { OBJECTIVES } from '../../chain/market/regulator.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { BASE_VERSION, rulesOfVersion } from '../../chain/protocol/versions.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { findNodePolicy, NODE_POLICIES } from '../config/node-policy.ts';

export interface PolicyChoice {
  /** Name of the built-in policy that replaces the community's. */
  readonly objective?: string | undefined;
  readonly policyFile?: string | undefined;
  /** Whether `maximise-p2p` limits what each member pays. Absent: see `chooseProtection`. */
  readonly protectMembers?: boolean | undefined;
}

export const BUILT_IN_POLICIES: readonly string[] = [...OBJECTIVES, ...NODE_POLICIES];

/** The presets that run the course assignment's regulator. */
const ASSIGNMENT_PRESETS = ['demo', 'turin-100'];

/**
 * The setting of a new run's regulator; undefined means on. A levy that protects every member moves little energy, and
 * none on the first day. Community files borrow these presets, but describe real members.
 */
export function chooseProtection(
  run: PolicyChoice & { readonly preset: string; readonly community?: object | undefined },
): boolean | undefined {
  const isAssignment = ASSIGNMENT_PRESETS.includes(run.preset) && run.community === undefined;
  return run.protectMembers ?? (isAssignment ? false : undefined);
}

/** The number of the chain's objective under a built-in policy; throws USAGE. */
export function objectiveOf(name: string): number {
  const objective = OBJECTIVES.indexOf(findNodePolicy(name) ? 'none' : name);
  if (objective >= 0) return objective;
  throw new WattmeshError({
    code: 'USAGE',
    message: `unknown policy "${name}"`,
    remedy: `choose from: ${BUILT_IN_POLICIES.join(', ')}; for a custom policy, give its path: ./file.mjs`,
    details: { policy: name },
  });
}

/** A file turns the built-in policy off. Throws USAGE. */
export function policyChoiceOf(text: string): PolicyChoice & { objective: string } {
  if (/[./\\]/.test(text)) return { objective: 'none', policyFile: text };
  objectiveOf(text);
  return { objective: text };
}

/** Throws POLICY_UNSUPPORTED. */
export function requirePolicySupport({ objective, policyFile }: PolicyChoice, { protocol }: Preset): void {
  if (findNodePolicy(objective) && !rulesOfVersion(protocol).announcesIncentives) {
    throw new WattmeshError({
      code: 'POLICY_UNSUPPORTED',
      message: `${objective} needs protocol 7, but this run uses protocol ${protocol}`,
      remedy:
        'use --preset demo or turin-100 on protocol 7; to simulate a --config file, add --preset turin-100 --protocol 7',
    });
  }

  if (policyFile === undefined || protocol > BASE_VERSION) return;
  throw new WattmeshError({
    code: 'POLICY_UNSUPPORTED',
    message: `a policy file needs protocol 6, but this run uses protocol ${protocol}`,
    remedy:
      'use --preset turin-100 or --community; to simulate a --config file, add --preset turin-100 --protocol 7',
  });
}
