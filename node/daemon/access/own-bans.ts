/** A node's automatic bans, as the reason why it has no peers. */

import type { SeedStatus } from '../../platform/p2p/addresses/dial-results.ts';
import { countText } from '../../platform/util/text.ts';
import type { NetworkHealth } from '../rpc/schema/node.ts';
import type { NodeAccess } from './node-access.ts';

export type BanAccess = Pick<NodeAccess, 'network' | 'config'>;

/** How a dial ends if one side has banned the other. */
export const BAN_RESULTS: readonly SeedStatus['result'][] = ['blocked', 'closed', 'handshake-failed'];

/** The core begins the reason of a ban with the code of the broken rule. */
const BLOCK_RULE = /^BLOCK_/;
const MAX_REASON_LENGTH = 300;

/** The ban of a stranger must not hide that no seed can be reached. */
function areUnreachable(seeds: readonly SeedStatus[]): boolean {
  const wasReached = ({ result }: SeedStatus) => result === 'connected' || BAN_RESULTS.includes(result);
  return seeds.length > 0 && !seeds.some(wasReached);
}

function suggestComparison({ config }: BanAccess): string {
  if (config.roles.includes('light')) return 'check that this node runs the same build as the full nodes';
  return config.lab === null
    ? "find where this node's rules differ from a peer's, giving both by folder or URL: wattmesh chain compare NODE NODE"
    : `find where this node's rules differ from a peer's: wattmesh chain compare ${config.name} NODE`;
}

/** For a node that lacks peers. Undefined unless its own bans explain that. */
export function explainBans(access: BanAccess): NetworkHealth['bans'] {
  const diagnosis = access.network.diagnose?.();
  if (diagnosis === undefined || areUnreachable(diagnosis.seeds)) return undefined;

  const bans = access.network.bans().filter(({ by }) => by === 'node');
  if (bans.length === 0) return undefined;

  const overRule = bans.findLast(({ reason }) => BLOCK_RULE.test(reason));
  const reason = (overRule ?? bans.at(-1)!).reason.slice(0, MAX_REASON_LENGTH);
  const advice = overRule === undefined ? 'run wattmesh doctor on the peers' : suggestComparison(access);
  return {
    detail: `it has banned ${countText(bans.length, 'peer')} (${reason})`,
    remedy: `${advice}; the bans end by themselves, and are listed by wattmesh peers --banned`,
  };
}
