/** Fails a testnet in which one of its own nodes took another for a misbehaving peer, even if the ban has ended. */
import { deriveNames } from '../../node/inputs/community/node-names.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { countText } from '../../node/platform/util/text.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

export interface OwnBan {
  node: string;
  peer: string;
  reason: string;
  fromMs: number;
  untilMs: number | null;
}

/** The automatic bans between the testnet's own nodes, without those that ended before a watch began. */
export function listAutomaticBans(evidence: Evidence): OwnBan[] {
  const { manifest, verification, sinceMs = 0 } = evidence;
  const bans = listActivities(evidence)
    .flatMap(
      ({ node, activity }) =>
        activity.history?.automaticBans?.map((ban) => ({ ...ban, node: node.name })) ?? [],
    )
    .filter(({ untilMs }) => (untilMs ?? Infinity) >= Math.floor(sinceMs));
  if (bans.length === 0) return [];

  // The id of an added node does not derive from the seed, so only that node can tell it.
  const names = new Map([
    ...manifest.nodes.map((node) => [deriveNames(manifest.seed, node).peerId, node.name] as const),
    ...verification.nodes.map(({ peerId, name }) => [peerId, name] as const),
  ]);
  return bans.flatMap(({ peerId, ...ban }) => {
    const peer = names.get(peerId);
    return peer === undefined ? [] : { ...ban, peer };
  });
}

export function checkBans(evidence: Evidence, bans: readonly OwnBan[]): Check {
  const served = listActivities(evidence).filter(({ activity }) => activity.history?.automaticBans);
  const texts = [...Map.groupBy(bans, ({ peer, reason }) => `${peer} (${reason})`)].map(
    ([banned, same]) => `${listNames([...new Set(same.map(({ node }) => node))])} banned ${banned}`,
  );

  return concludeCheck('no node banned another by itself', {
    observed: served.length,
    evidence: countText(served.length, 'node'),
    failure: listNames(texts),
    nodes: bans.flatMap(({ node, peer }) => [node, peer]),
    skip: 'no node serves its list of bans',
  });
}
