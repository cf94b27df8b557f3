/** Resolves a preset, a `config.json` of the Prosumers project or a community file to one model. */

import { localeOf } from '../../chain/protocol/locale.ts';
import type { Preset } from '../../chain/protocol/presets/interface.ts';
import { findPreset, PRESETS } from '../../chain/protocol/presets/presets.ts';
import { BASE_VERSION } from '../../chain/protocol/versions.ts';
import { MAX_BYTES, readTextFile, rethrowTooLarge } from '../../platform/files/read-file.ts';
import { localDateAt, localDayStartUtcMs } from '../../platform/time/local-time.ts';
import { firstInstantAt, offsetMsAt } from '../../platform/time/time-zone.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { DAY_MS, HOUR_MS } from '../../platform/util/time.ts';
import { listGivenKeys, parseSeedConfig, type SeedConfig } from '../config/seed-config.ts';
import { FLOOR_HEX_ZEROS } from '../config/seed-config-keys.ts';
import { applyDifficulty, clampDifficulty } from './difficulty.ts';
import { basePresetOf, type CommunityPlan, plannedPreset } from './file/plan.ts';
import { isInFittedClimate } from './fitted-climate.ts';
import { fittedParams } from './params.ts';
import { objectiveOf } from './policy-choice.ts';
import type { RunOptions } from './run-option-lists.ts';
import type { Quotas } from './size.ts';

/** The default base preset for a configuration file. */
export const CONFIGURED_PRESET = 'polito-2025';

/** The preset that a configuration or community file implies; undefined without either. */
export function impliedPreset(
  config: string | null,
  community: CommunityPlan | undefined,
): string | undefined {
  if (community) return basePresetOf(community);
  return config === null ? undefined : CONFIGURED_PRESET;
}

/** Finds a preset. Throws PRESET_UNKNOWN, listing the available ones. */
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
  const presets = PRESETS.map((known) => known.name);
  throw new WattmeshError({
    code: 'PRESET_UNKNOWN',
    message: `unknown preset "${name}"`,
    remedy: `choose one of: ${presets.join(', ')}`,
    details: { preset: name, presets },
  });
}

/** Reads a configuration file; null without a path. Throws CONFIG_INVALID if it is unreadable. */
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

/** The options of a run, some of which decide whether a setting is used. */
type ConfigOverrides = Omit<RunOptions<'testnet folder'>, 'community'>;

/** Names the settings of a `config.json` that the run does not follow. */
export function configWarnings(config: string | null, options: ConfigOverrides = {}): string[] {
  if (config === null) return [];

  const { neighbourhoodPool, difficulty } = parseSeedConfig(config);
  const warnings = distanceWarnings(neighbourhoodPool);
  if (difficulty !== clampDifficulty(difficulty)) {
    const why =
      difficulty < FLOOR_HEX_ZEROS ? "the protocol's minimum" : 'the most that one computer mines in time';
    warnings.push(`blockchain.difficulty ${difficulty} runs at ${clampDifficulty(difficulty)}, ${why}`);
  }

  const noPolicy = options.policy === 'none' && '--policy is none';
  const reasons: Record<string, string | false> = {
    hours: options.steps !== undefined && '--steps replaces it',
    date: options.date !== undefined && '--date replaces it',
    start_hour: options.startHour !== undefined && '--start-hour replaces it',
    'community.num_prosumers': options.prosumers !== undefined && '--prosumers replaces it',
    'blockchain.number_of_miners': options.miners !== undefined && '--miners replaces it',
    'community.pv_losses': 'the PV model has its own',
    'regulator.p2p_bonus_policy': noPolicy,
    'regulator.grid_penalty_policy': noPolicy,
    'price_forecaster.lookback_hours': 'the forecaster chooses its window',
    'price_forecaster.price_type': options.prices === undefined && 'it needs --prices',
  };
  const unused = listGivenKeys(config).flatMap((key) => (reasons[key] ? `${key} (${reasons[key]})` : []));
  return unused.length === 0 ? warnings : [...warnings, `unused settings: ${unused.join(', ')}`];
}

/** A `config.json` cannot set the clock or the climate, so neighbourhoods far from Turin get a warning. */
function distanceWarnings(pool: SeedConfig['neighbourhoodPool']): string[] {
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
    // The connection must carry the largest PV system.
    community: {
      ...community,
      ...config.community,
      pool,
      connectionW: Math.max(community.connectionW, panels.max * panelWp),
    },
    steps,
  };
}

