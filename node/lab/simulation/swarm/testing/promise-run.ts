/** A seeded run in which full and light nodes author every kind of transaction, under cuts, kills and lost writes. */

import { FLOOR_TARGET } from '../../../../chain/consensus/target.ts';
import { findNonce } from '../../../../chain/consensus/testing/helpers.ts';
import type { Notice } from '../../../../chain/core/events.ts';
import type { Core } from '../../../../chain/core/node.ts';
import { openSteps } from '../../../../chain/market/windows.ts';
import { NO_KEY } from '../../../../chain/protocol/authorities.ts';
import { AUTHORITY_ROLES } from '../../../../chain/protocol/authority-types.ts';
import { createBody, transactionIdHex } from '../../../../chain/protocol/codec.ts';
import { headerMessage, transactionMessage } from '../../../../chain/protocol/signing.ts';
import type { Transaction, TransactionBody } from '../../../../chain/protocol/types.ts';
import { createRng, deriveSeed, pick, type Rng } from '../../../../platform/util/rng.ts';
import { createSimCommunity, type SimCommunity } from '../../engine/community.ts';
import { simulatedSigner, simulatedVerifier } from '../../engine/keys.ts';
import { GOOD_LINKS } from '../../engine/network.ts';
import { createSimulation, type Simulation } from '../../engine/simulation.ts';
import { claimedWork } from '../../engine/work.ts';
import { wallMs } from '../../engine/world.ts';

export const SPACING_MS = 2000;
const STEP_MS = 15 * SPACING_MS;

/** Miners 0 to 3, full nodes 4 to 6 and light nodes 7 and 8. Nodes 5, 6 and 8 reach the miners only through others. */
const LINKS = [
  [1, 2, 3, 4, 7],
  [0, 2, 3, 4],
  [0, 1, 3, 7],
  [0, 1, 2],
  [0, 1, 5],
  [4, 6, 8],
  [5, 8],
  [0, 2],
  [5, 6],
];
const NODES = [...LINKS.keys()];
const MINERS = 4;
const FIRST_LIGHT = 7;

/** The members whose traffic each node authors. The regulator's and the applicants' comes from nodes that do not mine. */
const AUTHORS = [[], [], [2], [3], [4, 1], [5, 0], [6], [7], [8]];

interface Acknowledged {
  readonly node: number;
  readonly transaction: Transaction;
  /** Wall time. */
  readonly atMs: number;
}

interface PromiseRun {
  readonly simulation: Simulation;
  readonly acknowledged: readonly Acknowledged[];
  /** Every block that a miner connected, by id. */
  readonly blocks: ReadonlyMap<string, Extract<Notice, { type: 'tip' }>['connected'][number]>;
  /** Wall times during which a node was down or a link was cut. */
  readonly faults: readonly { fromMs: number; untilMs: number }[];
}

interface RunOptions {
  /** Market steps with faults. */
  readonly steps?: number;
  /** False plants a fault: full nodes have no outbox. */
  readonly hasOutbox?: boolean;
}

/** The kinds that the community's own traffic lacks. */
function authorRareKinds(rng: Rng, community: SimCommunity, member: number, core: Core): Transaction[] {
  const { genesis, genesisRoot } = core.chain.rules;
  const { state } = core.chain.execution(core.chain.tip());
  const step = openSteps(genesis, core.clockMs()).end - 1;
  if (step < 0 || rng.below(12) > 0) return [];

  const sign = (body: TransactionBody): Transaction => ({
    body,
    signatures: [community.members[member]!.account.sign(transactionMessage(genesisRoot, body))],
  });
  const own = { step, account: member, sequence: 0 };

  if (member === 0) {
    const slot = { step, account: 0, sequence: state.market().adminSequence };
    const key = simulatedSigner(new Uint8Array(32).fill(1 + rng.below(200))).publicKey;
    const oracle = {
      role: AUTHORITY_ROLES.indexOf('oracle'),
      oldKey: NO_KEY,
      newKey: key,
      member: 0,
      threshold: 0,
    };
    const rotation = createBody({ kind: 'rotateKey', ...slot, payload: { member: 6, key } });
    const change = createBody({ kind: 'authority', ...slot, payload: oracle });
    return [community.decree(pick(rng, [rotation, change]))];
  }

  if (rng.below(3) === 0) {
    const assets = { member, fields: 1, pvWp: rng.below(9000), batteryWh: 0, leaveStep: 0 };
    const payload = { ...assets, connectionW: 0, creditLimitNanoEur: 0n, meterKey: NO_KEY };
    return [sign(createBody({ kind: 'declare', ...own, payload }))];
  }

  if (member !== 4 || rng.below(2) === 0) {
    return [sign(createBody({ kind: 'cancel', ...own, payload: { orderSequence: 0 } }))];
  }

  const signTwin = (timestampMs: number) => {
    const body = { ...core.chain.tip().signed.header.body, author: 3, target: FLOOR_TARGET, timestampMs };
    const header = { body, nonce: findNonce(body) };
    return { header, signature: community.members[3]!.account.sign(headerMessage(genesisRoot, header)) };
  };
  return [
    sign(createBody({ kind: 'evidence', ...own, payload: { first: signTwin(1), second: signTwin(2) } })),
  ];
}

