/** The description of a testnet. The same description gives the same homes and the same day wherever the nodes run. */

import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { MIN_MINERS } from '../../node/chain/protocol/authorities.ts';
import { MAX_MINERS } from '../../node/chain/protocol/types.ts';
import { impliedPreset, presetOf } from '../../node/inputs/community/configured.ts';
import type { ControllerChoice } from '../../node/inputs/community/controller-choice.ts';
import type { LoadedCommunity } from '../../node/inputs/community/file/plan.ts';
import { copyForTestnet } from '../../node/inputs/community/file/testnet-copy.ts';
import {
  createManifest,
  isDevelopment,
  lightOf,
  listOracles,
  type Manifest,
} from '../../node/inputs/community/manifest.ts';
import { type PolicyChoice, requirePolicySupport } from '../../node/inputs/community/policy-choice.ts';
import { loadRunPrices } from '../../node/inputs/community/prices.ts';
import {
  type DerivedName,
  pickStoredOptions,
  type RunOptions,
  spellFlag,
} from '../../node/inputs/community/run-option-lists.ts';
import { chooseStart } from '../../node/inputs/community/run-start.ts';
import type { PriceReadOptions } from '../../node/inputs/feeds/wholesale/options.ts';
import { requireIanaZonesIn } from '../../node/platform/time/zone-names.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';

type LoadedName = 'config' | 'community' | 'controller' | 'seed' | 'protectMembers';

/** The options that describe a testnet, with their files loaded. */
export interface TestnetDescription extends Omit<RunOptions<'testnet folder'>, LoadedName>, PolicyChoice {
  /** Text of a configuration file that overrides the preset; null or omitted: none. */
  config?: string | null;
  community?: LoadedCommunity | null;
  controller?: ControllerChoice | undefined;
  seed?: string | undefined;
  priceOptions?: PriceReadOptions;
  /** Runs a new testnet's warm-up, and returns the members' home models. Without it, batteries start empty. */
  prepareHomes?: (manifest: Manifest) => Promise<LoadedCommunity['models']>;
}

const DEFAULT_PRESET = 'demo';
const DEFAULT_SEED = '42';

export function choosePreset({ preset, config = null, community }: TestnetDescription): string {
  return preset ?? impliedPreset(config, community?.plan) ?? DEFAULT_PRESET;
}

function checkMiners(miners: number | undefined): number | undefined {
  if (miners === undefined || (Number.isInteger(miners) && miners >= 1 && miners <= MAX_MINERS))
    return miners;
  throw usageError(`invalid --miners ${miners}`, `use a whole number from 1 to ${MAX_MINERS}`);
}

/** Returns notes on the limits of a testnet that has too few miners for a real community. */
export function describeDevelopment(manifest: Manifest): string[] {
  if (!isDevelopment(manifest)) return [];

  const miners = manifest.miners === 1 ? '1 miner' : `${manifest.miners} miners`;
  const notes = [`With ${miners}, this testnet is for development: a real community needs ${MIN_MINERS}.`];
  if (manifest.prices !== null && manifest.nodes.flatMap(listOracles).length < 2) {
    notes.push('warning: one oracle cannot change the wholesale price; for --prices, create a new testnet');
  }

  return notes;
}

interface ChainOrigin {
  timeMs: number;
  protocol?: number | undefined;
  /** The date selects only the day in the price file, as it did up to release 0.3.0. */
  keepsCalendar?: boolean;
  /** No node holds more than one oracle key, as up to release 0.4.0. */
  oneOracleKey?: boolean | undefined;
  /** The testnet exists, and keeps the names of its time zones. */
  exists?: boolean;
}

/**
 * Checks a description and plans its testnet, with ports from 1 up. Throws the codes of `presetOf` and of price
 * files.
 */
