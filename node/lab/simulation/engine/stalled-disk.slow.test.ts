/** A miner's disk stalls, and then its power fails. */
import { expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation } from './simulation.ts';
import { claimedWork } from './work.ts';

await installHasher();
const [MINER, PEER] = [0, 1];

async function startPair() {
  const seed = 1n;
  const community = createSimCommunity({ seed, members: 2, miners: 1, signerFromSeed: simulatedSigner });
  const found = [];
  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: simulatedVerifier,
    work: claimedWork,
    conditions: GOOD_LINKS,
    nodes: [
      { miner: { member: 0, signer: community.members[0].account }, hashesPerSecond: 2048 },
      { miner: null, hashesPerSecond: 0 },
    ],
    observer: { onFound: (_, header) => found.push(header.body.height) },
  });

  await simulation.run(20_000);
  return { simulation, found, chain: (node) => simulation.machines[node].core.chain };
}

/** Lets the miner find a block that it cannot sync, and makes the peer ask for its chain. Returns the block's height. */
async function stall({ simulation, found }) {
  const before = found.length;
  simulation.machines[MINER].diskMs = 120_000;
  while (found.length === before) await simulation.run(1000);

  simulation.crash(PEER);
  await simulation.restart(PEER);
  await simulation.run(30_000);
  return found[before];
}

it('gives a peer the block only after the sync', async () => {
  const pair = await startPair();
  const height = await stall(pair);
  expect([MINER, PEER].map((node) => pair.chain(node).bestHeader().height)).toEqual([height - 1, height - 1]);

  await pair.simulation.run(120_000);
  expect(pair.chain(PEER).tip().height).toBe(height);
});

it('shows no second signature on one parent after the unsynced block is lost', async () => {
  const pair = await startPair();
  const { simulation, found, chain } = pair;

  for (let round = 0; round < 6; round++) {
    const height = await stall(pair);
    simulation.crash(MINER);
    simulation.machines[MINER].diskMs = 5;

    // The miner starts before its router does.
    simulation.network.cut([MINER], [PEER]);
    simulation.network.cut([PEER], [MINER]);
    await simulation.restart(MINER);
    await simulation.run(90_000);
    simulation.network.heal();
    await simulation.run(60_000);

    expect(chain(PEER).tip().height).toBeGreaterThan(height);
    expect([...chain(PEER).doubleSigned().keys()]).toEqual([]);
  }

  // Some power cuts did lose the block, so that its height was mined again.
  expect(new Set(found).size).toBeLessThan(found.length);
});
