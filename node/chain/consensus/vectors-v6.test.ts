/** Golden vectors of protocol 6. `WATTMESH_WRITE_VECTORS=1` rewrites them. */

import { readFileSync, writeFileSync } from 'node:fs';
import type { Type } from '@chainsafe/ssz';
import { expect, it } from 'vitest';
import { flatTariff, runSteps } from '../market/sharing/testing/community.ts';
import { ask, contract, createTestMarket, decree, EUR, testVerifier } from '../market/testing/helpers.ts';
import { upgradeFileBody } from '../market/upgrade.ts';
import { blockId, createBody, decode, encode, encodeTree } from '../protocol/codec.ts';
import { asciiBytes } from '../protocol/locale.ts';
import { buildAmendment } from '../protocol/membership.ts';
import { proveReceipt, verifyBranch } from '../protocol/proof.ts';
import { Receipts, SettlementLine } from '../protocol/receipts.ts';
import { State, StateExtension } from '../protocol/state.ts';
import { Genesis, Header, Tariff, Transaction, TransactionBody } from '../protocol/types.ts';
import { createGenesisBlock, createGenesisState, genesisRoot } from './genesis.ts';
import { signTransaction } from './testing/helpers.ts';

const FILE = new URL('../protocol/vectors/version-6.json', import.meta.url);
const sharing = { key: 2, sharesBps: [0, 6000, 4000], networkMicroEurPerKwh: 12_000, vatBps: 1000 };
const tariff = { ...flatTariff(sharing), sharedMicroEurPerKwh: 50_000 };
const bodies = [0, 1].flatMap((step) => [
  ask({ step, account: 0, energyWh: 900, limit: 250_000 }),
  contract({ step, seller: 0, buyer: 1, energyWh: 400, price: 180_000 }),
]);
const { genesis, state, receipts } = runSteps([{ flowsWh: [-1001, 700, 900], bodies }], {
  policy: { tariff },
  grantNanoEur: EUR,
});
const { header } = createGenesisBlock(genesis, createGenesisState(genesis)).signedHeader;
const { sharing: _, ...baseLine } = receipts.settlements[0]!;
const mixed = { ...receipts, settlements: [baseLine, ...receipts.settlements] };

const local = {
  currency: asciiBytes('CAD'),
  calendar: {
    timeZone: asciiBytes('America/St_Johns'),
    offsets: [
      { fromMs: 0, offsetMinutes: -210 },
      { fromMs: 1_805_002_200_000, offsetMinutes: -150 },
    ],
    holidays: [20_819, 21_000],
    untilDay: 21_100,
  },
  buyIndexBps: 16_500,
  feedInIndexBps: 15_000,
  feedInFeeMicroEurPerKwh: 10_000,
};

function vector<V>(type: Type<V>, value: V) {
  return {
    value: type.toJson(value),
    bytes: type.serialize(value).toHex(),
    root: type.hashTreeRoot(value).toHex(),
  };
}

function membershipVectors() {
  const market = createTestMarket(genesis, state);
  const step = state.market().nextToClear;
  const own = { step, account: 1, sequence: 0 };
  const registers = (importWh: number) => ({ importWh, exportWh: importWh + 1 });
  const correction = { kind: 3, account: 1, amountNanoEur: EUR, reference: 77n };
  const changes = [
    decree('amend', { step, sequence: 0 }, buildAmendment(2, { connectionW: 9000, creditLimitNanoEur: EUR })),
    decree(
      'post',
      { step, sequence: 1 },
      { entries: [{ ...correction, fromStep: 0, untilStep: 1, importWh: -40, exportWh: 5 }] },
    ),
    createBody({ kind: 'declare', ...own, payload: buildAmendment(1, { pvWp: 4000, leaveStep: 96 }) }),
    createBody({
      kind: 'meter',
      ...own,
      payload: { closing: registers(5000), opening: registers(20), base: registers(700) },
    }),
  ];
  const { actions } = market.accept(market.startMs(step) - 1, changes);
  return {
    membershipBodies: changes.map((body) => vector(TransactionBody, body)),
    membershipActions: vector(Receipts.fields.actions, actions),
    membershipExtension: vector(StateExtension, decode(State, market.state().serialize())!.extension!),
  };
}

it('matches the golden vectors', () => {
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: testVerifier };
  const vectors = {
    genesis: vector(Genesis, genesis),
    localTariff: vector(Tariff, { ...tariff, local }),
    genesisHeader: vector(Header, header),
    upgrade: vector(Transaction, signTransaction(rules, upgradeFileBody({ version: 6, fromStep: 96 }))),
    ...membershipVectors(),
    receipts: vector(Receipts, mixed),
    stateExtension: vector(StateExtension, decode(State, state.serialize())!.extension!),
  };
  if (process.env.WATTMESH_WRITE_VECTORS === '1')
    writeFileSync(FILE, `${JSON.stringify(vectors, null, 2)}\n`);
  expect(vectors).toEqual(JSON.parse(readFileSync(FILE, 'utf8')));
  expect(Genesis.fromJson(vectors.genesis.value)).toEqual(genesis);
});

it('values and trees agree', () => {
  expect(State.hashTreeRoot(decode(State, state.serialize())!)).toEqual(state.root());
  expect(decode(Receipts, encode(Receipts, mixed))).toEqual(mixed);
  expect(encodeTree(Receipts, Receipts.value_toTree(mixed))).toEqual(encode(Receipts, mixed));
});

it('proves lines of both versions in one block at the same indices', () => {
  const block = { ...header, body: { ...header.body, receiptsRoot: Receipts.hashTreeRoot(mixed) } };
  for (const [index, line] of mixed.settlements.entries()) {
    const { branch } = proveReceipt(block, mixed, { subject: 'settlement', index });
    const leaf = SettlementLine.hashTreeRoot(decode(SettlementLine, encode(SettlementLine, line))!);
    expect(verifyBranch({ leaf, branch, gindex: 5_144_576n + BigInt(index), root: blockId(block) })).toBe(
      true,
    );
  }
});
