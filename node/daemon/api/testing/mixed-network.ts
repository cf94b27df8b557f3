/** A simulated network whose nodes answer JSON-RPC, and can each run a build of their own. */
import type { ChainRules } from '../../../chain/consensus/header.ts';
import { createSimCommunity } from '../../../lab/simulation/engine/community.ts';
import { createSharedExecutions } from '../../../lab/simulation/engine/executions.ts';
import { createAccess } from '../../../lab/simulation/engine/household-access.ts';
import { memoisedVerifier } from '../../../lab/simulation/engine/keys.ts';
import type { HouseholdNode } from '../../../lab/simulation/engine/members.ts';
import { GOOD_LINKS } from '../../../lab/simulation/engine/network.ts';
import { createSimulation, type SimulationOptions } from '../../../lab/simulation/engine/simulation.ts';
import { type Machine, wallMs } from '../../../lab/simulation/engine/world.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createRng } from '../../../platform/util/rng.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { createHistory, type History } from '../../store/chain/history.ts';
import { callersOf, type FixtureOptions } from './access.ts';

export const NODES = 5;
const SPACING_MS = 2000;

interface MixedOptions extends Pick<FixtureOptions, 'version'>, Pick<SimulationOptions, 'observer'> {
  seed?: bigint;
  /** Changes to the options of single nodes, by index. */
  nodes?: Record<number, Partial<Machine['options']>>;
}

const nameNode = (index: number): string => `n0${index + 1}`;

function openAccess(machine: Machine, history: History, build: string): NodeAccess {
  const { index } = machine;
  const config = { name: nameNode(index), roles: ['miner'], member: index, lab: null };
  const node = { config, peerId: `peer-${index}`, keys: { account: null } } as unknown as HouseholdNode;

  return {
    ...createAccess({ machine, node, hashesTotal: () => 0 }),
    version: '1.0.0',
    build,
    reorgs: history.reorgs,
    refusedBlocks: history.refusedBlocks,
  };
}

export async function createMixedNetwork({ seed = 1n, version = 7, observer, nodes }: MixedOptions = {}) {
  await installHasher();
  const community = createSimCommunity({ seed, members: NODES, miners: NODES, version, signerFromSeed });
  const histories = community.members.map(() => createHistory());
  const builds = community.members.map(() => 'aaaaaaaa');

  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: memoisedVerifier(loadVerifier().verifier),
    nodes: community.members.map(({ account }, member) => ({
      miner: { member, signer: account },
      hashesPerSecond: 4096 / (SPACING_MS / 1000) / NODES,
      hasOutbox: true,
      ...nodes?.[member],
    })),
    conditions: GOOD_LINKS,
    degree: NODES - 1,
    traffic: community.traffic,
    observer: {
      ...observer,
      onNotice(machine, notice) {
        histories[machine.index]!.onNotice(machine.core!, notice, wallMs(machine));
        observer?.onNotice?.(machine, notice);
      },
    },
  });

  const { machines, world } = simulation;
  const access = (index: number) => openAccess(machines[index]!, histories[index]!, builds[index]!);

  return {
    simulation,
    community,
    access,
    chain: (index: number) => machines[index]!.core!.chain,
    /** A client of the node as it runs now. */
    connect: (index: number) => callersOf(access(index)),
    /** Runs until a condition holds. Throws if it does not within ten minutes of virtual time. */
    async runUntil(isDone: () => boolean): Promise<void> {
      for (let waitedMs = 0; !isDone(); waitedMs += SPACING_MS / 4) {
        if (waitedMs > 600_000) throw new Error('the condition never held');
        await simulation.run(SPACING_MS / 4);
      }
    },
    /** Restarts a node with these rules, which a test's mocks can tell from those of the other nodes. */
    async restartOn(index: number, build: string, rules: ChainRules): Promise<void> {
      // A node must not take a block's result from one with other rules.
      const own = { rules, executions: createSharedExecutions(1, createRng(seed)) };
      const get = (_: object, key: string) => Reflect.get(key in own ? own : world, key);

      simulation.crash(index);
      Object.assign(machines[index]!, { world: new Proxy(world, { get }) });
      machines[index]!.options.changesBuild = true;
      builds[index] = build;
      await simulation.restart(index);
    },
  };
}
