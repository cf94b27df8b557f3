/** Warnings about protocol upgrades. */

import { findUnsupportedUpgrade } from '../../chain/market/upgrade.ts';
import { rulesOfState } from '../../chain/protocol/versions.ts';
import { calendarText } from '../../platform/time/local-time.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { activationDateMs } from '../access/protocol-status.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

export function installRemedy(version: number): string {
  return `install a Wattmesh release that supports protocol ${version} and restart the node on the same data folder`;
}

/** Needs a proven state. */
export function upgradeWarnings(access: NodeAccess): Warning[] {
  const genesis = genesisOf(access);
  const state = tipState(access);

  const upgrade = findUnsupportedUpgrade(genesis, state);
  if (upgrade !== null) {
    const time = calendarText(activationDateMs(genesis, upgrade), 'UTC');
    const message = `this software does not support protocol ${upgrade.version}, scheduled from step ${upgrade.fromStep}: the node stops at ${time}`;
    return [{ code: 'PROTOCOL_UNSUPPORTED', message, remedy: installRemedy(upgrade.version) }];
  }

  const problem = access.upgrade?.problem();
  if (!problem || rulesOfState(state).schedulesUpgrades) return [];
  return [
    {
      code: 'UPGRADE_FILE',
      message: `this miner ignores its upgrade.json: ${problem.message}`,
      remedy: 'install a valid copy: wattmesh upgrade install FILE',
    },
  ];
}
