/** Resolves a preset, a `config.json` of the Prosumers project or a community file to one model. */

import { parseSeedConfig, type SeedConfig } from '../config/seed-config.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../files/read-file.ts';
import type { Preset } from '../protocol/presets/interface.ts';
import { findPreset, PRESETS } from '../protocol/presets/presets.ts';
import { BASE_VERSION } from '../protocol/versions.ts';
import { WattmeshError } from '../util/errors.ts';
import { basePresetOf, type CommunityPlan, plannedPreset } from './file/plan.ts';
import { isInFittedClimate } from './fitted-climate.ts';
import { fittedParams } from './params.ts';
import { objectiveOf } from './policy-choice.ts';

/** The preset under a configuration file when none is named. */
export const CONFIGURED_PRESET = 'polito-2025';

/** The preset that a configuration or community file implies; undefined without either. */
export function impliedPreset(
  config: string | null,
  community: CommunityPlan | undefined,
): string | undefined {
  if (community) return basePresetOf(community);
  return config === null ? undefined : CONFIGURED_PRESET;
}

/** Finds a preset; throws PRESET_UNKNOWN with the list of those there are. */
export function requirePreset(name: string, protocol?: number): Preset {
  const preset = findPreset(name, protocol);
  if (preset !== null) return preset;
  if (findPreset(name) !== null) {
    throw new WattmeshError({
      code: 'PRESET_UNKNOWN',
      message: `the preset "${name}" does not exist for protocol ${protocol}`,
      remedy: 'leave out the protocol version, or give the one that the chain started with',
    });
  }
  const names = PRESETS.map((known) => known.name).join(', ');
  throw new WattmeshError({
    code: 'PRESET_UNKNOWN',
    message: `unknown preset "${name}"`,
    remedy: `choose one of: ${names}`,
    details: { preset: name, presets: PRESETS.map((known) => known.name) },
  });
}

/** The text of a configuration file, null where none was named; throws CONFIG_INVALID where it cannot be read. */
export function readConfig(path: string | undefined): string | null {
  if (path === undefined) return null;
  try {
    return readTextFile(path, MAX_BYTES.settings);
  } catch (cause) {
    rethrowTooLarge(cause, 'CONFIG_INVALID');
    throw new WattmeshError({
      code: 'CONFIG_INVALID',
      message: `${path} cannot be read: ${(cause as Error).message}`,
      remedy: 'check the --config path, or omit the option',
      details: { path },
      cause,
    });
  }
}

/** A `config.json` cannot set the clock or the climate, so neighbourhoods far from Turin get a warning. */
export function configWarnings(config: string | null): string[] {
  const pool = config === null ? [] : parseSeedConfig(config).neighbourhoodPool;
  const far = pool.find(
    ({ latitude, longitude }) =>
      !isInFittedClimate({ latitudeMicroDeg: latitude[0], longitudeMicroDeg: longitude[0] }),
  );
  if (far === undefined) return [];
  return [
    `neighbourhood "${far.name}" is far from Turin, but --config uses Turin's time zone and climate; use --community for other places`,
  ];
}

function configured(preset: Preset, config: SeedConfig): Preset {
  const { params, policy, community } = preset;
  const { stepNominalMs, calendarStartMs, steps, neighbourhoodPool: pool } = config;
  const { prosumers, panels, panelWp } = config.community;
  return {
    ...preset,
    params: fittedParams(params, { members: prosumers, stepNominalMs, calendarStartMs }),
    policy: { ...policy, ...config.policy },
    // No roof is larger than its connection.
    community: {
      ...community,
      ...config.community,
      pool,
      connectionW: Math.max(community.connectionW, panels.max * panelWp),
    },
    steps,
  };
}

/**
 * A preset with every setting that the text of a configuration has, null: as it is. Rules that the file knows nothing of
 * stay: clearing rule, windows, tariff, the agents' choices, and of the time of a step what it takes on the chain, unless
 * the preset runs in real time. Quotas shrink where so many members would not fit. Throws PRESET_UNKNOWN,
 * CONFIG_KEY_UNKNOWN, CONFIG_INVALID.
 */
export function presetOf(given: {
  preset: string;
  config: string | null;
  protocol?: number | undefined;
  /** The run's wholesale price file, if it has one. */
  prices?: object | null | undefined;
  /** A community file; takes the place of `config`. */
  community?: CommunityPlan | undefined;
  /** Name of a built-in policy that overrides all of these. */
  objective?: string | undefined;
}): Preset {
  const { preset, config, protocol, community, objective } = given;
  if (objective !== undefined) {
    const base = presetOf({ ...given, objective: undefined });
    return { ...base, policy: { ...base.policy, objective: objectiveOf(objective) } };
  }
  if (community) return plannedPreset(community, requirePreset(preset, protocol));
  // A configuration file asks for the rules of the Prosumers project, which are those of version 5.
  const named = requirePreset(preset, protocol ?? (config === null ? undefined : BASE_VERSION));
  const priced = given.prices ? onWholesalePrices(named) : named;
  return config === null ? priced : configured(priced, parseSeedConfig(config));
}

/** Fixed bands would ignore a price file, so a preset that followed wholesale prices under version 5 still does. */
function onWholesalePrices(preset: Preset): Preset {
  const { tariff } = (findPreset(preset.name, BASE_VERSION) ?? preset).policy;
  return tariff.bands.length > 0 ? preset : { ...preset, policy: { ...preset.policy, tariff } };
}

/** Wall time from genesis until the last step is settled and that block final, as the preset promises it. */
export function expectedMs({ params }: Preset, steps: number): number {
  const { firstStepDelayMs, stepMs, readingWindowMs, finalityDepth, spacingMs } = params;
  // The market clock runs behind by the median of five blocks.
  return firstStepDelayMs + steps * stepMs + readingWindowMs + (finalityDepth + 3) * spacingMs;
}
