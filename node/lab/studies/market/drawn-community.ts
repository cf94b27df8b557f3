/** Generates a preset's community, identically for every kind of simulation. */

import { requireGenesis } from '../../../chain/consensus/genesis.ts';
import { hasHousehold } from '../../../chain/protocol/households.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { presetOf } from '../../../inputs/community/configured.ts';
import type { ControllerChoice } from '../../../inputs/community/controller-choice.ts';
import type { LoadedCommunity } from '../../../inputs/community/file/plan.ts';
import { buildGenesis } from '../../../inputs/community/genesis.ts';
import {
  createManifest,
  isDevelopment,
  type LightOptions,
  type Manifest,
} from '../../../inputs/community/manifest.ts';
import type { PolicyChoice } from '../../../inputs/community/policy-choice.ts';
import type { PriceReplay } from '../../../inputs/community/prices.ts';
import type { RunStart } from '../../../inputs/community/run-start.ts';

/** Placeholder for the manifest's base port; nothing listens. */
const NO_PORTS = 1;

export interface CommunityOptions extends PolicyChoice, RunStart {
  readonly controller?: ControllerChoice | undefined;
  /** Default: the preset's newest. */
  readonly protocol?: number | undefined;
  /** Must cover every step. Default: synthetic prices. */
  readonly prices?: PriceReplay | null | undefined;
  readonly community?: LoadedCommunity | null | undefined;
  /** Draws the homes of a testnet with light nodes, whose miners are additional members. */
  readonly light?: LightOptions | null | undefined;
  /** Number of members, miners included, where all are full nodes. Default: the preset's. */
  readonly members?: number | undefined;
  /** Default: the preset's. */
  readonly miners?: number | undefined;
  /** Leaves out miner-only members, for runs without consensus. */
  readonly householdsOnly?: boolean;
  /** See `ManifestOptions`. */
  readonly keepsLoadModel?: boolean | undefined;
}

/**
 * The genesis is dated to the preset's calendar so that output is reproducible. `config` is the text of a configuration
 * file. Throws PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN, CONFIG_INVALID.
 */
export function drawCommunity(
  presetName: string,
  seed: string,
  config: string | null,
  {
    protocol,
    prices: replay,
    community: loaded,
    householdsOnly,
    objective,
    light = null,
    members: size,
    miners,
    date,
    startHour,
    protectMembers,
    keepsLoadModel,
    controller,
  }: CommunityOptions = {},
): { preset: Preset; manifest: Manifest; genesis: Genesis } {
  const prices = replay?.source ?? null;
  const community = loaded?.plan;
  const terms = {
    preset: presetName,
    config,
    protocol,
    prices,
    community,
    objective,
    date,
    startHour,
    miners,
  };
  const timeMs = presetOf(terms).params.calendarStartMs;

  const manifest = createManifest({
    ...terms,
    seed,
    timeMs,
    portBase: NO_PORTS,
    light,
    members: size,
    protectMembers,
    keepsLoadModel,
    controller,
  });
  const preset = presetOf({ ...terms, quotas: manifest.quotas });

  const genesis = buildGenesis(manifest);
  requireGenesis(genesis, { development: isDevelopment(manifest) });
  if (!householdsOnly) return { preset, manifest, genesis };

  const members = genesis.members.filter(hasHousehold);
  return {
    preset,
    manifest: { ...manifest, nodes: manifest.nodes.slice(0, members.length) },
    genesis: { ...genesis, members, miners: genesis.miners.slice(0, members.length) },
  };
}
