/** Puts a replacement meter into `node.json`. */
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readJsonText } from '../../../inputs/config/json-text.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { MeteringConfig } from '../../../inputs/config/metering-config.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { readText } from '../../document-files.ts';
import { writeSettings } from './write-settings.ts';

/** Validates the change and returns the function that writes it; null: nothing changes. Throws USAGE, CONFIG_*. */
export function prepareMeterSettings(
  dataDir: string | null,
  args: Record<'meterId' | 'meterKey', string | undefined>,
): (() => void) | null {
  const { meterId, meterKey } = args;
  if (meterId === undefined && meterKey === undefined) return null;
  if (meterId === undefined || dataDir === null) {
    throw usageError(
      "changing the meter's settings needs --meter-id and --data-dir",
      "give a new id and the node's data folder",
    );
  }
  const path = dataFolder(dataDir).config;
  readNodeConfig({ path, env: process.env, settings: [] });
  const file = readJsonText(readText(path)).value as { metering?: { meters?: { id: string }[] } | null };
  const [old, ...others] = file.metering?.meters ?? [];
  if (old?.id === meterId)
    throw usageError(`the old meter has the id ${meterId}`, 'choose another --meter-id');
  const meter = {
    ...old,
    id: meterId,
    key: meterKey?.toLowerCase() ?? null,
    importOffsetWh: 0,
    exportOffsetWh: 0,
  };
  const meters = [meter, ...others];
  if (!MeteringConfig.safeParse({ meters }).success) {
    throw usageError(
      '--meter-id or --meter-key is invalid',
      'use an unused id of letters, digits, - and _, and a key of 64 hex digits',
    );
  }
  return () => writeSettings(path, { metering: { ...file.metering, meters } });
}
