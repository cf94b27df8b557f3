/** Lists the authorities and builds the decrees that change them. */

import { VOTE_WINDOW } from '../../chain/consensus/conflicts.ts';
import { listNewestByAuthor, quorumOf } from '../../chain/consensus/finality.ts';
import { type ChangedSet, heightOf, pendingSets } from '../../chain/consensus/miner-set.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { authoritiesOf, isKey, NO_KEY } from '../../chain/protocol/authorities.ts';
import { AUTHORITY_ROLES, type AuthorityChange } from '../../chain/protocol/authority-types.ts';
import { MAX_MINERS, type Miner } from '../../chain/protocol/types.ts';
import { equalBytes, fromHex } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { invalidParams } from '../rpc/errors.ts';
import type { AuthorityProposal, MinerChangeRow } from '../rpc/schema/authorities.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { asOf, requireAccount } from './queries.ts';
import { explainRefusal } from './writes/refusals.ts';

type Proposal<K> = Extract<AuthorityProposal, { kind: K }>;

export const tipAuthorities = (access: NodeAccess) => authoritiesOf(genesisOf(access), tipState(access));

const describeMiner = ({ member, key }: Miner) => ({ member: accountName(member), key: key.toHex() });

function findMinerOnlyIn(miners: readonly Miner[], others: readonly Miner[]) {
  const found = miners.find(({ key }) => !others.some((other) => equalBytes(other.key, key)));
  return found === undefined ? null : describeMiner(found);
}

export function describeMinerChange(set: ChangedSet): MinerChangeRow {
  const before = set.previous.miners;
  return {
    height: heightOf(set),
    removed: findMinerOnlyIn(before, set.miners),
    added: findMinerOnlyIn(set.miners, before),
  };
}

export function getAuthorities(access: NodeAccess): Result<'regulator_getAuthorities'> {
  const { chain } = access.core;
  const tip = chain.tip();
  const miners = chain.miners(tip);
  const newest = listNewestByAuthor(tip, tip.height - VOTE_WINDOW + 1, MAX_MINERS);
  const heights = new Map(newest.map(({ author, height }) => [author, height]));
  const { oracles, regulators, regulatorThreshold } = tipAuthorities(access);

  return {
    miners: miners.map((miner) => ({
      ...describeMiner(miner),
      lastHeight: heights.get(miner.member) ?? null,
    })),
    quorum: quorumOf(miners.length),
    pendingMiners: pendingSets(chain.minerSchedule(tip)).map(describeMinerChange),
    oracles: oracles.flatMap((key, oracle) => (isKey(key) ? [{ oracle, key: key.toHex() }] : [])),
    regulators: regulators.map((key) => key.toHex()),
    regulatorThreshold,
    asOf: asOf(access),
  };
}

function parseKey(hex: string | undefined): Uint8Array {
  if (hex === undefined) return NO_KEY;
  const key = fromHex(hex)!;
  // On the chain zero means "none", which would turn a replacement into a removal.
  if (!isKey(key)) throw explainRefusal({ code: 'REGISTER_KEY', message: 'a key cannot be zero' });
  return key;
}

function requireMiningKey(access: NodeAccess, member: number): Uint8Array {
  const miner = tipState(access)
    .miners()
    .find((held) => held.member === member);
  if (miner !== undefined) return miner.key;

  throw explainRefusal({
    code: 'AUTHORITY_UNKNOWN',
    message: `${accountName(member)} is not a miner, or is already being removed`,
  });
}

function buildMinerChange(
  access: NodeAccess,
  { remove, add, key }: Proposal<'changeMiner'>,
): AuthorityChange {
  const oldKey = remove === undefined ? NO_KEY : requireMiningKey(access, requireAccount(access, remove));
  const change = { role: AUTHORITY_ROLES.indexOf('miner'), oldKey, newKey: NO_KEY, member: 0, threshold: 0 };
  if (add === undefined) {
    if (key !== undefined) throw invalidParams('key: requires "add"');
    return change;
  }

  const member = requireAccount(access, add);
  const state = tipState(access);
  if (member >= state.memberCount()) throw invalidParams(`add: ${add} is not a member`);
  if (key === undefined && state.miners().some((miner) => miner.member === member)) {
    throw explainRefusal({
      code: 'AUTHORITY_DUPLICATE',
      message: `${accountName(member)} is already a miner`,
    });
  }

  return { ...change, member, newKey: key === undefined ? state.member(member).key : parseKey(key) };
}

/**
 * Chooses how many regulators must sign after a change. Throws AUTHORITY_LOCKOUT if a mistyped new key would
 * permanently break that quorum.
 */
function chooseThreshold(access: NodeAccess, proposal: Proposal<'changeRegulator'>): number {
  const { regulators, regulatorThreshold } = tipAuthorities(access);
  const { add, remove, threshold = regulatorThreshold, force } = proposal;
  const kept = regulators.filter((key) => !equalBytes(key, parseKey(remove))).length;
  if (add === undefined || threshold !== kept + 1 || force) return threshold;

  throw new WattmeshError({
    code: 'AUTHORITY_LOCKOUT',
    message: 'every later decree would need the new key, so a wrong key could never be corrected',
    remedy: 'compare it with "wattmesh key list" on the node that holds it, then repeat with --force',
  });
}

export function buildAuthorityChange(access: NodeAccess, proposal: AuthorityProposal): AuthorityChange {
  if (proposal.kind === 'changeMiner') return buildMinerChange(access, proposal);
  const keys = { oldKey: parseKey(proposal.remove), newKey: parseKey(proposal.add), member: 0 };
  return proposal.kind === 'changeOracle'
    ? { ...keys, role: AUTHORITY_ROLES.indexOf('oracle'), threshold: 0 }
    : { ...keys, role: AUTHORITY_ROLES.indexOf('regulator'), threshold: chooseThreshold(access, proposal) };
}
