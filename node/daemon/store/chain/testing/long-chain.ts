/** Chains longer than the header window, and nodes that follow them. Work and signatures are not checked. */

import { buildBody } from '../../../../chain/consensus/apply-block.ts';
import { NO_CONFLICTS } from '../../../../chain/consensus/conflicts.ts';
import { type ChainRules, targetAfter } from '../../../../chain/consensus/header.ts';
import { type HeaderNode, linkHeader, marketClockMs } from '../../../../chain/consensus/header-chain.ts';
import { encodeChangeSignal } from '../../../../chain/consensus/miner-set.ts';
import { createTestChain, signTransaction } from '../../../../chain/consensus/testing/helpers.ts';
import type { CoreEvent } from '../../../../chain/core/events.ts';
import { answerRequest } from '../../../../chain/core/server.ts';
import { accountSigner, decree } from '../../../../chain/market/testing/helpers.ts';
import { NO_KEY } from '../../../../chain/protocol/authorities.ts';
import { encode } from '../../../../chain/protocol/codec.ts';
import type { Block } from '../../../../chain/protocol/types.ts';
import { BlocksAnswer, type Protocol } from '../../../../chain/protocol/wire.ts';
import { installHasher } from '../../../../platform/crypto/hasher.ts';
import type { Store } from '../../../../platform/storage/interface.ts';
import { createTestPeer, SILENT } from '../../../host/testing/node.ts';
import { createLightServer } from '../../light/light-server.ts';
import { readLightChain } from '../../light/open-light-chain.ts';
import { createCheckpointServer } from '../checkpoint/bundle.ts';
import { type OpenChain, type ReadOptions, readChain } from '../open-chain.ts';
import type { PeerRequest } from '../peer-requests.ts';
import { stateAfter } from '../rebuild-state.ts';

export type Opened = Omit<OpenChain, 'document'>;
type Peer = Pick<OpenChain, 'core' | 'store'>;

await installHasher();
const made = createTestChain({
  version: 6,
  members: 11,
  miners: 10,
  params: { stepMs: 600_000, orderWindowMs: 1_200_000, readingWindowMs: 600_000, authorSpacing: 0 },
});
export const rules: ChainRules = { ...made.rules, hasWork: () => true, verifier: { verify: () => true } };
const beginning = {
  block: { signedHeader: made.genesisNode.signed, transactions: [] },
  state: made.genesisState,
};
const options = { rules, beginning, randomSeed: 1n };

export const openFull = (
  store: Store,
  keepBlocks: number | null = null,
  more: Partial<ReadOptions> = {},
): Promise<Opened> => readChain(store, { ...options, miner: null, mining: false, keepBlocks, ...more });
export const openLight = (store: Store, limits: ReadOptions['limits'] = {}): Promise<Opened> =>
  readLightChain(store, { ...options, limits, accountKey: accountSigner(1).publicKey });

/** Block 1 adds an eleventh miner, which authors from block 100 on. */
export const inTurn = (height: number): number => height % (height < 100 ? 10 : 11);
/** Three authors do not form a quorum. */
export const stalling = (height: number): number => (height < 200 ? inTurn(height) : height % 3);

/** `nodes`, by height, are plainly linked in memory: the reference for what an archive returns. */
export function makeLongChain(length: number, authorAt: (height: number) => number) {
  const change = { role: 0, oldKey: NO_KEY, newKey: accountSigner(10).publicKey, member: 10, threshold: 0 };
  const signed = signTransaction(rules, decree('authority', { step: 0, sequence: 0 }, change));
  const { spacingMs } = rules.genesis.params;
  const nodes: HeaderNode[] = [made.genesisNode];
  const blocks = new Map<string, Block>();
  /** Encoded states after every 64th block. */
  const states = new Map<number, Uint8Array>();
  let state = made.genesisState;
  for (let height = 1; height <= length; height++) {
    const parent = nodes.at(-1)!;
    const author = authorAt(height);
    const input = { parentState: state, clockMs: marketClockMs(parent), height, author };
    const { transactions, execution } = buildBody(rules, input, height === 1 ? [signed] : []);
    const { transactionsRoot, receiptsRoot, stateRoot, minersRoot } = execution;
    const body = {
      version: 6,
      height,
      author,
      parent: parent.id,
      timestampMs: parent.timestampMs + spacingMs,
      target: targetAfter(parent, spacingMs),
      conflicts: encodeChangeSignal(transactions) ?? NO_CONFLICTS,
      transactionsRoot,
      receiptsRoot,
      stateRoot,
      minersRoot,
    };
    const signedHeader = { header: { body, nonce: new Uint8Array(32) }, signature: signed.signatures[0]! };
    nodes.push(linkHeader(parent, signedHeader));
    blocks.set(nodes[height]!.idHex, { signedHeader, transactions });
    state = execution.state;
    if (height % 64 === 0) states.set(height, state.serialize());
  }
  const peerAt = (height: number): PeerRequest => {
    const answer = createTestPeer({ tip: () => nodes[height]!, block: (idHex) => blocks.get(idHex) });
    return async (protocol, bytes) => answer(protocol, bytes);
  };
  return { nodes, blocks, states, peerAt };
}

/** A full node as a peer. */
export function serving({ core, store }: Peer): PeerRequest {
  const light = createLightServer({ core, store, log: SILENT, submit: async () => ({ violation: null }) });
  return async (protocol, bytes) => {
    if (protocol === 'follow') return light.answer({ protocol, from: 'light', bytes });
    if (protocol === 'checkpoint') return createCheckpointServer(core.chain)(bytes);
    const effect = answerRequest(core.chain, { requestId: 0, protocol: protocol as Protocol, bytes });
    if (effect.type === 'respondSnapshot') return store.snapshotPart(effect.height, effect.id, effect.offset);
    if (effect.type !== 'respondBlocks') return effect.type === 'respond' ? effect.bytes : null;
    const blocks = effect.blocks.map(async (at) =>
      'block' in at ? at.block : (await store.block(at.height, at.id))!,
    );
    return encode(BlocksAnswer, await Promise.all(blocks));
  };
}

/**
 * Syncs until the tip has this height, the node sends no more requests, or it requests a restart. Returns the peak
 * number of side-branch headers.
 */
export async function syncTo({ core, store }: Peer, height: number, ask: PeerRequest): Promise<number> {
  const now = { wallMs: Number.MAX_SAFE_INTEGER, monoMs: 0 };
  const events: CoreEvent[] = [{ type: 'peerUp', peer: 'peer' }];
  let peak = 0;
  for (let event = events.shift(); event !== undefined; event = events.shift()) {
    for (const effect of core.step(event, now)) {
      if (effect.type === 'penalise') throw new Error(effect.reason);
      if (effect.type === 'restart') return peak;
      if (effect.type === 'loadState') {
        const bytes = await stateAfter(core.chain, store.raw, effect.height);
        events.push({ type: 'answer', requestId: effect.requestId, bytes });
      }
      if (effect.type === 'persist') {
        await store.persist(effect.batch);
        events.push({ type: 'persisted', batch: effect.batch.batch });
      }
      if (effect.type === 'request' || effect.type === 'askFull') {
        const bytes = core.chain.tip().height >= height ? null : await ask(effect.protocol, effect.bytes);
        events.push({ type: 'answer', requestId: effect.requestId, bytes });
      }
    }
    peak = Math.max(peak, core.chain.sizes().sideHeaders);
  }
  core.step({ type: 'peerDown', peer: 'peer' }, now);
  return peak;
}
