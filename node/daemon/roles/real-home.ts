/** Settings and guards that keep simulated data out of a founded community's bills. */
import { randomBytes } from 'node:crypto';
import type { Genesis } from '../../chain/protocol/types.ts';
import type { HomeConfig, NodeConfig } from '../../inputs/config/node-config.ts';
import { type Clock, chainClock } from '../../platform/time/clock.ts';
import { WattmeshError } from '../../platform/util/errors.ts';

/** The `household` and `metering` sections of a real home. The agent does not assume that it controls the battery. */
export function realHomeSettings(home: HomeConfig) {
  const seed = String(randomBytes(6).readUIntBE(0, 6));
  return { household: { seed, home, battery: 'greedy', batteryTrading: false }, metering: {} } as const;
}

/** Whether the node belongs to a founded community and is not in development mode. */
export function forbidsSimulation(config: Partial<Pick<NodeConfig, 'dev'>>, genesis: Genesis): boolean {
  return genesis.membersOnly === true && config.dev !== true;
}

/** Throws CONFIG_INVALID if a founded community's node would run on a paced clock. */
export function requireRealTime(genesis: Genesis, clock: Clock = chainClock): void {
  if (genesis.membersOnly !== true || clock.pace() === null) return;

  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: "a founded community's chain keeps real time, so a testnet cannot pace it",
    remedy: 'start the node by itself: wattmesh start',
  });
}

/** Throws CONFIG_INVALID if the node would report a simulated home to a founded community. */
export function requireRealMeter(config: NodeConfig, genesis: Genesis): void {
  if (!forbidsSimulation(config, genesis) || config.household === null || config.metering !== null) return;
  throw new WattmeshError({
    code: 'CONFIG_INVALID',
    message: 'metering is not set, and a founded community does not bill simulated homes',
    remedy: 'set "metering": {} in node.json and connect the meter (docs/guides/meters.md)',
  });
}
