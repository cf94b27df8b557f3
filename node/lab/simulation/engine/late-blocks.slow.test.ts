/** What random block times must not cost a member: its reading, or the time to deliver what it sold. */
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { chooseTimestampMs } from '../../../chain/core/block-time.ts';
import { ASK } from '../../../chain/market/clearing/interface.ts';
import { deliveryStartMs, readingWindow } from '../../../chain/market/windows.ts';
import { TRADE_KINDS } from '../../../chain/protocol/receipts.ts';
import {
  answerFill,
  computeFill,
  followExpectedFill,
  requestFill,
} from '../../../daemon/roles/member/expected-fill.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation } from './simulation.ts';
import { claimedWork } from './work.ts';

await installHasher();

const MEMBERS = [0, 1, 2, 3];

/** Three miners, and a fourth node whose tips go to `onTip`. */
async function createNetwork(version, onTip = () => {}) {
  const seed = 3n;
  const community = createSimCommunity({
    seed,
    members: 4,
    miners: 3,
    version,
    signerFromSeed: simulatedSigner,
  });
  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: simulatedVerifier,
    conditions: GOOD_LINKS,
    work: claimedWork,
    traffic: community.traffic,
    nodes: MEMBERS.map((member) => ({
      miner: member < 3 ? { member, signer: community.members[member].account } : null,
      hashesPerSecond: 1000,
    })),
    observer: {
      onPenalty: () => expect.unreachable('no node is penalised'),
      onNotice({ index, core }, notice) {
        if (index !== 3 || notice.type !== 'tip') return;
        for (const { execution } of notice.connected) onTip(execution.receipts, core);
      },
    },
  });
  return { simulation, genesis: community.document.genesis };
}

describe('a gap between blocks', () => {
  it.each([6, 7])(
    'of 13.5 s, over a whole reading window, loses no reading on protocol %i',
    async (version) => {
      let flags = [];
      const { simulation, genesis } = await createNetwork(version, ({ settlements }) => {
        const lines = settlements.filter(({ step }) => step === 4);
        if (lines.length > 0) flags = lines.map((line) => line.flags);
      });

      const untilGapMs = readingWindow(genesis, 4).fromMs - genesis.timeMs - 500;
      for (const [rate, durationMs] of [
        [1000, untilGapMs],
        [0, 13_500],
        [1000, 60_000],
      ]) {
        for (const node of [0, 1, 2]) simulation.setHashRate(node, rate);
        await simulation.run(durationMs);
      }
      expect(flags).toEqual([0, 0, 0, 0]);
    },
  );

  // After a parent in step 0, the next whole reading window is 36 to 48 s.
  it.each([
    ['within the window', 25_200, 47_000, 47_000],
    ['just after it', 25_200, 48_000, 47_999],
    ['almost two steps later', 25_200, 71_999, 47_999],
    ['after an outage', 25_200, 72_000, 72_000],
    ['by an author who had to wait', 48_000, 50_000, 50_000],
    ['too early', 25_200, 25_100, 25_200],
  ])('dates a block found %s', (_, earliestMs, nowMs, expectedMs) => {
    const genesis = {
      timeMs: 0,
      params: { firstStepDelayMs: 24_000, stepMs: 12_000, readingWindowMs: 12_000 },
    };
    expect(chooseTimestampMs(genesis, { parentMs: 25_000, earliestMs, nowMs })).toBe(expectedMs);
  });
});

describe('the expected fill', () => {
  it('that a light node is told equals what the auction then clears', async () => {
    const told = new Map();
    const cleared = new Map();
    const { simulation } = await createNetwork(7, ({ clearings, trades }, core) => {
      for (const { step } of clearings) {
        const fills = trades.filter((trade) => trade.step === step && TRADE_KINDS[trade.kind] === 'AUCTION');
        const sumWh = (party, member) =>
          fills.reduce((sum, fill) => sum + (fill[party] === member ? fill.energyWh : 0), 0);
        cleared.set(
          step,
          MEMBERS.map((member) => sumWh('buyer', member) - sumWh('seller', member)),
        );
        expect(computeFill(core, step, 0)).toBeNull();
      }

      const step = core.chain.execution(core.chain.tip()).state.market().nextToClear;
      const network = { request: async (_peer, _protocol, bytes) => answerFill(core, bytes) };
      told.set(
        step,
        Promise.all(MEMBERS.map((account) => requestFill(network, { peer: 'full', step, account }))),
      );
    });
    await simulation.run(180_000);

    expect([...cleared.values()].flat().filter((wh) => wh < 0).length).toBeGreaterThan(2);
    for (const [step, fills] of cleared) expect(await told.get(step)).toEqual(fills);

    const { core } = simulation.machines[3];
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 9 }),
        (bytes) => (answerFill(core, bytes) === null) === (bytes.length !== 8),
      ),
    );
  });

  it.each([
    [-300, -300],
    [-9000, -500],
    [9000, 0],
  ])('of %i Wh for an ask of 500 Wh reaches the agent as %i', async (toldWh, filledWh) => {
    const { genesis } = await createNetwork(7);
    const state = {
      market: () => ({ nextToClear: 2 }),
      member: () => ({ batteryWh: 5000 }),
      orders: () => [1, 2].map((account) => ({ account, side: ASK, energyWh: 500 })),
    };
    const startMs = deliveryStartMs(genesis, 2);
    const agent = { step: vi.fn() };
    const follower = followExpectedFill({
      core: {
        chain: { rules: { genesis }, tip: () => null, execution: () => ({ state }) },
        clockMs: () => startMs - 6000,
      },
      services: { member: 1, agent },
      expectFill: async () => toldWh,
      nowMs: () => startMs,
      onError: expect.unreachable,
    });

    follower.onTip();
    await expect.poll(() => agent.step.mock.calls).toEqual([[{ type: 'expected', step: 2, filledWh }]]);
    follower.stop();
  });
});
