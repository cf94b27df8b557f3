/** Handlers of `net_*`. */
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { nameOf, type Queries } from './queries.ts';

type NetHandlers = Pick<RpcHandlers, 'net_bans' | 'net_peers' | 'net_propagation' | 'net_traffic'>;

export function netHandlers({ access }: Queries): NetHandlers {
  return {
    net_bans: () =>
      access.network.bans().map(({ peerId, reason, untilMs }) => ({
        peerId,
        reason: reason.slice(0, 200),
        untilMs: Math.floor(untilMs),
      })),
    net_propagation() {
      const own = access.config.member;
      const blocks = access
        .arrivals()
        .filter(({ author }) => author !== own)
        .map(({ height, hash, author, delayMs }) => ({ height, hash, author: nameOf(author), delayMs }));

      const sorted = blocks.map(({ delayMs }) => delayMs).sort((a, b) => a - b);
      return {
        medianMs: sorted[Math.floor((sorted.length - 1) / 2)] ?? null,
        slowestMs: sorted.at(-1) ?? null,
        blocks,
      };
    },
    net_traffic: () => access.network.traffic(),
    net_peers: () =>
      access.network.peers().map((peer) => ({
        peerId: peer.peerId,
        address: peer.address,
        direction: peer.direction,
        connectedAtMs: Math.floor(peer.connectedAtMs),
        agent: peer.agent,
        meshTopics: peer.meshTopics,
        score: Math.round(peer.score),
        rttMs: peer.rttMs === null ? null : Math.round(peer.rttMs),
      })),
  };
}
