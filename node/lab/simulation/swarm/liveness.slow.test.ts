import { beforeAll, expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSimCommunity } from '../engine/community.ts';
import { simulatedSigner, simulatedVerifier } from '../engine/keys.ts';
import { GOOD_LINKS } from '../engine/network.ts';
import { createSimulation } from '../engine/simulation.ts';
import { claimedWork } from '../engine/work.ts';
import { createCheckers } from './checkers.ts';
import { drawPlan } from './draw-plan.ts';
import { checkLiveness } from './liveness.ts';

const CORE = [0, 1, 2, 3];
const SPACING_MS = 2000;

beforeAll(async () => void (await installHasher()));

/** Four equal miners that make a block per spacing; the two pairs are connected only once the partition heals. */
async function heal(isHealed: boolean) {
  const drawn = drawPlan(1n, { nodes: CORE.length });
  const plan = { ...drawn, spacingMs: SPACING_MS, core: CORE, hashShares: CORE.map(() => 0.25) };
  const community = createSimCommunity({ seed: 1n, members: 4, miners: 4, signerFromSeed: simulatedSigner });
  const checkers = createCheckers(() => true);
  const simulation = await createSimulation({
    seed: 1n,
    document: community.document,
    verifier: simulatedVerifier,
    nodes: CORE.map((member) => ({
      miner: { member, signer: community.members[member]!.account },
      hashesPerSecond: 4096 / (SPACING_MS / 1000) / CORE.length,
    })),
    conditions: GOOD_LINKS,
    work: claimedWork,
    observer: checkers.observer,
  });
  simulation.network.cut([0, 1], [2, 3]);
  simulation.network.cut([2, 3], [0, 1]);
  await simulation.run(30 * SPACING_MS);
  if (isHealed) simulation.network.heal();
  return { spacings: await checkLiveness(simulation, plan, checkers), violations: checkers.violations };
}

it('measures how long a healed core takes to share a chain that grows', async () => {
  const { spacings, violations } = await heal(true);
  expect(violations).toEqual([]);
  expect(spacings).toBeGreaterThan(0);
  expect(spacings).toBeLessThan(20);
});

it('detects a core that keeps mining without converging', async () => {
  const { spacings, violations } = await heal(false);
  expect(spacings).toBeNull();
  expect(violations[0]).toMatchObject({
    checker: 'liveness',
    detail: expect.stringContaining('no common chain'),
  });
});
