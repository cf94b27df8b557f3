/** Peer admission rules, derived from the genesis and the configuration. */

import { Genesis } from '../../chain/protocol/types.ts';
import { PROTOCOLS } from '../../chain/protocol/wire.ts';
import type { NodeConfig } from '../../inputs/config/node-config.ts';
import type { Membership, NetworkOptions } from '../../platform/p2p/interface.ts';
import { DEFAULT_MAX_CONNECTIONS } from '../../platform/p2p/settings.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import { type ApplicantServer, answerApplicant } from '../setup/admission/applicant-server.ts';
import { claimedWork, createRoster } from '../setup/admission/roster.ts';
import { membershipSigners } from '../setup/admission/signers.ts';
import { PACKED_FOLLOW } from '../store/light/packed-follow.ts';
import { isLight, type LiveNode } from './assembly.ts';

/** Network options for the allowed peers and the length of a ban. Omitted settings keep the network's defaults. */
export function admissionOf({ p2p }: NodeConfig): Pick<NetworkOptions, 'admits' | 'banMs'> {
  const { allowedPeers, banMinutes } = p2p;
  const allowed = new Set(allowedPeers);
  return {
    ...(allowedPeers === undefined ? {} : { admits: (peerId) => allowed.has(peerId) }),
    ...(banMinutes === undefined ? {} : { banMs: banMinutes * MINUTE_MS }),
  };
}

type AdmittingNode = Pick<LiveNode, 'assembly' | 'chain' | 'runtime'>;

/** A reachable member may be the only peer of every home behind a router. */
const RELAY_MAX_CONNECTIONS = 512;
/** A light node dials three full nodes. Twice as many leave room for an uneven spread, or for miners that are down. */
const CONNECTIONS_PER_HOME = 6;

function chooseMaxConnections({ assembly: { config }, chain }: AdmittingNode, servesRelay: boolean): number {
  if (config.p2p.maxConnections !== undefined) return config.p2p.maxConnections;

  const least = servesRelay ? RELAY_MAX_CONNECTIONS : DEFAULT_MAX_CONNECTIONS;
  if (isLight(config)) return least;

  const { state } = chain.core.chain.execution(chain.core.chain.tip());
  const homesPerMiner = Math.ceil(state.memberCount() / state.miners().length);
  return Math.max(least, DEFAULT_MAX_CONNECTIONS + CONNECTIONS_PER_HOME * homesPerMiner);
}

function buildMembership(node: AdmittingNode, peerId: string, offer: Uint8Array | null): Membership {
  const { core } = node.chain;
  const { genesis, genesisRoot, verifier } = core.chain.rules;
  const checks = { genesisRoot, verifier, statusOf: createRoster(core.chain) };

  const server: ApplicantServer = {
    ...checks,
    core,
    peerId,
    seeds: node.assembly.config.p2p.seeds,
    offer,
    isLight: isLight(node.assembly.config),
    submit: (transaction) => node.runtime().relay(transaction),
  };

  return {
    ...checks,
    genesisBytes: Genesis.serialize(genesis),
    signers: membershipSigners(node.assembly.keys),
    work: () => claimedWork(core.chain),
    downloadProtocols: [...PROTOCOLS, 'follow', PACKED_FOLLOW, 'checkpoint'],
    answerApplicant: (from, request) => answerApplicant(server, from, request),
  };
}

/** A community that began on protocol 5 has no such field in its genesis, and uses the setting. */
export function isMembersOnly({ p2p }: NodeConfig, genesis: Genesis): boolean {
  return genesis.membersOnly === true || p2p.membersOnly === true;
}

/** Network options for access to the chain and its encoded genesis (`offer`), and for serving or using relays. */
export function accessOf(
  node: AdmittingNode,
  peerId: string,
  offer: Uint8Array | null,
): Pick<NetworkOptions, 'membership' | 'genesis' | 'servesRelay' | 'usesRelays' | 'maxConnections'> {
  const { config } = node.assembly;
  const { listen = true, relay, announce } = config.p2p;
  const isClosed = isMembersOnly(config, node.chain.document.genesis);
  const servesRelay = listen && (relay ?? (isClosed && !isLight(config)));

  return {
    ...(isClosed ? { membership: buildMembership(node, peerId, offer) } : { genesis: offer }),
    servesRelay,
    maxConnections: chooseMaxConnections(node, servesRelay),
    usesRelays: !listen || (isClosed && announce.length === 0),
  };
}
