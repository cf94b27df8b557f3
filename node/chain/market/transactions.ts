/** The rules of all kinds of transactions, by kind. */

import { kindOf } from '../protocol/codec.ts';
import type { TransactionBody, TransactionKind } from '../protocol/types.ts';
import type { BlockContext } from './context.ts';
import { announceRule } from './rules/announce.ts';
import { authorityRule } from './rules/authorities.ts';
import { contractRule } from './rules/contracts.ts';
import { admitRule, registerRule } from './rules/joining.ts';
import { amendRule, declareRule, meterRule } from './rules/membership.ts';
import { observationRule } from './rules/observations.ts';
import { cancelRule, orderRule } from './rules/orders.ts';
import { postRule } from './rules/postings.ts';
import { readingRule } from './rules/readings.ts';
import {
  appealRule,
  evidenceRule,
  expelRule,
  policyRule,
  rotateKeyRule,
  suspendRule,
} from './rules/sanctions.ts';
import { revealRule, sealedOrderRule } from './rules/sealed.ts';
import type { Rule } from './rules/shared.ts';
import { upgradeRule, versioned } from './rules/upgrade.ts';
import type { Violation } from './violation.ts';

const RULES: Readonly<Record<TransactionKind, Rule>> = {
  register: registerRule,
  admit: admitRule,
  suspend: suspendRule,
  expel: expelRule,
  policy: policyRule,
  rotateKey: rotateKeyRule,
  observation: observationRule,
  order: orderRule,
  sealedOrder: sealedOrderRule,
  reveal: revealRule,
  cancel: cancelRule,
  contract: contractRule,
  reading: readingRule,
  evidence: evidenceRule,
  appeal: appealRule,
  upgrade: upgradeRule,
  authority: authorityRule,
  admitWithLimit: versioned(admitRule),
  amend: versioned(amendRule),
  post: versioned(postRule),
  declare: versioned(declareRule),
  meter: versioned(meterRule),
  announce: versioned(announceRule),
};

/** Returns the violation of a transaction, or null; changes nothing. Signatures are checked by the caller. */
export function checkTransaction(context: BlockContext, body: TransactionBody): Violation | null {
  return RULES[kindOf(body)].check(context, body);
}

/** Applies a transaction, or returns its violation and changes nothing. Signatures are checked by the caller. */
export function applyTransaction(context: BlockContext, body: TransactionBody): Violation | null {
  const refused = checkTransaction(context, body);
  if (refused === null) RULES[kindOf(body)].apply(context, body);
  return refused;
}
