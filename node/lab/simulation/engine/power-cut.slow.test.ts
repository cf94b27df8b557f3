/** Simulated miners with a founded community's block timing, on protocol 7. Every node archives headers. */
import { expect, it } from 'vitest';
import { createGenesisBlock, createGenesisState } from '../../../chain/consensus/genesis.ts';
import { basePreset } from '../../../daemon/setup/founding/parameters.ts';
import { stallWarnings } from '../../../daemon/warnings/finality.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation, type SimulationOptions } from './simulation.ts';
import { claimedWork } from './work.ts';

await installHasher();
const HOUR = 3_600_000;
const range = (from: number, until: number) => Array.from({ length: until - from }, (_, i) => from + i);

async function found(seed: bigint, miners = 10, more: Partial<SimulationOptions> = {}) {
  const all = range(0, miners);
  const community = createSimCommunity({
    seed,
    members: miners,
    miners,
    version: 7,
    signerFromSeed: simulatedSigner,
  });
  const params = {
    ...basePreset().params,
    spacingMs: 30_000,
    authorSpacing: 1,
    finalityDepth: 12,
    confirmationDepth: 6,
  };
  const genesis = { ...community.document.genesis, params };
  const { nonce } = createGenesisBlock(genesis, createGenesisState(genesis)).signedHeader.header;
  const simulation = await createSimulation({
    seed,
    document: { genesis, nonce },
    verifier: simulatedVerifier,
    nodes: all.map((member) => ({
      miner: { member, signer: community.members[member]!.account },
      hashesPerSecond: 1500,
      archives: true,
    })),
    links: all.map((node) =>
      all.filter((other) => [1, 2, miners - 1, miners - 2].includes(Math.abs(other - node))),
    ),
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 1000,
    ...more,
  });
  const chain = (node: number) => simulation.machines[node]!.core!.chain;
  const wallMs = () => simulation.world.startMs + simulation.nowMs();
  const run = (hours: number) => simulation.run(hours * HOUR);
  await run(0.5);
  return {
    all,
    simulation,
    chain,
    run,
    cut(group: number[]) {
      const others = all.filter((node) => !group.includes(node));
      simulation.network.cut(group, others);
      simulation.network.cut(others, group);
    },
    async switchOff(group: number[], hours: number) {
      for (const node of group) simulation.crash(node, 'torn');
      await run(hours);
      for (const node of group) await simulation.restart(node);
    },
    /** Hours until every running node has finalised a block made after `sinceMs`. */
    async hoursToFinality(limit: number, sinceMs = wallMs()) {
      const isDone = () =>
        simulation.machines.every(({ core }) => core === null || core.chain.final().timestampMs > sinceMs);
      while (!isDone() && wallMs() < sinceMs + limit * HOUR) await run(0.05);
      return isDone() ? +((wallMs() - sinceMs) / HOUR).toFixed(2) : Number.POSITIVE_INFINITY;
    },
    wallMs,
    warning: (node: number) =>
      stallWarnings({
        params,
        tip: chain(node).tip(),
        final: chain(node).final(),
        miners: all,
        nowMs: wallMs(),
        hasPeers: true,
      })[0],
  };
}

/**
 * A bare quorum loses power while the others mine on. It gets power back half an hour before the link between the two
 * groups, and finalises. An hour after everybody has rejoined, one of its miners is switched off.
 */
async function stallAfterPowerCut(seed: bigint, miners: number, hours: number) {
  const network = await found(seed, miners);
  const quorum = range(0, Math.floor((2 * miners) / 3) + 1);
  network.cut(quorum);
  await network.switchOff(quorum, hours);
  await network.run(0.5);
  network.simulation.network.heal();
  const healedAfter = await network.hoursToFinality(1);
  await network.run(1);
  network.simulation.crash(2);
  const sinceMs = network.wallMs();
  await network.hoursToFinality(2, sinceMs);
  const warning = network.warning(0);
  return { healedAfter, warning, stalledHours: await network.hoursToFinality(2 * hours, sinceMs) };
}

it('nine connected miners of ten finalise after a power cut of 12 hours', async () => {
  const { healedAfter, stalledHours } = await stallAfterPowerCut(5n, 10, 12);

  expect(healedAfter).toBeLessThan(1);
  expect(stalledHours).toBeLessThan(1);
});

it('nine miners finalise in minutes although the quorum finalised only before its power cut', async () => {
  const network = await found(11n);
  network.cut(range(0, 7));
  await network.run(1);
  for (const node of range(0, 7)) network.simulation.crash(node, 'torn');
  await network.run(4);

  network.simulation.network.heal();
  for (const node of range(1, 7)) await network.simulation.restart(node);
  expect(await network.hoursToFinality(1)).toBeLessThan(0.5);

  // All three are needed, and a restart leaves them only what is on disk.
  await network.switchOff(range(7, 10), 0.1);
  expect(await network.hoursToFinality(1)).toBeLessThan(0.5);
});

it('names the miners that must wait, and for how long, when neither side had a quorum', async () => {
  const network = await found(5n);
  network.cut(range(0, 6));
  await network.switchOff(range(0, 6), 2);
  await network.run(6);
  network.simulation.network.heal();
  await network.run(0.5);

  const { message } = network.warning(0);
  const [, hours = 0, minutes = 0] =
    /p-0006, p-0007, p-0008, p-0009 cannot vote for up to about (?:(\d+) h ?)?(?:(\d+) min)?/.exec(message);
  const waitedHours = await network.hoursToFinality(4);
  expect(waitedHours).toBeGreaterThan(0.5);
  expect(Math.abs(Number(hours) + minutes / 60 - waitedHours), message).toBeLessThan(0.5);
});
