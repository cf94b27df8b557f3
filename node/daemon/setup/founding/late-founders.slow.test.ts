import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { genesisFromJson } from '../../../chain/protocol/genesis-file.ts';
import { memoisedVerifier } from '../../../lab/simulation/engine/keys.ts';
import { GOOD_LINKS } from '../../../lab/simulation/engine/network.ts';
import { createSimulation } from '../../../lab/simulation/engine/simulation.ts';
import { claimedWork } from '../../../lab/simulation/engine/work.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { HOUR_MS } from '../../../platform/util/time.ts';
import { buildFounding } from './build.ts';
import { createFounders } from './testing/founders.ts';

it('reaches finality on default parameters after founders have mined alone for hours', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-late-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const options = { ...(await createFounders(dir)), start: '2027-03-01T15:00' };
  const { genesis, genesisText } = buildFounding(options, Date.parse('2027-03-01T09:00Z')).founding;
  const nodes = genesis.miners.map(({ member }) => {
    const { account } = JSON.parse(readFileSync(join(dir, `home${member}/keys.json`), 'utf8'));
    return {
      miner: { member, signer: signerFromSeed(fromHex(account)!) },
      hashesPerSecond: genesis.params.hashUnit,
    };
  });
  const simulation = await createSimulation({
    seed: 1n,
    document: genesisFromJson(genesisText),
    verifier: memoisedVerifier(loadVerifier().verifier),
    nodes,
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 16,
  });
  const all = [...nodes.keys()];
  simulation.network.cut(all, all);
  for (const node of all) simulation.crash(node);
  for (const node of all) {
    await simulation.restart(node);
    await simulation.run(HOUR_MS / 2);
  }
  const chains = simulation.machines.map(({ core }) => core!.chain);
  expect(new Set(chains.map((chain) => chain.mainChainAt(2)!.idHex)).size).toBe(10);

  simulation.network.heal();
  await simulation.run(HOUR_MS);
  const heightAtStart = chains[0]!.tip().height;
  await simulation.run(HOUR_MS);
  expect(new Set(chains.map((chain) => chain.mainChainAt(heightAtStart)!.idHex)).size).toBe(1);
  for (const chain of chains) {
    const tip = chain.tip();
    expect(chain.finalHeight(tip)).toBeGreaterThan(heightAtStart);
    expect(Math.abs(tip.height - heightAtStart - 120)).toBeLessThan(40);
    // The third step's reading window is just closing.
    expect(chain.execution(tip).state.market().nextToSettle).toBe(2);
  }
});
