/** Implements `wattmesh config`; loaded on demand. */
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import {
  type Origin,
  originOf,
  originText,
  readNodeConfig,
  SETTINGS,
  variableOf,
} from '../../../inputs/config/layers.ts';
import { tableLines } from '../../../outputs/reports/terminal/table.ts';
import { ENVIRONMENT_VARIABLES } from '../../environment.ts';
import type { FolderArguments } from '../../options.ts';
import { printNote, printResult } from '../../output.ts';
import { resolveDataDir } from '../../paths.ts';

type ConfigArguments = FolderArguments & { set: string[] | undefined };

interface Row {
  setting: string;
  value: unknown;
  origin: Origin;
}

function read({ dataDir, set }: ConfigArguments) {
  const { config: path } = dataFolder(resolveDataDir(dataDir));
  return { path, ...readNodeConfig({ path, env: process.env, settings: set ?? [] }) };
}

/** The value at a dotted path; undefined if a parent is null. */
function valueAt(config: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((value, key) => (value as Record<string, unknown> | null)?.[key], config);
}

/** Every setting with its value and origin. A null section yields a single row. */
export function rowsOf({ config, origins }: ReturnType<typeof readNodeConfig>): Row[] {
  const rows = new Map<string, Row>();
  for (const path of SETTINGS.keys()) {
    const keys = path.split('.');
    const at = keys.findIndex((_, i) => valueAt(config, keys.slice(0, i + 1).join('.')) === null);
    const setting = at < 0 ? path : keys.slice(0, at + 1).join('.');
    rows.set(setting, {
      setting,
      value: valueAt(config, setting) ?? null,
      origin: originOf(origins, setting),
    });
  }
  return [...rows.values()];
}

export function show(args: ConfigArguments & { origin: boolean }): void {
  const layered = read(args);
  const rows = rowsOf(layered);
  printResult(args.json, args.origin ? rows : layered.config, () =>
    tableLines(
      args.origin ? ['SETTING', 'VALUE', 'SOURCE'] : ['SETTING', 'VALUE'],
      rows.map(({ setting, value, origin }) => [
        setting,
        JSON.stringify(value),
        ...(args.origin ? [originText(origin)] : []),
      ]),
    ),
  );
}

/** Unknown WATTMESH_* variables, such as misspelt settings. */
export function unknownVariables(env: Readonly<Record<string, string | undefined>>): string[] {
  const known = new Set([...[...SETTINGS.keys()].map(variableOf), ...Object.keys(ENVIRONMENT_VARIABLES)]);
  return Object.keys(env).filter((name) => name.startsWith('WATTMESH_') && !known.has(name));
}

/** Throws CONFIG_MISSING, CONFIG_INVALID, CONFIG_KEY_UNKNOWN. */
export function check(args: ConfigArguments): void {
  const { path, origins } = read(args);
  const strange = unknownVariables(process.env);
  for (const name of strange) printNote(`unknown setting ${name} is ignored`);
  const count = (layer: Origin['layer']) =>
    [...origins.values()].filter((origin) => origin.layer === layer).length;
  const counts = { file: count('file'), environment: count('environment'), flag: count('flag') };
  printResult(args.json, { ok: true, path, settings: counts, unknownVariables: strange }, () => [
    `${path} is valid: ${counts.file} settings from the file, ${counts.environment} from the environment, ${counts.flag} from the command line.`,
  ]);
}
