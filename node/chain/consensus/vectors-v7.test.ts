/** Golden vectors of protocol 7. `WATTMESH_WRITE_VECTORS=1` rewrites them. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Type } from '@chainsafe/ssz';
import { expect, it } from 'vitest';
import { flatTariff, runSteps } from '../market/sharing/testing/community.ts';
import { decree, EUR, observation } from '../market/testing/helpers.ts';
import { asciiBytes } from '../protocol/locale.ts';
import { Receipts } from '../protocol/receipts.ts';
import { State, StateExtension } from '../protocol/state.ts';
import { Genesis, Header, TransactionBody } from '../protocol/types.ts';
import { createGenesisBlock, createGenesisState } from './genesis.ts';

const FILE = new URL('../protocol/vectors/version-7.json', import.meta.url);

const local = {
  currency: asciiBytes('HUF'),
  calendar: {
    timeZone: asciiBytes('Europe/Budapest'),
    offsets: [{ fromMs: 0, offsetMinutes: 60 }],
    holidays: [],
    untilDay: 21_100,
  },
  buyIndexBps: 4_000_000,
  feedInIndexBps: 0,
  feedInFeeMicroEurPerKwh: 0,
  pricing: { currencyScale: 400, suspendsFeedIn: true },
};
const tariff = { ...flatTariff({}, 20_000_000), feedInMicroEurPerKwh: 15_000_000, local };
const entries = [3, 4, 9].map((step) => ({
  step,
  importLevyMicroEurPerKwh: 80_000_000,
  exportLevyMicroEurPerKwh: 20_000_000,
  sharedRewardMicroEurPerKwh: 500_000,
}));
const announce = decree('announce', { step: 0, sequence: 0 }, { entries });
const steps = [0, 1, 2, 3, 4].map((step) => ({
  flowsWh: [-1001, 700, 900],
  bodies: [...(step === 0 ? [announce] : []), observation(step, 0, 100_000), observation(step, 1, 101_000)],
  silent: step === 4 ? [2] : [],
}));
const { genesis, state, receipts } = runSteps(steps, { version: 7, policy: { tariff }, grantNanoEur: EUR });

function vector<V>(type: Type<V>, value: V) {
  return {
    value: type.toJson(value),
    bytes: type.serialize(value).toHex(),
    root: type.hashTreeRoot(value).toHex(),
  };
}

it('matches the golden vectors', () => {
  const predictionInputs = receipts.predictionInputs.slice(-1);
  const settlements = receipts.settlements.filter(({ step }) => step === 2 || step === 4);
  const vectors = {
    genesis: vector(Genesis, genesis),
    genesisHeader: vector(
      Header,
      createGenesisBlock(genesis, createGenesisState(genesis)).signedHeader.header,
    ),
    announce: vector(TransactionBody, announce),
    receipts: vector(Receipts, { ...Receipts.defaultValue(), settlements, predictionInputs }),
    stateExtension: vector(StateExtension, State.deserialize(state.serialize()).extension!),
  };
  if (process.env.WATTMESH_WRITE_VECTORS === '1')
    writeFileSync(FILE, `${JSON.stringify(vectors, null, 2)}\n`);
  expect(vectors).toEqual(JSON.parse(readFileSync(FILE, 'utf8')));
});

it('holds the amounts that the specification gives', () => {
  // 20 + 400 x 0.100 HUF. Member 1 imports 700 Wh, of which 1001 x 700 / 1600 = 438 Wh are shared.
  expect(receipts.settlements.find(({ step, member }) => step === 3 && member === 1)).toMatchObject({
    sharing: { buyMicroEurPerKwh: 60_000_000, sharedWh: 438 },
    incentives: { leviedImportWh: 262, levyNanoEur: 262n * 80_000_000n, rewardNanoEur: 438n * 500_000n },
  });
});
