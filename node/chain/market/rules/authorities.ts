/** The regulator's changes of miners, oracles and its own keys (docs/protocol/authorities.md). */

import { equalBytes } from '../../../platform/util/bytes.ts';
import { toHex } from '../../../platform/util/hex.ts';
import { accountName, NOBODY } from '../../protocol/accounts.ts';
import { ACTION_KINDS } from '../../protocol/action-kinds.ts';
import {
  applyMinerChange,
  authoritiesOf,
  indexOfKey,
  isKey,
  MIN_MINERS,
  replaceAt,
} from '../../protocol/authorities.ts';
import {
  AUTHORITY_ROLES,
  type AuthorityChange,
  type AuthorityRole,
  MAX_ORACLES,
  MAX_REGULATORS,
} from '../../protocol/authority-types.ts';
import { bodyRoot, kindOf, payloadOf } from '../../protocol/codec.ts';
import { isAcceptableKey } from '../../protocol/signing.ts';
import { MAX_MINERS, MAX_SIGNATURES, type TransactionBody } from '../../protocol/types.ts';
import { addAction } from '../actions.ts';
import type { BlockContext } from '../context.ts';
import { MIN_REPORTS } from '../observations.ts';
import { type Violation, violation } from '../violation.ts';
import { decreeRule } from './decree.ts';
import { checkMember, type Rule } from './shared.ts';
import { checkTransactionVersion } from './upgrade.ts';

interface Role {
  readonly least: number;
  readonly most: number;
  keys(context: BlockContext): readonly Uint8Array[];
  check?(context: BlockContext, change: AuthorityChange): Violation | null;
  /** Returns the member that the receipt names. */
  apply(context: BlockContext, change: AuthorityChange): number;
}

const growth = ({ oldKey, newKey }: AuthorityChange): number => Number(isKey(newKey)) - Number(isKey(oldKey));

const miner: Role = {
  least: MIN_MINERS,
  most: MAX_MINERS,
  keys: ({ state }) => state.miners().map(({ key }) => key),
  check(context, { oldKey, newKey, member }) {
    // The block's header repeats the change, and has room for only one.
    if (context.receipts.actions.some(({ kind }) => ACTION_KINDS[kind] === 'miner-change')) {
      return violation('AUTHORITY_BUSY', 'a block changes at most one miner');
    }

    if (!isKey(newKey)) return null;
    const seat = context.state.miners().find((held) => held.member === member);
    if (seat !== undefined && !equalBytes(seat.key, oldKey)) {
      return violation('AUTHORITY_DUPLICATE', `${accountName(member)} is already a miner`);
    }
    return checkMember(context, member);
  },
  apply({ state }, change) {
    const removed = state.miners().find(({ key }) => equalBytes(key, change.oldKey));
    state.setMiners(applyMinerChange(state.miners(), change));
    if (removed !== undefined) state.dropOffences(removed.member);
    return isKey(change.newKey) ? change.member : removed!.member;
  },
};

const oracle: Role = {
  least: MIN_REPORTS,
  most: MAX_ORACLES,
  keys: ({ genesis, state }) => authoritiesOf(genesis, state).oracles.filter(isKey),
  apply({ genesis, state }, { oldKey, newKey }) {
    const { oracles, regulators, regulatorThreshold } = authoritiesOf(genesis, state);
    // Oracles keep their numbers: a removal leaves a zero key, and an addition takes the first such slot.
    const changed = replaceAt(oracles, indexOfKey(oracles, oldKey), [newKey]);
    state.setAuthorities({ regulatorThreshold, regulators, oracles: changed });
    return NOBODY;
  },
};

const regulator: Role = {
  least: 1,
  most: MAX_REGULATORS,
  keys: ({ genesis, state }) => authoritiesOf(genesis, state).regulators,
  check(context, change) {
    // A quorum must fit both the remaining keys and the signatures of one transaction.
    const most = Math.min(regulator.keys(context).length + growth(change), MAX_SIGNATURES);
    return change.threshold >= 1 && change.threshold <= most
      ? null
      : violation('AUTHORITY_THRESHOLD', `invalid threshold ${change.threshold}: expected 1 to ${most}`);
  },
  apply({ genesis, state }, { oldKey, newKey, threshold }) {
    const { oracles, regulators } = authoritiesOf(genesis, state);
    const changed = replaceAt(regulators, indexOfKey(regulators, oldKey), [newKey].filter(isKey));
    state.setAuthorities({ regulatorThreshold: threshold, regulators: changed, oracles });
    return NOBODY;
  },
};

const ROLES: Readonly<Record<AuthorityRole, Role>> = { miner, oracle, regulator };

function isWellFormed(role: AuthorityRole, { oldKey, newKey, member, threshold }: AuthorityChange): boolean {
  if (member !== 0 && !(role === 'miner' && isKey(newKey))) return false;
  return role === 'regulator' || (threshold === 0 && (isKey(oldKey) || isKey(newKey)));
}

function checkChange(context: BlockContext, change: AuthorityChange): Violation | null {
  const name = AUTHORITY_ROLES[change.role];
  if (name === undefined || !isWellFormed(name, change)) {
    return violation('AUTHORITY_FORM', 'unknown role, no key, or a field that the role does not use');
  }

  const { oldKey, newKey } = change;
  const role = ROLES[name];
  const keys = role.keys(context);
  if (isKey(oldKey) && indexOfKey(keys, oldKey) < 0) {
    return violation('AUTHORITY_UNKNOWN', `no ${name} has the key ${toHex(oldKey)}`);
  }
  if (isKey(newKey) && !isAcceptableKey(newKey))
    return violation('REGISTER_KEY', 'not an acceptable ed25519 key');
  if (indexOfKey(keys, newKey) >= 0) {
    return violation('AUTHORITY_DUPLICATE', `${toHex(newKey)} is already among the ${name} keys`);
  }

  const count = keys.length + growth(change);
  if (count > role.most || (count < keys.length && count < role.least)) {
    return violation(
      'AUTHORITY_COUNT',
      `this would leave ${count} ${name}s: expected ${role.least} to ${role.most}`,
    );
  }

  return role.check?.(context, change) ?? null;
}

export const authorityRule: Rule = decreeRule({
  check: (context, body) =>
    checkTransactionVersion(context.state, body) ?? checkChange(context, payloadOf(body, 'authority')),
  apply(context, body) {
    const change = payloadOf(body, 'authority');
    const name = AUTHORITY_ROLES[change.role]!;
    const member = ROLES[name].apply(context, change);

    const fromStep = context.state.market().nextToClear;
    addAction(context, {
      kind: `${name}-change`,
      member,
      fromStep,
      untilStep: 0,
      transaction: bodyRoot(body),
    });
  },
});

export function isMinerChange({ body }: { body: TransactionBody }): boolean {
  return kindOf(body) === 'authority' && AUTHORITY_ROLES[payloadOf(body, 'authority').role] === 'miner';
}
