/** The state of a node's links, as far as a user may need to act on it. */
import type { BookEntry } from './addresses/address-book.ts';
import { parseAddress } from './addresses/addresses.ts';
import type { DialResult, SeedStatus } from './addresses/dial-results.ts';
import type { RelayClient } from './dialling/relay.ts';
import type { NetworkDiagnosis } from './interface.ts';
import type { PeerParts } from './parts.ts';
import type { PortMapping } from './upnp/port-mapping.ts';

interface DiagnosisParts extends PeerParts {
  relays: RelayClient | null;
  portMapping: PortMapping | null;
}

function judgeSeed(
  { gate, admission, links }: DiagnosisParts,
  { peerId, lastResult }: BookEntry,
): DialResult {
  if (peerId === null) return lastResult;
  if (links.isUp(peerId)) return 'connected';
  if (gate.denies(peerId, 'outbound')) return 'blocked';
  return lastResult === 'closed' && admission.isRefused() ? 'not-member' : lastResult;
}

/** Finds the connection to a seed's node if none was made to the seed's address, which may then be wrong. */
function findOtherConnection(
  { node }: DiagnosisParts,
  { peerId, address }: BookEntry,
): SeedStatus['through'] {
  const open = node
    .getConnections()
    .filter(({ remotePeer }) => remotePeer.toString() === peerId)
    .map(({ remoteAddr, direction }) => ({
      address: remoteAddr.toString(),
      isInbound: direction === 'inbound',
    }));

  const isUsed = open.some(
    (link) => !link.isInbound && parseAddress(link.address)?.endpoint === address.endpoint,
  );
  return isUsed ? undefined : open[0];
}

/** Lists each seed and added address with the result of dialling it, except a seed that is this node itself. */
function listSeeds(parts: DiagnosisParts): SeedStatus[] {
  const added = parts.choices.listAdded();

  return [...new Set([...parts.settings.seeds, ...added])].flatMap((address) => {
    const parsed = parseAddress(address);
    if (parsed === null) return [{ address, result: 'invalid' }];

    const entry = parts.book.find(parsed);
    if (entry === undefined) return [];

    const result = judgeSeed(parts, entry);
    const through = result === 'connected' ? findOtherConnection(parts, entry) : undefined;
    const origin = added.includes(address) && { addedPeerId: parsed.peerId! };
    return [{ address, result, ...origin, ...(through && { through }) }];
  });
}

export function diagnoseNetwork(parts: DiagnosisParts): NetworkDiagnosis {
  const { settings, node, links, relays } = parts;
  const direct = node.getConnections().filter((connection) => connection.direct);
  return {
    seeds: listSeeds(parts),
    peers: links.upPeers().length,
    directConnections: direct.length,
    announced: settings.announce,
    isDialled: direct.some(({ direction }) => direction === 'inbound'),
    relayFailure: relays?.failure() ?? null,
    portMappingFailure: parts.portMapping?.failure() ?? null,
  };
}
