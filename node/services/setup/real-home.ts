/** Settings and guards that keep simulated data out of a founded community's bills. */
import { randomBytes } from 'node:crypto';
import type { HomeConfig } from '../../config/node-config.ts';

/** The `household` and `metering` sections of a real home. The agent does not count on controlling the battery. */
export function realHomeSettings(home: HomeConfig) {
  const seed = String(randomBytes(6).readUIntBE(0, 6));
  return { household: { seed, home, battery: 'greedy', batteryTrading: false }, metering: {} } as const;
}
