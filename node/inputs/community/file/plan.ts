/** A community file resolved against its data, for simulations and testnets. */

import * as z from 'zod';
import { MAX_GENESIS_NANO_EUR } from '../../../chain/market/limits.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import { BASE_VERSION } from '../../../chain/protocol/versions.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import type { CommunityFeeder } from '../../feeder/network.ts';
import type { PriceReadOptions } from '../../feeds/wholesale/options.ts';
import { Home } from '../community.ts';
import { CommunityFile } from './schema.ts';
import { termsOf } from './terms.ts';

/** The data needed to rebuild the genesis without the data files. */
export const CommunityPlan = z.strictObject({
  file: CommunityFile,
  /** Start of step 0, UTC ms. */
  startMs: z.int(),
  /** Length of the whole period. */
  steps: z.int().min(1),
  homes: z.array(Home),
});

/** The holidays in an existing testnet's genesis. A symbol, so that no manifest stores or sends them. */
export const STORED_HOLIDAYS = Symbol('stored holidays');

export type CommunityPlan = z.infer<typeof CommunityPlan> & { [STORED_HOLIDAYS]?: number[] };

export interface LoadedCommunity {
  readonly plan: CommunityPlan;
  /** By member number. */
  readonly models: readonly HomeModel[];
  /** The weather alone, for nodes without a household. */
  readonly site: HomeModel;
  /** The `prices` section, with an absolute path. */
  readonly prices?: (PriceReadOptions & { readonly file: string }) | undefined;
  /** It stays out of the plan, and so out of a testnet's folder. */
  readonly feeder?: CommunityFeeder | undefined;
  /** By name: the label from which a synthetic load's seed derives. */
  readonly habits: ReadonlyMap<string, string>;
  /** For a variant: the names of today's members, in order. */
  readonly todayNames?: readonly string[] | undefined;
  readonly warnings: readonly string[];
}

/** Names by member number; empty without a community file. */
export const memberNames = (plan: CommunityPlan | undefined): string[] =>
  plan?.file.members.map(({ name }) => name) ?? [];

/** Larger testnets need light nodes and slower blocks to fit one machine. */
const MAX_FULL_NODES = 20;

/** The preset that supplies block timing and the clearing rule when none is named. */
export const basePresetOf = ({ homes }: CommunityPlan): string =>
  homes.length > MAX_FULL_NODES ? 'turin-100' : 'demo';

/** The plan's terms, with default agents and no grant or credit limit unless the file sets one. Throws USAGE. */
export function plannedPreset(plan: CommunityPlan, base: Preset): Preset {
  if (base.protocol === BASE_VERSION) {
    throw usageError(
      `a community file cannot run on protocol ${BASE_VERSION}`,
      'omit --protocol and --preset',
    );
  }

  const { file, startMs, steps } = plan;
  const { household: _agents, ...chain } = base;
  const community = { ...base.community, creditLimitNanoEur: MAX_GENESIS_NANO_EUR };
  return termsOf(file, { ...chain, community, grantNanoEur: 0n, steps }, startMs, plan[STORED_HOLIDAYS]);
}
