/** Enforces admission on every stream, in both directions. A protocol that is not listed here is for members only. */
import type { Stream, StreamMiddleware } from '@libp2p/interface';
import type { Node } from '../node.ts';
import { ADMISSION_PROTOCOL_ID, type Admission } from './admission.ts';
import { GENESIS_PROTOCOL_ID } from './genesis-protocol.ts';

const PUBLIC_PROTOCOLS = [ADMISSION_PROTOCOL_ID, GENESIS_PROTOCOL_ID];
const LINK_PROTOCOLS = ['/ipfs/id/1.0.0', '/ipfs/ping/1.0.0'];

function allowsSource({ protocol, direction }: Stream, downloadIds: readonly string[]): boolean {
  if (LINK_PROTOCOLS.includes(protocol)) return true;
  // Gossip streams are one-way: an inbound one reveals nothing, and the peer drops a link without it.
  return direction === 'inbound' ? protocol.startsWith('/meshsub/') : downloadIds.includes(protocol);
}

/**
 * Refuses the streams that a peer's standing does not allow. `downloadIds`: the protocols that may be requested from a
 * source.
 */
export function guardStreams(node: Node, admission: Admission, downloadIds: readonly string[]): void {
  const guard: StreamMiddleware = async (stream, connection, next) => {
    if (!PUBLIC_PROTOCOLS.includes(stream.protocol)) {
      await admission.whenHandshakeEnds(connection);
      const standing = admission.standing(connection);
      const isAllowed = standing === 'member' || (standing === 'source' && allowsSource(stream, downloadIds));
      if (!isAllowed) throw new Error(`${stream.protocol} is for members only`);
    }
    next(stream, connection);
  };
  node.use(guard);
}
