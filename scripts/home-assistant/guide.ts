/** What the Home Assistant guide promises, read from the page. Its settings are in `metering/testing/guide.ts`. */
import { readFileSync } from 'node:fs';

const guide = readFileSync(new URL('../../docs/guides/home-assistant.md', import.meta.url), 'utf8');

export const TESTED_VERSION = /tested with Home Assistant (\d+\.\d+\.\d+)/.exec(guide)![1]!;

/** The unit of each entity, by its id. */
export const GUIDE_UNITS = new Map(
  [...guide.matchAll(/^\| `(sensor\.\w+)` \| (\S+) \|/gm)].map(([, id, unit]) => [id!, unit!]),
);

export const BROKER_SETTINGS = /^listener 1883[^`]*/m.exec(guide)![0];
export const BROKER_USERS = [...guide.matchAll(/mosquitto_passwd .*passwords (\S+)/g)].map(
  ([, user]) => user!,
);

export const nameSensor = (key: string): string => `sensor.wattmesh_p_0003_${key}`;
