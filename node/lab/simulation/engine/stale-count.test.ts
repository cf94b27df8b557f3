import { expect, it } from 'vitest';
import { FLOOR_TARGET, workOf } from '../../../chain/consensus/target.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { createSimulation } from './simulation.ts';
import { claimedWork } from './work.ts';

it('counts no block as stale that a reorganisation brought back', async () => {
  const [seed, spacingMs] = [3n, 2000];
  const { document, members } = createSimCommunity({
    seed,
    members: 4,
    miners: 4,
    version: 7,
    params: { spacingMs },
    signerFromSeed: simulatedSigner,
  });
  const simulation = await createSimulation({
    seed,
    document,
    verifier: simulatedVerifier,
    nodes: members.map(({ account, meter }, member) => ({
      miner: { member, signer: account, nextSigner: meter },
      hashesPerSecond: (2000 * Number(workOf(FLOOR_TARGET))) / spacingMs,
    })),
    links: members.map((_, own) => [0, 1, 2, 3].filter((other) => other !== own)),
    conditions: { delayMs: [0, 2 * spacingMs], loss: 0, duplication: 0, reordering: 0, bytesPerMs: null },
    work: claimedWork,
  });
  await simulation.run(60 * spacingMs);

  let returns = 0;
  for (const [member, { core }] of simulation.machines.entries()) {
    const { blocksMined, blocksStale, blocksOrphaned } = core.stats();
    const chain = Array.from({ length: core.chain.tip().height }, (_, i) => core.chain.mainChainAt(i + 1));

    expect(blocksMined - blocksStale).toBe(chain.filter(({ author }) => author === member).length);
    returns += blocksOrphaned - blocksStale;
  }
  expect(returns).toBeGreaterThan(0);
});
