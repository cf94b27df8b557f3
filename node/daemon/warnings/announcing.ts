/** Warns a regulator node that cannot announce the incentives of its built-in policy. */

import { isProven } from '../../chain/core/light/proven-state.ts';
import { authoritiesOf, indexOfKey } from '../../chain/protocol/authorities.ts';
import { rulesOfState } from '../../chain/protocol/versions.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { hasAnnouncingObjective } from '../roles/policy/objective-regulator.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** Null if this node can sign and submit announcements by itself. */
export function whyCannotAnnounce(access: NodeAccess): string | null {
  if (access.regulator === undefined) return 'it has no regulator key';
  if (access.config.roles.includes('light')) return 'it is a light node';

  const { regulators, regulatorThreshold } = authoritiesOf(genesisOf(access), tipState(access));
  if (indexOfKey(regulators, access.regulator.publicKey) < 0) return "its key is not one of the regulator's";
  return regulatorThreshold > 1 ? `it holds 1 of the ${regulatorThreshold} regulator keys needed` : null;
}

function warnOfNodePolicy(access: NodeAccess): Warning[] {
  const cause =
    whyCannotAnnounce(access) ??
    (rulesOfState(tipState(access)).announcesIncentives ? null : "the chain's protocol is older than 7");
  if (cause === null) return [];

  return [
    {
      code: 'INCENTIVES_NOT_ANNOUNCED',
      message: `this node announces no levies for ${access.config.nodePolicy}: ${cause}`,
      remedy:
        'remove "nodePolicy" from node.json; it needs protocol 7, and a full node whose regulator key can sign alone',
    },
  ];
}

export function announcingWarnings(access: NodeAccess): Warning[] {
  if (access.config.nodePolicy !== undefined) return warnOfNodePolicy(access);

  const state = tipState(access);
  if (access.regulator === undefined || !isProven(state) || !hasAnnouncingObjective(state)) return [];

  const cause = whyCannotAnnounce(access);
  if (cause === null) return [];
  return [
    {
      code: 'INCENTIVES_NOT_ANNOUNCED',
      message: `this node announces no levies or rewards for the community's objective: ${cause}`,
      remedy: 'run a full node whose regulator key can sign alone, or change the objective to "none"',
    },
  ];
}
