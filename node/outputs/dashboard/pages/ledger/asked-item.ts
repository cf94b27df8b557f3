/** Whether a proof is of the item that was asked for. A faulty node can answer with a valid proof of another. */
import type { ProvenFact } from '../../../../chain/protocol/proof-check.ts';
import { toHex } from '../../../../platform/util/hex.ts';

/** Accounts are numbers here, and the state is that after the block at `height`. */
export type AskedItem =
  | { readonly subject: 'trade' | 'transaction'; readonly id: string }
  | { readonly subject: 'settlement'; readonly step: number; readonly account: number }
  | { readonly subject: 'balance'; readonly account: number; readonly height: number }
  | { readonly subject: 'policy'; readonly height: number };

export function isAskedItem(fact: ProvenFact, asked: AskedItem): boolean {
  switch (asked.subject) {
    case 'trade':
    case 'transaction':
      return fact.subject === asked.subject && toHex(fact.root) === asked.id;
    case 'settlement':
      return (
        fact.subject === 'settlement' && fact.value.step === asked.step && fact.value.member === asked.account
      );
    case 'balance': {
      const isBalance = fact.subject === 'balance' || fact.subject === 'system-balance';
      return isBalance && fact.index === asked.account && fact.height === asked.height;
    }
    case 'policy':
      return fact.subject === 'policy' && fact.height === asked.height;
  }
}