interface PresetChoice {
  preset: string;
  config: string | null;
  protocol?: number | undefined;
  /** The run's wholesale price file, if it has one. */
  prices?: object | null | undefined;
  /** A community file; takes the place of `config`. */
  community?: CommunityPlan | undefined;
  /** Name of a built-in policy that overrides all of these. */
  objective?: string | undefined;
  /** Local date and hour of step 0; they override those of the preset or configuration. */
  date?: string | undefined;
  startHour?: number | undefined;
  /** Those of a manifest with more members than the preset holds. */
  quotas?: Quotas | undefined;
  /** Overrides the number of miners. */
  miners?: number | undefined;
  /** That of a manifest with less hash power than the preset. */
  hashUnit?: number | undefined;
}

/**
 * A preset with the settings of a configuration text applied; unchanged if `config` is null. Rules that the file cannot
 * set are kept: clearing rule, windows, tariff, the agents' choices and, unless the preset runs in real time, the wall
 * time per step. Quotas shrink if the members would not fit otherwise. Throws PRESET_UNKNOWN, CONFIG_KEY_UNKNOWN,
 * CONFIG_INVALID.
 */
export function presetOf(given: PresetChoice): Preset {
  const { objective, quotas, hashUnit } = given;
  let preset = choosePreset(given);
  if (objective !== undefined)
    preset = { ...preset, policy: { ...preset.policy, objective: objectiveOf(objective) } };
  if (quotas !== undefined) preset = { ...preset, params: { ...preset.params, ...quotas } };
  if (hashUnit !== undefined) preset = { ...preset, params: { ...preset.params, hashUnit } };
  return preset;
}

function choosePreset(given: PresetChoice): Preset {
  const { preset, config, protocol, community, miners } = given;
  if (community) return plannedPreset(community, withMiners(requirePreset(preset, protocol), miners));
  // A configuration file implies the rules of the Prosumers project, which are protocol version 5.
  const named = requirePreset(preset, protocol ?? (config === null ? undefined : BASE_VERSION));
  const priced = given.prices ? onWholesalePrices(named) : named;
  if (config === null) return startAt(withMiners(priced, miners), given.date, given.startHour);

  const settings = parseSeedConfig(config);
  const applied = applyDifficulty(withMiners(configured(priced, settings), miners), settings.difficulty);
  return startAt(applied, given.date, given.startHour ?? settings.startHour);
}

function withMiners(preset: Preset, miners: number | undefined): Preset {
  return miners === undefined ? preset : { ...preset, community: { ...preset.community, miners } };
}

/** Moves step 0 to a local date and hour; what is not given stays. */
function startAt(preset: Preset, date: string | undefined, hour: number | undefined): Preset {
  if (date === undefined && hour === undefined) return preset;

  const { timeZone } = localeOf(preset.policy);
  const usualMs = preset.params.calendarStartMs;
  const dayMs = localDayStartUtcMs(date ?? localDateAt(usualMs, timeZone), 'UTC');
  const timeOfDayMs =
    hour === undefined ? (usualMs + offsetMsAt(usualMs, timeZone)) % DAY_MS : hour * HOUR_MS;
  const calendarStartMs = firstInstantAt(dayMs + timeOfDayMs, timeZone);
  return { ...preset, params: { ...preset.params, calendarStartMs } };
}

/** Fixed bands would ignore a price file, so a preset that followed wholesale prices under version 5 still does. */
function onWholesalePrices(preset: Preset): Preset {
  const { tariff } = (findPreset(preset.name, BASE_VERSION) ?? preset).policy;
  return tariff.bands.length > 0 ? preset : { ...preset, policy: { ...preset.policy, tariff } };
}

/** Expected wall time from genesis until the block that settles the last step is final. */
export function expectedMs({ params }: Preset, steps: number): number {
  const { firstStepDelayMs, stepMs, readingWindowMs, finalityDepth, spacingMs } = params;
  // The market clock lags because it is the median of five block timestamps.
  return firstStepDelayMs + steps * stepMs + readingWindowMs + (finalityDepth + 3) * spacingMs;
}
