/** Light, snapshot and pruned nodes across an upgrade. None of them holds the upgrade file. */
import { beforeAll, expect, it } from 'vitest';
import { listChangesUpTo } from '../../../chain/consensus/miner-set.ts';
import { createLightCore } from '../../../chain/core/light/node.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { blockId, createBody } from '../../../chain/protocol/codec.ts';
import { State } from '../../../chain/protocol/state.ts';
import { SILENT } from '../../../daemon/host/testing/node.ts';
import { createRoster } from '../../../daemon/setup/admission/roster.ts';
import { createLightServer } from '../../../daemon/store/light/light-server.ts';
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { createSimCommunity } from './community.ts';
import { simulatedSigner, simulatedVerifier } from './keys.ts';
import { GOOD_LINKS } from './network.ts';
import { createSimulation, type Simulation } from './simulation.ts';
import { claimedWork } from './work.ts';
import { wallMs } from './world.ts';

const NODES = [0, 1, 2, 3, 4];
const [HOLDER, PRUNED, FULL, JOINER] = [0, 1, 2, 4];
const MEMBER = 2;

beforeAll(() => installHasher());

async function start(fromStep: number) {
  const community = createSimCommunity({ seed: 5n, members: 4, miners: 4, signerFromSeed: simulatedSigner });
  const simulation = await createSimulation({
    seed: 5n,
    document: community.document,
    verifier: simulatedVerifier,
    nodes: NODES.map((node) => ({
      miner: node === JOINER ? null : { member: node, signer: community.members[node]!.account },
      hashesPerSecond: node === JOINER ? 0 : 512,
      keepBlocks: node === PRUNED ? 1 : null,
      fromSnapshot: node === JOINER,
    })),
    links: NODES.map((node) => NODES.filter((other) => other !== node)),
    conditions: GOOD_LINKS,
    work: claimedWork,
    repeatOneIn: 1,
    traffic: community.traffic,
  });
  simulation.crash(JOINER);
  simulation.machines[HOLDER]!.deliver({
    type: 'upgradeFile',
    requestId: 0,
    transaction: community.upgradeFile(fromStep),
  });
  const chain = (node: number) => simulation.machines[node]!.core!.chain;
  const versionAt = (node: number, height = chain(node).tip().height) =>
    chain(node).mainChainAt(height)!.signed.header.body.version;
  const until = async (isReached: () => boolean) => {
    for (let seconds = 0; seconds < 1000 && !isReached(); seconds++) await simulation.run(1000);
    expect(isReached()).toBe(true);
  };
  return { simulation, community, chain, versionAt, until };
}

/** A light node of `MEMBER`; `follow` lets it query the holder until both have the same tip. */
function attachLight({ world, machines }: Simulation) {
  const { members } = world.rules.genesis;
  const machine = machines[HOLDER]!;
  const light = createLightCore({
    rules: world.rules,
    genesis: world.beginning.block,
    genesisState: world.beginning.state,
    members: { members, root: State.fields.members.hashTreeRoot(members) },
    headers: [],
    finalHeight: 0,
    accountKey: members[MEMBER]!.key,
    rng: createRng(1n),
  });
  let monoMs = 0;
  const step = (event: Parameters<typeof light.step>[0]) => {
    monoMs += 1000;
    const effects = light.step(event, { wallMs: wallMs(machine), monoMs });
    expect(effects.filter(({ type }) => type === 'penalise')).toEqual([]);
    return effects.find((effect) => effect.type === 'askFull');
  };
  let asked = step({ type: 'peerUp', peer: 'holder' });
  return async function follow(checkpoint?: Uint8Array) {
    if (checkpoint !== undefined) light.chain.checkpoints.accept(checkpoint);
    const core = machine.core!;
    const submit = () => Promise.reject(new Error('the light node submits nothing'));
    const server = createLightServer({ core, store: machine.store!, log: SILENT, submit });
    for (let round = 0; round < 20 && light.chain.tip().idHex !== core.chain.tip().idHex; round++) {
      asked ??= step({ type: 'wake' });
      if (asked === undefined) continue;
      const answer = server.answer({ ...asked, from: 'light' });
      // Ends a request that waits for the next block.
      server.stop();
      asked = step({ type: 'answer', requestId: asked.requestId, bytes: await answer });
    }
    expect(light.chain.tip().idHex).toBe(core.chain.tip().idHex);
    const proven = light.chain.execution(light.chain.tip());
    expect(proven.state.account(MEMBER)).toEqual(
      core.chain.execution(core.chain.tip()).state.account(MEMBER),
    );
    return { ...proven, finalHeight: light.chain.final().height };
  };
}

