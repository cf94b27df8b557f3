/** A proof's contents in RPC form, with accounts, kinds and reasons by name. */

import { reasonNames } from '../../../../chain/market/policies/decisions.ts';
import { OBJECTIVES } from '../../../../chain/market/regulator.ts';
import { accountName, computeBalanceNanoEur, NOBODY } from '../../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../../chain/protocol/action-kinds.ts';
import { kindOf } from '../../../../chain/protocol/codec.ts';
import type { ProvenFact } from '../../../../chain/protocol/proof-check.ts';
import { METERINGS, SUBSTITUTED, TRADE_KINDS } from '../../../../chain/protocol/receipts.ts';
import { type JsonValue, jsonOf } from '../../../../daemon/rpc/codec.ts';
import { toHex } from '../../../../platform/util/hex.ts';

export type Facts = Readonly<Record<string, JsonValue>>;

const nameOf = (account: number): string => (account === NOBODY ? 'nobody' : accountName(account));

function named(fact: ProvenFact): object {
  switch (fact.subject) {
    case 'trade': {
      const { kind, seller, buyer, ...rest } = fact.value;
      return { kind: TRADE_KINDS[kind] ?? kind, seller: nameOf(seller), buyer: nameOf(buyer), ...rest };
    }
    case 'settlement': {
      const { step, member, flags, reasons, sharing, incentives, ...rest } = fact.value;
      const substituted = (flags & SUBSTITUTED) !== 0;
      const netting = sharing && { ...sharing, metering: METERINGS[sharing.metering] ?? sharing.metering };
      return {
        step,
        member: nameOf(member),
        ...rest,
        ...netting,
        ...incentives,
        substituted,
        reasons: reasonNames(reasons),
      };
    }
    case 'action': {
      const { kind, member, posting, ...rest } = fact.value;
      return { kind: ACTION_KINDS[kind] ?? kind, member: nameOf(member), ...rest, ...posting };
    }
    case 'transaction': {
      const { body } = fact.value;
      return { kind: kindOf(body), step: body.step, ...body.payload.value };
    }
    case 'balance':
    case 'system-balance': {
      const { creditNanoEur, debitNanoEur, ...rest } = fact.value;
      return { account: nameOf(fact.index), balanceNanoEur: computeBalanceNanoEur(fact.value), ...rest };
    }
    case 'policy':
      return { ...fact.value, objective: OBJECTIVES[fact.value.objective] ?? fact.value.objective };
    default:
      return fact.value;
  }
}

export function factsOf(fact: ProvenFact): Facts {
  const { subject, height, root } = fact;
  return jsonOf({ subject, ...named(fact), afterBlock: height, root: toHex(root) }) as Facts;
}
