/** Handlers of `net_*`. */
import { WattmeshError } from '../../platform/util/errors.ts';
import type { HandlersOf } from '../rpc/schema/methods.ts';
import { nameOf, type Queries } from './queries.ts';

export function netHandlers({ access }: Queries): HandlersOf<'net'> {
  return {
    net_addPeer({ address }) {
      // The copy that shows an ended testnet has the keys of its original, and must meet no other node.
      if (access.config.review) {
        throw new WattmeshError({
          code: 'TESTNET_ENDED',
          message: 'this testnet has ended, and its node takes no peers',
          remedy: 'start a testnet: wattmesh testnet up',
        });
      }
      return access.network.controls.add(address);
    },
    net_dropPeer: ({ peerId }) => access.network.controls.drop(peerId),
    net_banPeer: ({ peerId, durationMs }) => access.network.controls.ban(peerId, durationMs ?? null),
    net_unbanPeer: ({ peerId }) => access.network.controls.unban(peerId),
    net_bans: () =>
      access.network.bans().map(({ peerId, by, reason, untilMs }) => ({
        peerId,
        by,
        reason: reason.slice(0, 200),
        untilMs: untilMs === null ? null : Math.floor(untilMs),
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
        rttAgeMs: peer.rttAgeMs === null ? null : Math.round(peer.rttAgeMs),
        isSilent: peer.isSilent,
      })),
  };
}