export async function planTestnet(
  description: TestnetDescription,
  { timeMs, protocol, keepsCalendar = false, oneOracleKey, exists = false }: ChainOrigin,
): Promise<Manifest> {
  if (!exists) requireIanaZonesIn([description.community?.plan.file, description.priceOptions]);

  const { config = null, objective, policyFile } = description;
  const chain = {
    preset: choosePreset(description),
    config,
    community: description.community ? copyForTestnet(description.community.plan) : undefined,
    protocol,
    miners: checkMiners(description.miners),
  };

  const { warmUpDays, startHour, date: givenDate } = chooseStart(description, chain);
  const date = keepsCalendar ? undefined : givenDate;
  const preset = presetOf({ ...chain, date, startHour });
  requirePolicySupport(description, preset);

  return createManifest({
    ...pickStoredOptions(description),
    ...chain,
    controller: description.controller,
    objective,
    policyFile: policyFile && resolve(policyFile),
    warmUpDays: description.prepareHomes && warmUpDays,
    date,
    startHour,
    seed: description.seed ?? DEFAULT_SEED,
    timeMs,
    portBase: 1,
    oneOracleKey,
    prices: (await loadRunPrices(preset, description))?.source ?? null,
    light: lightOf({ preset, config }, description),
  });
}

function listControlled(choice: ControllerChoice | undefined): string | undefined {
  return choice && (choice.members?.map(accountName).join(',') ?? 'all');
}

type Settings = Record<string, unknown>;

/** What a testnet was created with, by option. */
export function listSettings(manifest: Manifest): Settings {
  const { community, prices, nodes } = manifest;
  const lightNodes = nodes.filter(({ roles }) => roles.includes('light')).length;

  const derived: Record<DerivedName, unknown> = {
    preset: manifest.preset,
    config: manifest.config,
    community: community && JSON.stringify(copyForTestnet(community)),
    seed: manifest.seed,
    prosumers: lightNodes,
    nodesPerProcess: lightNodes === 0 ? undefined : manifest.nodesPerProcess,
    policy: manifest.policyFile ?? manifest.objective,
    controller: manifest.controller?.file,
    controllerMember: listControlled(manifest.controller),
    prices: prices && JSON.stringify(Object.entries({ ...prices, date: 0, fromMs: 0 }).sort()),
  };
  const { miners } = presetOf(manifest).community;
  const implied = { miners, agents: true, protectMembers: true, warmUpDays: 0, date: prices?.date };
  return { ...derived, ...implied, ...pickStoredOptions(manifest) };
}

/** Names each setting that a description states, and that the `existing` testnet does not have. */
export async function describeGivenChanges(
  description: TestnetDescription,
  existing: Manifest,
): Promise<string[]> {
  const { policyFile, community } = description;
  const prices =
    description.prices === undefined ? null : await loadRunPrices(presetOf(existing), description);
  const loaded = listSettings({ ...existing, community: community?.plan, prices: prices?.source ?? null });

  const held = listSettings(existing);
  const asked: Settings = {
    ...description,
    community: loaded.community,
    prices: loaded.prices,
    policy: policyFile === undefined ? description.objective : resolve(policyFile),
    controller: description.controller?.file,
    controllerMember: listControlled(description.controller),
    date: description.date ?? prices?.source.date,
  };
  const stated = Object.keys({ ...held, ...pickStoredOptions(description) }).filter(
    (name) => asked[name] != null,
  );
  return describeChanges(held, { ...held, ...Object.fromEntries(stated.map((name) => [name, asked[name]])) });
}

/** Settings whose values are whole documents, too long for a message. */
const UNQUOTED = new Set(['config', 'community', 'prices']);

/** Names each setting that differs, with the value that the testnet has: `--seed (42, not 7)`. */
export function describeChanges(held: Settings, asked: Settings): string[] {
  return Object.keys({ ...held, ...asked })
    .filter((name) => !isDeepStrictEqual(held[name], asked[name]))
    .map((name) => {
      const values = UNQUOTED.has(name) ? '' : ` (${held[name] ?? 'unset'}, not ${asked[name] ?? 'unset'})`;
      return `--${spellFlag(name)}${values}`;
    });
}
