import { expect, it } from 'vitest';
import { TRANSACTION_KINDS, TransactionBody } from '../../../node/chain/protocol/types.ts';
import { jsonOf } from '../../../node/daemon/rpc/codec.ts';
import { parseTransactions } from './blocks.ts';

it.each(TRANSACTION_KINDS)('reads the payload of a transaction of kind %s from its JSON', (kind) => {
  const selector = TRANSACTION_KINDS.indexOf(kind);
  const value = TransactionBody.fields.payload.types[selector].defaultValue();
  const json = { kind, step: 1, account: 'p-0002', sequence: 3, payload: jsonOf(value), signatures: [] };

  expect(parseTransactions({ transactions: [json] })[0].body.payload).toEqual({ selector, value });
});
