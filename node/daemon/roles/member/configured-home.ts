/** The member's home: its registry entry combined with the node's local settings. */
import type { Home } from '../../../home/agent/interface.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { homeOf } from '../metering/household-meter.ts';

type Registered = Parameters<typeof homeOf>;

export function configuredHome(
  member: Registered[0],
  { config, model }: { readonly config: Pick<NodeConfig, 'household'>; readonly model?: Registered[1] },
): Home {
  const home = homeOf(member, model);
  return { ...home, batteryPowerW: config.household?.batteryPowerW ?? home.batteryPowerW };
}
