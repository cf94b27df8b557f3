import { beforeAll, describe, expect, it } from 'vitest';
import { createGenesisBlock, createGenesisState, requireGenesis } from '../../../chain/consensus/genesis.ts';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { createHouseholdRun } from '../../../lab/simulation/engine/household-run.ts';
import { communityOf } from '../../../lab/studies/community/simulated-community.ts';
import { collectFrom } from '../../../outputs/reports/chain/collect.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';

const STEPS = 8;

/** The pilot from ten o'clock on, with a step that takes half a minute instead of a quarter of an hour. */
function quickPilot() {
  const { document, nodes } = communityOf('pilot-15min', '1');
  const { params } = document.genesis;
  const genesis = {
    ...document.genesis,
    params: {
      ...params,
      spacingMs: 2000,
      calendarStartMs: params.calendarStartMs + 10 * HOUR_MS,
      stepMs: 30_000,
      firstStepDelayMs: 60_000,
      orderWindowMs: 60_000,
      revealWindowMs: 20_000,
      readingWindowMs: 20_000,
    },
  };
  requireGenesis(genesis, { development: false });
  const { signedHeader } = createGenesisBlock(genesis, createGenesisState(genesis));
  // Hedged orders are few on a first day.
  const bold = nodes.map((node) => ({
    ...node,
    config: { ...node.config, household: { ...node.config.household!, sizing: 'point' as const } },
  }));
  return { document: { genesis, nonce: signedHeader.header.nonce }, nodes: bold };
}

describe('a community of sealed orders', () => {
  beforeAll(async () => installHasher());

  it('negotiates, commits, and reveals every order in time', async () => {
    const { document, nodes } = quickPilot();
    const run = await createHouseholdRun({ seed: 1n, document, nodes, hashesPerSecond: 4500 });
    await run.simulation.run(deliveryStartMs(document.genesis, STEPS) - document.genesis.timeMs + 30_000);
    const { chain } = run.simulation.machines[0]!.core!;
    // The newest block may not be written yet.
    const heights = Array.from({ length: chain.tip().height - 2 }, (_, i) => i + 1);
    const { call } = run.nodes[0]!;
    const blocks = [];
    for (const height of heights) blocks.push(await call('chain_getBlock', { height, transactions: 'full' }));
    const sent = blocks.flatMap(({ height, transactions }) =>
      transactions.flatMap((transaction) =>
        typeof transaction === 'string' || transaction.step >= STEPS ? [] : [{ height, ...transaction }],
      ),
    );
    const slots = (kind: string) =>
      sent
        .filter((transaction) => transaction.kind === kind)
        .map(({ step, account, sequence }) => `${step} ${account} ${sequence}`)
        .sort();
    expect(slots('sealedOrder').length).toBeGreaterThan(3 * STEPS);
    expect(slots('reveal')).toEqual(slots('sealedOrder'));
    expect(slots('order')).toEqual([]);
    expect(slots('contract').length).toBeGreaterThan(0);
    const clearings = blocks.flatMap(({ receipts }) => receipts!.clearings).slice(0, STEPS);
    expect(clearings.map(({ step, unrevealed }) => [step, unrevealed])).toEqual(
      Array.from({ length: STEPS }, (_, step) => [step, 0]),
    );
    const ofOrders = clearings.reduce((sum, { orders }) => sum + orders, 0);
    expect(ofOrders).toBe(slots('reveal').length);
    expect(clearings.some(({ tradedWh }) => tradedWh > 0)).toBe(true);
    const { orders } = await collectFrom({ url: '', call }, { height: heights.length, steps: STEPS });
    expect(orders.map(({ step, account }) => `${step} ${account} 0`).sort()).toEqual(slots('reveal'));
    expect(Math.min(...orders.map(({ energyWh }) => energyWh))).toBeGreaterThan(0);
  });
});
