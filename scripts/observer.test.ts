/** The example peer's rules, against the node's own. testnet/e2e/observer.e2e.test.ts runs it on a network. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { addHeader, checkOrder, createChain, toHex } from '../docs/examples/observer/rules.mjs';
import { Transaction as ForeignTransaction } from '../docs/examples/observer/types.mjs';
import {
  createTestChain,
  findNonce,
  mineHeader,
  signHeader,
  signTransaction,
} from '../node/chain/consensus/testing/helpers.ts';
import { Genesis, Transaction } from '../node/chain/protocol/types.ts';

const { rules, genesisNode } = createTestChain();
const startChain = () => createChain(Genesis.toJson(rules.genesis));

it.each([6, 7])('computes the genesis root of the golden vector of version %i', (version) => {
  const path = new URL(`../node/chain/protocol/vectors/version-${version}.json`, import.meta.url);
  const { value, root } = JSON.parse(readFileSync(path, 'utf8')).genesis;

  expect(toHex(createChain(value).genesisRoot)).toBe(root);
});

it('accepts a valid header, and names the fault of any other', () => {
  const check = (signed) => addHeader(startChain(), signed);
  const valid = mineHeader(rules, genesisNode);
  const { body } = valid.header;

  expect(check(valid)).toBeNull();
  expect(check(mineHeader(rules, genesisNode, { height: 2 }))).toBe('no sound parent');
  expect(check(mineHeader(rules, genesisNode, { target: body.target + 1n }))).toBe('wrong target');
  expect(check(signHeader(rules, { body, nonce: findNonce(body, false) }))).toBe('too little work');
  expect(check(signHeader(rules, valid.header, 1))).toBe('not signed by a miner of the genesis');
});

it('accepts an order only as its member signed it', () => {
  const payload = { selector: 7, value: { side: 1, energyWh: 500, limitMicroEurPerKwh: -20_000 } };
  const signed = signTransaction(rules, { step: 3, account: 2, sequence: 0, payload });
  const order = ForeignTransaction.deserialize(Transaction.serialize(signed));
  expect(checkOrder(startChain(), order)).toBeNull();

  order.body.payload.value.energyWh++;
  expect(checkOrder(startChain(), order)).toBe('not signed by a member of the genesis');
});