/** One fault of a few blocks. A one-way cut leaves the links open, as a black hole does. */
async function playFault(simulation: Simulation, rng: Rng): Promise<void> {
  const victims = NODES.filter((node) => rng.below(node < MINERS ? 5 : 2) === 0);
  const others = NODES.filter((node) => !victims.includes(node));
  const [isCut, kills] = pick(rng, [
    [true, false],
    [true, true],
    [true, true],
    [false, true],
  ]);

  if (isCut) simulation.network.cut(victims, others);
  if (isCut && rng.below(3) > 0) simulation.network.cut(others, victims);
  await simulation.run(SPACING_MS + rng.below(5 * SPACING_MS));

  for (const node of kills ? victims : []) {
    simulation.crash(node, pick(rng, ['prefix', 'subset', 'torn'] as const));
    await simulation.run(rng.below(SPACING_MS));
    await simulation.restart(node);
  }

  await simulation.run(rng.below(SPACING_MS));
  simulation.network.heal();
}

export async function runWithFaults(seed: bigint, options: RunOptions = {}): Promise<PromiseRun> {
  const { steps = 14, hasOutbox = true } = options;
  const rng = createRng(deriveSeed(seed, 'promises'));
  const windows = {
    stepMs: STEP_MS,
    orderWindowMs: 2 * STEP_MS,
    readingWindowMs: STEP_MS,
    firstStepDelayMs: 2 * STEP_MS,
  };
  const community = createSimCommunity({
    seed,
    members: NODES.length,
    miners: MINERS,
    lights: NODES.length - FIRST_LIGHT,
    params: { spacingMs: SPACING_MS, ...windows },
    version: 7,
    largePostings: seed % 2n === 0n,
    signerFromSeed: simulatedSigner,
  });

  const acknowledged = new Map<string, Acknowledged>();
  const blocks: Map<string, Extract<Notice, { type: 'tip' }>['connected'][number]> = new Map();
  let isAuthoring = true;

  const author = (node: number, core: Core): Transaction[] => {
    const made = (isAuthoring ? AUTHORS[node]! : []).flatMap((member) => [
      ...community.traffic(member, core),
      ...authorRareKinds(rng, community, member, core),
    ]);

    for (const transaction of made) {
      simulation.submit(node, transaction, ({ violation }) => {
        const atMs = wallMs(simulation.machines[node]!);
        if (violation === null)
          acknowledged.set(`${node} ${transactionIdHex(transaction)}`, { node, transaction, atMs });
      });
    }
    return [];
  };

  const simulation = await createSimulation({
    seed,
    document: community.document,
    verifier: simulatedVerifier,
    work: claimedWork,
    links: LINKS,
    conditions: GOOD_LINKS,
    nodes: community.members.map(({ account }, member) => ({
      miner: member < MINERS ? { member, signer: account } : null,
      hashesPerSecond: member < MINERS ? 4096 / (SPACING_MS / 1000) / MINERS : 0,
      light: member >= FIRST_LIGHT ? { accountKey: account.publicKey } : undefined,
      hasOutbox,
    })),
    traffic: author,
    observer: {
      onNotice({ index }, notice) {
        if (index >= MINERS || notice.type !== 'tip') return;
        for (const connected of notice.connected) blocks.set(connected.node.idHex, connected);
      },
    },
  });

  // Slow syncs leave writes in flight for a kill to lose.
  for (const machine of simulation.machines) machine.diskMs = pick(rng, [5, 100, 600]);

  const faults = [];
  while (simulation.nowMs() < steps * STEP_MS) {
    await simulation.run(rng.below(20 * SPACING_MS));
    const fromMs = wallMs(simulation.machines[0]!);
    await playFault(simulation, rng);
    faults.push({ fromMs, untilMs: wallMs(simulation.machines[0]!) });
  }

  isAuthoring = false;
  await simulation.run(6 * STEP_MS);
  return { simulation, acknowledged: [...acknowledged.values()], blocks, faults };
}
