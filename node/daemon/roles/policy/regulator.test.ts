import { expect, it, vi } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { executeBlock } from '../../../chain/market/pipeline.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { drawCommunity } from '../../../lab/studies/market/drawn-community.ts';
import { flowOf, runBlocks } from '../../../lab/studies/market/runner.ts';
import { policyReportOf } from '../../../outputs/reports/policy.ts';
import { tabulateSanctions } from '../../../outputs/reports/sanctions.ts';
import { createRegulator } from './regulator.ts';

const { genesis } = drawCommunity('demo', '1', null, { objective: 'none' });
const ID = new Uint8Array(32).fill(7);

/** A branch up to the block that settles step 0, in which every home imports the same energy. */
function mineBranch(importWh, regulator) {
  const state = createGenesisState(genesis);
  const participants = {
    steps: 1,
    regulator,
    observation: () => ({ temperatureCentiC: 2000, wholesaleMicroEurPerKwh: 100_000 }),
    orders: () => [],
    deliver: () => genesis.members.map(() => flowOf({ loadWh: importWh, pvWh: 0 }, importWh, 0)),
  };
  return { state, blocks: [...runBlocks(genesis, state, participants)] };
}

/** The policy sees the first branch at the tip; the second one replaces it and becomes final. */
function regulate(seenWh, finalWh) {
  const [asked, results] = [[], []];
  const decide = ({ members }) => {
    asked.push(members[3].importWh);
    return { suspensions: [{ member: 'p-0003', steps: 2, reason: 'too much' }] };
  };
  const regulator = createRegulator(genesis, { decide }, (result) => results.push(result));

  const branches = [mineBranch(seenWh), mineBranch(finalWh)];
  for (const { state, blocks } of branches) {
    for (const { receipts, height, clockMs } of blocks)
      regulator.observeTip(receipts, state, { id: ID, height }, clockMs);
  }

  const { state, blocks } = branches[1];
  const { height, clockMs } = blocks.at(-1);
  const bodies = regulator.decrees(state, clockMs);
  const input = { genesis, genesisRoot: state.genesisRoot, state, clockMs, height: height + 1, author: 0 };
  const decreed = executeBlock(input, (apply) => bodies.map(apply));
  const early = results.length;

  for (const { receipts } of [...blocks, decreed]) regulator.observe(receipts, state, ID, clockMs);
  const { sanctions } = policyReportOf('test', 'EUR', results);
  return { asked, early, rows: tabulateSanctions(sanctions, 24, (id) => id).rows };
}

it('decides once, at the tip, and reports when the step is final', () => {
  expect(regulate(2000, 2000)).toEqual({
    asked: [2000],
    early: 0,
    rows: [['p-0003', 'suspension', 'step 0: too much', '3', '6']],
  });
});

it.each([
  { homes: 'negotiate two steps ahead', windowSteps: 2, steps: 1, untilStep: 6 },
  { homes: 'negotiate four steps ahead', windowSteps: 4, steps: 2, untilStep: 9 },
  { homes: 'get a further step before the decree expires', windowSteps: 2.5, steps: 1, untilStep: 7 },
  { homes: 'get the longest ban', windowSteps: 2, steps: 671, untilStep: 675 },
  { homes: 'do not negotiate', windowSteps: 2, steps: 1, isMarketOnly: true, untilStep: 4 },
])(
  'suspends from step 3 until $untilStep where homes $homes',
  ({ windowSteps, steps, isMarketOnly, untilStep }) => {
    const { state, blocks } = mineBranch(2000);
    const params = { ...genesis.params, orderWindowMs: windowSteps * genesis.params.stepMs };
    const decide = () => ({ suspensions: [{ member: 'p-0003', steps }] });
    const regulator = createRegulator({ ...genesis, params }, { decide }, () => {});
    for (const { receipts, clockMs } of blocks) regulator.observe(receipts, state, ID, clockMs);

    const [body] = regulator.decrees(state, deliveryStartMs(genesis, 2), [], { isMarketOnly });
    expect([body.step, payloadOf(body, 'suspend').untilStep]).toEqual([3, untilStep]);
  },
);

it('suspends for just the steps of the policy in a market-only study', () => {
  const decide = () => ({ suspensions: [{ member: 'p-0003', steps: 2 }] });
  const regulator = createRegulator(genesis, { decide }, () => {});

  const [body] = mineBranch(2000, regulator).blocks.flatMap(({ decrees }) => decrees?.bodies ?? []);
  expect([body.step, payloadOf(body, 'suspend').untilStep]).toEqual([3, 5]);
});

it('reports a sanction whose cause a reorganisation changed', () => {
  const { asked, rows } = regulate(2000, 100);

  expect(asked).toEqual([2000]);
  expect(rows[0][2]).toContain('reorganised away');
});

it.each([
  { restart: 'before it cleared', replayed: () => 0, asked: 1, errors: [null] },
  {
    restart: 'after it cleared',
    replayed: (blocks) => blocks.length - 1,
    asked: 0,
    errors: ['the step cleared before the node started'],
  },
  { restart: 'after it settled', replayed: (blocks) => blocks.length, asked: 0, errors: [] },
])('asks about a step $asked times if the node restarts $restart', ({ replayed, asked, errors }) => {
  const { state, blocks } = mineBranch(2000);
  const decide = vi.fn(() => ({}));
  const results = [];
  const regulator = createRegulator(genesis, { decide }, (result) => results.push(result));

  for (const [i, { receipts, height, clockMs }] of blocks.entries())
    regulator.observeTip(receipts, state, { id: ID, height, isReplayed: i < replayed(blocks) }, clockMs);
  for (const { receipts, clockMs } of blocks) regulator.observe(receipts, state, ID, clockMs);

  expect(decide).toHaveBeenCalledTimes(asked);
  expect(results.map(({ error }) => error)).toEqual(errors);
  expect(results.filter(({ isReorganised }) => isReorganised)).toEqual([]);
});
