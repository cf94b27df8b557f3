/** Warnings about a node that is cut off, or that others cannot reach. */

import type { HeaderNode } from '../../chain/consensus/header-chain.ts';
import { DIAL_RESULTS, type SeedStatus } from '../../platform/p2p/addresses/dial-results.ts';
import type { NetworkDiagnosis } from '../../platform/p2p/interface.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { blameRefusal, findBlockingRefusal, type RefusalAccess } from '../access/open-refusals.ts';
import { BAN_RESULTS, explainBans } from '../access/own-bans.ts';
import { hasFellowMiners } from '../access/sync-report.ts';
import type { NetworkHealth } from '../rpc/schema/node.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

/** Leaves time for the first dials, and for a peer's restart. */
const ALONE_MS = MINUTE_MS;
/** A home hears of a new address within 90 s. */
const UNREACHED_MS = 3 * MINUTE_MS;
const MAX_BLOCKS_SEARCHED = 200;
const RELAY_FAILURES = 3;
const MAX_SEEDS_NAMED = 3;

type NetworkAccess = Pick<NodeAccess, 'network' | 'config'> & RefusalAccess;

export const withoutPeerId = (address: string): string => address.replace(/\/p2p\/[^/]*$/, '');

function describeSeed({ result, through }: SeedStatus): string {
  if (through === undefined) return DIAL_RESULTS[result].text;

  const other = withoutPeerId(through.address).slice(0, 256);
  return `connected through another address (${through.isInbound ? `incoming connection from ${other}` : other})`;
}

/** `banRemedy` is set if the node knows why it and its peers have banned each other. */
function adviseOnSeed({ result, addedPeerId }: SeedStatus, banRemedy: string | undefined): string | null {
  const { remedy } = DIAL_RESULTS[result];
  if (remedy === null) return null;
  if (banRemedy !== undefined && BAN_RESULTS.includes(result)) return banRemedy;

  if (addedPeerId !== undefined)
    return `${remedy}; or forget this added address: wattmesh peers drop ${addedPeerId}`;
  return result === 'refused' ? `${remedy}; if it has moved: wattmesh peers add ADDRESS` : remedy;
}

function summarise(access: NetworkAccess, { seeds, peers }: NetworkDiagnosis): NetworkHealth {
  const refusedHeight = findBlockingRefusal(access)?.height;
  const bans = peers === 0 ? explainBans(access) : undefined;
  const banRemedy = refusedHeight === undefined ? bans?.remedy : blameRefusal(refusedHeight);

  return {
    peers,
    refusedHeight,
    bans,
    needsPeers: seeds.length > 0 || hasFellowMiners(access),
    seeds: seeds.map((seed) => ({
      address: seed.address.slice(0, 256),
      result: seed.result,
      detail: describeSeed(seed),
      remedy: adviseOnSeed(seed, banRemedy),
    })),
  };
}

export function explainNoPeers({ seeds, refusedHeight, bans }: NetworkHealth): Warning {
  const named = seeds
    .slice(0, MAX_SEEDS_NAMED)
    .map((seed) => `seed node ${withoutPeerId(seed.address)}: ${seed.detail}`);
  const cause = seeds.length === 0 ? 'it has no seeds, and no node connects to it' : named.join('; ');
  const fallback =
    seeds.length === 0
      ? 'start the other nodes, or add a reachable node: wattmesh peers add ADDRESS'
      : "wait half a minute for the first dial, then check this computer's internet connection";
  const advice = bans?.remedy ?? seeds.find(({ remedy }) => remedy !== null)?.remedy ?? fallback;

  return {
    code: 'NO_PEERS',
    message: `this node has no peers, so it neither trades nor follows the community's chain: ${bans?.detail ?? cause}`,
    remedy: refusedHeight === undefined ? advice : blameRefusal(refusedHeight),
  };
}

/** The other members that mined in the chain's last `spanMs`. */
function countActiveMiners({ core, config }: NetworkAccess, spanMs: number): number {
  const tip = core.chain.tip();
  const authors = new Set<number>();

  let block: HeaderNode | null = tip;
  while (block && block.height > Math.max(0, tip.height - MAX_BLOCKS_SEARCHED)) {
    if (tip.timestampMs - block.timestampMs > spanMs) break;
    if (block.author !== config.member) authors.add(block.author);
    block = block.parent;
  }

  return authors.size;
}

function explainUnreached({ config }: NetworkAccess, { announced }: NetworkDiagnosis): Warning {
  const isLocal = /^(?:127\.|::1$|localhost$)/.test(config.p2p.host);
  return {
    code: 'ADDRESS_UNREACHED',
    message: `no member connects to ${announced.join(' or ')}, so other homes can neither reach this node nor use it as a relay`,
    remedy: isLocal
      ? `this node listens only on ${config.p2p.host}: set p2p.host to "*" and restart`
      : "forward that TCP port from the router to p2p.port, and check the firewall and that the address is the router's public one; or remove p2p.announce",
  };
}

function checkRoutes({ relayFailure, portMappingFailure }: NetworkDiagnosis): Warning[] {
  const warnings: Warning[] = [];
  if (relayFailure !== null && relayFailure.count >= RELAY_FAILURES) {
    warnings.push({
      code: 'RELAY_FAILING',
      message: `the last ${relayFailure.count} connections through a relay failed, so this node cannot negotiate with homes behind routers: ${relayFailure.error.slice(0, 300)}`,
      remedy: 'run wattmesh doctor on the reachable nodes, and update Wattmesh there and in the other homes',
    });
  }

  if (portMappingFailure !== null) {
    warnings.push({
      code: 'PORT_MAPPING_FAILED',
      message: `the router does not forward the announced port by UPnP: ${portMappingFailure.cause.slice(0, 300)}`,
      remedy: portMappingFailure.remedy,
    });
  }
  return warnings;
}

/** Call `warnings` regularly: it measures how long a condition has lasted. */
export function trackNetwork(access: NetworkAccess, monoMs: () => number = () => performance.now()) {
  let connectedMs = monoMs();
  let dialledMs = monoMs();

  return {
    health(): NetworkHealth | undefined {
      const diagnosis = access.network.diagnose?.();
      return diagnosis && summarise(access, diagnosis);
    },
    warnings(): Warning[] {
      const diagnosis = access.network.diagnose?.();
      if (diagnosis === undefined) return [];

      const nowMs = monoMs();
      const health = summarise(access, diagnosis);
      if (diagnosis.peers > 0) connectedMs = nowMs;
      if (diagnosis.peers === 0 || diagnosis.isDialled) dialledMs = nowMs;

      if (health.needsPeers && nowMs - connectedMs >= ALONE_MS) return [explainNoPeers(health)];

      // Nobody dials a node that has itself dialled everyone who is online.
      const isUnreached =
        diagnosis.announced.length > 0 &&
        nowMs - dialledMs >= UNREACHED_MS &&
        countActiveMiners(access, nowMs - dialledMs) > diagnosis.directConnections;
      return [...(isUnreached ? [explainUnreached(access, diagnosis)] : []), ...checkRoutes(diagnosis)];
    },
  };
}
