/** Outages that outlast the reorganisation depth, at a founded community's parameters. */
import { beforeAll, expect, it } from 'vitest';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { ALL, foundedNetwork, HOUR_MS } from './testing/founded-network.ts';

beforeAll(() => installHasher());

type Network = Awaited<ReturnType<typeof foundedNetwork>>;

/** Restores all links, and expects every node to finalise one block made afterwards, on top of all that was final. */
async function expectHealing({ simulation, chain, penalties }: Network, withinMs: number): Promise<void> {
  const finals = ALL.map((node) => chain(node).final()).map(({ height, idHex }) => ({ height, idHex }));
  const healedMs = simulation.world.startMs + simulation.nowMs();
  simulation.network.heal();
  await simulation.run(withinMs);
  const height = Math.min(...ALL.map((node) => chain(node).final().height));
  const agreed = chain(0).mainChainAt(height)!;
  expect(agreed.timestampMs).toBeGreaterThan(healedMs);
  for (const node of ALL) {
    expect(chain(node).safeMode()).toBeNull();
    expect(chain(node).mainChainAt(height)!.idHex).toBe(agreed.idHex);
    for (const final of finals) expect(chain(node).mainChainAt(final.height)!.idHex).toBe(final.idHex);
  }
  expect(penalties).toEqual([]);
}

it('finalises again after six and four miners were apart for nine hours', async () => {
  const network = await foundedNetwork();
  network.cut([[6, 7, 8, 9]]);
  await network.simulation.run(9 * HOUR_MS);
  expect(network.chain(9).tip().height - network.chain(9).final().height).toBeGreaterThan(1000);
  await expectHealing(network, HOUR_MS);
});

it('resynchronises a miner that was offline for 54 hours', async () => {
  const network = await foundedNetwork({ hasHub: true });
  network.cut([[9]]);
  await network.simulation.run(54 * HOUR_MS);
  expect(network.chain(9).tip().height - network.chain(9).final().height).toBeGreaterThan(720);
  await expectHealing(network, HOUR_MS / 2);
  expect(network.peaks.sideHeaders).toBeLessThan(4096 + 512);
});

it('joins ten branches after the only hub was cut off for 54 hours', async () => {
  const network = await foundedNetwork({ hasHub: true });
  network.cut([[0]]);
  await network.simulation.run(54 * HOUR_MS);
  expect(new Set(ALL.map((node) => network.chain(node).mainChainAt(200)!.idHex)).size).toBe(10);
  await expectHealing(network, HOUR_MS);
});
