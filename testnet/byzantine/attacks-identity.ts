/** Identity attacks: Sybils, peers of another chain and forged addresses. */

import { setTimeout as delay } from 'node:timers/promises';
import {
  encodeAddresses,
  MAX_ADVERTISED_ADDRESSES,
} from '../../node/platform/p2p/addresses/address-frame.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import { createNames } from '../../node/platform/p2p/names.ts';
import { type PortRange, reservePorts } from '../setup/ports.ts';
import { type Arena, type Attack, type AttackResult, PROMPT_BAN } from './attack.ts';
import { NOTHING, statusBytes } from './attacks-sync.ts';
import type { Answer, HostilePeer } from './peer.ts';
import { randomBytes } from './tools.ts';
import { waitFor } from './view.ts';

const SYBILS = 40;
const DEAD_PORTS = 100;

let deadPorts: Promise<PortRange> | undefined;

/** The first of the ports that invented addresses name. This process holds them, so that no real service is dialled. */
async function reserveDeadPorts(): Promise<number> {
  deadPorts ??= reservePorts(DEAD_PORTS);
  return (await deadPorts).base;
}

/** Unreachable addresses with invented peer ids. */
function inventedAddresses(arena: Arena, portBase: number): Uint8Array {
  return encodeAddresses(
    Array.from({ length: MAX_ADVERTISED_ADDRESSES }, () => {
      const { peerId } = identityFromSeed(randomBytes(arena.rng, 32));
      return `/ip4/127.0.0.1/tcp/${portBase + arena.rng.below(DEAD_PORTS)}/p2p/${peerId}`;
    }),
  );
}

/** Responds honestly except for the peer addresses. */
function answerWithFakeAddresses(arena: Arena, protocol: string, portBase: number): Answer {
  if (protocol === 'peers') return inventedAddresses(arena, portBase);
  return protocol === 'status' ? statusBytes(arena) : NOTHING;
}

async function sybils(arena: Arena): Promise<AttackResult> {
  const portBase = await reserveDeadPorts();
  const sinceMs = performance.now();
  const crowd: HostilePeer[] = [];
  for (let i = 0; i < SYBILS; i++) {
    crowd.push(
      await arena.create({ answer: (protocol) => answerWithFakeAddresses(arena, protocol, portBase) }),
    );
  }

  const results = await Promise.allSettled(crowd.map((peer) => peer.connect()));
  await delay(3000, undefined, { signal: arena.signal });

  const connected = results.filter(({ status }) => status === 'fulfilled').length;
  const standing = crowd.filter((peer) => peer.isOpen()).length;
  return {
    sent: SYBILS,
    sinceMs,
    culprit: null,
    outcome: 'ignored',
    detail: `${connected} of ${SYBILS} identities connected, ${standing} still connected`,
  };
}

/** A peer whose protocols carry the name of another chain. */
async function wrongChain(arena: Arena): Promise<AttackResult> {
  const culprit = await arena.create({ names: createNames('another-chain') });
  const sinceMs = performance.now();
  await culprit.connect().catch(() => {});

  const closed = await waitFor(10_000, () => !culprit.isOpen(), arena.signal);
  const disconnectedAfterMs = closed ? performance.now() - sinceMs : null;
  return { sent: 1, sinceMs, culprit: null, outcome: closed ? 'refused' : 'ignored', disconnectedAfterMs };
}

/** Number of links among honest nodes at which none needs more peers. */
const WELL_LINKED = 40;
const POISONING_ATTEMPTS = 10;

/** Address poisoning advertises unreachable peers to keep the target dialling. */
async function poisonedAddresses(arena: Arena): Promise<AttackResult> {
  const portBase = await reserveDeadPorts();
  let sent = 0;
  const connectAndWait = async (): Promise<HostilePeer> => {
    const peer = await arena.create({
      answer(protocol) {
        if (protocol === 'peers') sent++;
        return answerWithFakeAddresses(arena, protocol, portBase);
      },
    });
    await peer.connect();
    await waitFor(6000, () => sent > 0, arena.signal);
    return peer;
  };

  // A node with enough peers requests addresses from one of them per minute, so the attack may see no request.
  const isWellLinked = (await arena.view.honestLinks()).size >= WELL_LINKED;
  const sinceMs = performance.now();
  let culprit = await connectAndWait();

  // Any other asks a random peer at doubling intervals, which begin again when a peer comes or goes.
  for (let attempt = 1; attempt < POISONING_ATTEMPTS && sent === 0 && !isWellLinked; attempt++) {
    await culprit.stop();
    culprit = await connectAndWait();
  }

  if (sent > 0)
    return { sent, sinceMs, culprit, detail: `${sent} lists of ${MAX_ADVERTISED_ADDRESSES} addresses` };
  if (!isWellLinked) return { sent, sinceMs, culprit, fault: 'the target sent no request' };

  const skip = 'the target has enough peers, so it asked the attacker for no addresses';
  return { sent, sinceMs, culprit, skip, detail: skip };
}

export const IDENTITY_ATTACKS: readonly Attack[] = [
  {
    name: 'sybils',
    threat: 'crowding out peers',
    description: 'forty identities from one host, each with a list of invented addresses',
    allows: ['ignored'],
    run: sybils,
  },
  {
    name: 'addresses-poisoned',
    threat: 'crowding out peers',
    description: 'lists of unreachable addresses',
    allows: ['ignored', 'penalised', 'banned'],
    run: poisonedAddresses,
  },
  {
    name: 'wrong-chain',
    threat: 'forged identity',
    description: 'a peer that speaks the protocols of another chain',
    allows: ['refused'],
    outWithinMs: 10_000,
    run: wrongChain,
  },
  {
    name: 'wrong-genesis',
    threat: 'forged identity',
    description: 'a peer with the same chain name but a different genesis',
    ...PROMPT_BAN,
    async run(arena) {
      let sent = 0;
      const genesisId = randomBytes(arena.rng, 32);
      const culprit = await arena.create({
        answer() {
          sent++;
          return statusBytes(arena, { genesisId });
        },
      });

      const sinceMs = performance.now();
      await culprit.connect();
      await waitFor(8000, () => !culprit.isOpen(), arena.signal);
      return { sent, sinceMs, culprit };
    },
  },
];