it('a light node follows an activation, its reversal and a later activation', async () => {
  const { simulation, chain, versionAt, until } = await start(4);
  const follow = attachLight(simulation);
  await until(() => chain(HOLDER).tip().height >= 8);
  expect((await follow()).state.schedule().activated).toEqual([]);

  simulation.network.cut([HOLDER], NODES.slice(1));
  simulation.network.cut(NODES.slice(1), [HOLDER]);
  await until(() => versionAt(HOLDER) === 6);
  const [first] = (await follow()).state.schedule().activated;

  simulation.setHashRate(HOLDER, 0);
  await simulation.run(30_000);
  simulation.network.heal();
  await until(() => versionAt(HOLDER) === 5);
  expect((await follow()).state.schedule().activated).toEqual([]);

  simulation.setHashRate(HOLDER, 512);
  const ownLine = () => chain(HOLDER).execution(chain(HOLDER).tip()).receipts.settlements[MEMBER];
  await until(() => ownLine()?.sharing !== undefined);
  const { state, receipts } = await follow();
  expect(state.schedule().activated[0]!.fromStep).toBeGreaterThan(first!.fromStep);
  expect(receipts.settlements).toContainEqual(ownLine());
});

it('nodes join from snapshots of both versions, and restart after pruning the activation', async () => {
  const { simulation, chain, versionAt, until } = await start(17);
  const rejoin = async (node: number) => {
    await simulation.restart(node);
    const height = chain(FULL).tip().height + 8;
    await until(
      () => chain(node).tip().height > height && chain(node).tip().idHex === chain(FULL).tip().idHex,
    );
    expect(chain(node).baseHeight()).toBeGreaterThan(0);
    return { base: versionAt(node, chain(node).baseHeight()), tip: versionAt(node) };
  };
  const wipeJoiner = () => {
    simulation.crash(JOINER);
    simulation.machines[JOINER]!.disk.restore(new Map());
  };
  await until(() => versionAt(FULL) === 6 && chain(FULL).final().height > 64);
  wipeJoiner();
  expect(await rejoin(JOINER)).toEqual({ base: 5, tip: 6 });

  wipeJoiner();
  await until(() => versionAt(PRUNED, chain(PRUNED).baseHeight()) === 6);
  expect(await rejoin(JOINER)).toEqual({ base: 6, tip: 6 });
  simulation.crash(PRUNED, 'torn');
  expect(await rejoin(PRUNED)).toEqual({ base: 6, tip: 6 });
  expect(simulation.machines.flatMap(({ bans }) => bans)).toEqual([]);
});

it('light and snapshot nodes of an upgraded chain follow a miner change and a recovery', async () => {
  const { simulation, community, chain, versionAt, until } = await start(1);
  const follow = attachLight(simulation);
  const core = simulation.machines[HOLDER]!.core!;
  /** Moves a miner to its meter key; returns the block of the change. */
  const rekey = async (member: number) => {
    const { account, meter } = community.members[member]!;
    const before = core.chain.tip();
    const payload = { role: 0, oldKey: account.publicKey, newKey: meter.publicKey, member, threshold: 0 };
    const step = openSteps(community.document.genesis, core.clockMs()).end - 1;
    const sequence = core.chain.execution(before).state.market().adminSequence;
    simulation.crash(member);
    Object.assign(simulation.machines[member]!.options.miner!, { signer: meter });
    await simulation.restart(member);
    simulation.submit(
      HOLDER,
      community.decree(createBody({ kind: 'authority', step, account: 0, sequence, payload })),
    );
    await until(() => core.chain.tip().height > before.height + 8);
    return blockId(listChangesUpTo(core.chain.minerSchedule(core.chain.tip()).decreed).at(-1)!.signed.header);
  };
  await until(() => versionAt(HOLDER) === 6);
  await rekey(3);
  await until(() => core.chain.tip().author === 3);
  expect((await follow()).state.miners()[3]!.key).toEqual(community.members[3]!.meter.publicKey);

  simulation.crash(3);
  const checkpoint = await rekey(FULL);
  const stalled = core.chain.tip().height;
  // On a members-only chain the new key must be admitted before it is in force.
  const newKeys = [community.members[FULL]!.meter.publicKey];
  expect(createRoster(core.chain)(newKeys)).toBe('current');
  for (const node of [HOLDER, PRUNED, FULL]) chain(node).checkpoints.accept(checkpoint);
  await until(() => core.chain.final().height > stalled + 70);
  expect((await follow(checkpoint)).finalHeight).toBeGreaterThan(stalled);

  await simulation.restart(JOINER);
  await simulation.run(20_000);
  expect(chain(JOINER).checkpoints.awaited()).toBe(checkpoint.toHex());
  const statusOf = createRoster(chain(JOINER));
  expect(statusOf(newKeys)).toBe('unknown');
  chain(JOINER).checkpoints.accept(checkpoint);
  await until(() => chain(JOINER).tip().idHex === core.chain.tip().idHex);
  expect(chain(JOINER).baseHeight()).toBeGreaterThan(stalled);
  expect(statusOf(newKeys)).toBe('current');

  // Neither has the blocks of the changes, nor the accepted checkpoint after a restart. The quorum needs PRUNED.
  await until(() => chain(PRUNED).baseHeight() > stalled + 20);
  for (const node of [PRUNED, JOINER]) {
    simulation.crash(node);
    await simulation.restart(node);
  }
  const restarted = core.chain.tip().height;
  await until(() => chain(JOINER).final().height > restarted);
  expect(simulation.machines.flatMap(({ bans }) => bans)).toEqual([]);
});
