/** Test helpers: branches of headers without work or signatures, and a node among peers that serve them. */
import { Archive } from '../../../daemon/store/chain/archive/archive.ts';
import {
  entryOf,
  putHeader,
  putSegment,
  SEGMENT_LENGTH,
} from '../../../daemon/store/chain/archive/records.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { createRng } from '../../../platform/util/rng.ts';
import { NO_CONFLICTS } from '../../consensus/conflicts.ts';
import { finalityOf } from '../../consensus/finality.ts';
import { targetAfter } from '../../consensus/header.ts';
import { ancestorAt, type HeaderNode, linkHeader } from '../../consensus/header-chain.ts';
import { createTestChain } from '../../consensus/testing/helpers.ts';
import { emptyReceipts } from '../../market/context.ts';
import { accountSigner } from '../../market/testing/helpers.ts';
import { applyMinerChange } from '../../protocol/authorities.ts';
import { encode } from '../../protocol/codec.ts';
import { FollowAnswer } from '../../protocol/follow-wire.ts';
import { encodeSignal, type MinerSignal } from '../../protocol/miner-signal.ts';
import { type HeaderBody, Miners } from '../../protocol/types.ts';
import { HeadersAnswer, HeadersRequest, MAX_HEADERS, Status } from '../../protocol/wire.ts';
import type { CoreEvent, Effect } from '../events.ts';
import type { HeaderArchive } from '../header-archive.ts';
import { createLightCore } from '../light/node.ts';
import { type Core, createCore } from '../node.ts';
import { rethrowBugs } from '../rethrow-bugs.ts';

const made = createTestChain({ version: 6, members: 10, miners: 10, params: { authorSpacing: 0 } });
const rules = { ...made.rules, hasWork: () => true, verifier: { verify: () => true } };
const { spacingMs } = rules.genesis.params;
const finality = finalityOf(rules.genesis);

export const { genesisNode } = made;
export const { miners } = rules.genesis;

/** Well-formed, which is all that is checked. */
const signature = accountSigner(0).sign(new Uint8Array(32));
let serial = 0;

/** A header that differs from every other. */
export function addHeader(parent: HeaderNode, author: number, change: Partial<HeaderBody> = {}): HeaderNode {
  const body = {
    ...parent.signed.header.body,
    height: parent.height + 1,
    parent: parent.id,
    author,
    timestampMs: parent.timestampMs + spacingMs,
    target: targetAfter(parent, spacingMs),
    conflicts: NO_CONFLICTS,
    ...change,
  };
  const nonce = new Uint8Array(32);
  new DataView(nonce.buffer).setUint32(0, ++serial);
  return linkHeader(parent, { header: { body, nonce }, signature });
}

export function addSignal(parent: HeaderNode, author: number, signal: MinerSignal): HeaderNode {
  const { decreed } = finality.minerSchedule(parent);
  const set = signal.kind === 'change' ? applyMinerChange(decreed.miners, signal) : [...decreed.miners];
  return addHeader(parent, author, { conflicts: encodeSignal(signal), minersRoot: Miners.hashTreeRoot(set) });
}

/** Adds `count` headers by these authors in turn. */
export function extend(parent: HeaderNode, authors: readonly number[], count: number): HeaderNode {
  let node = parent;
  for (let i = 0; i < count; i++) node = addHeader(node, authors[(node.height + 1) % authors.length]!);
  return node;
}

function listHeaders(tip: HeaderNode, after: number, limit = tip.height) {
  const length = Math.min(limit, tip.height - after);
  return Array.from({ length }, (_, i) => ancestorAt(tip, after + 1 + i)!.signed);
}

/** The headers above `floor` and up to `top`, as a start from a checkpoint stores them. Both heights end a segment. */
export async function archiveHeaders(top: HeaderNode, floor: number): Promise<HeaderArchive> {
  const store = createMemoryStore();
  for (let end = top.height; end > floor; end -= SEGMENT_LENGTH) {
    const nodes = Array.from({ length: SEGMENT_LENGTH }, (_, i) => ancestorAt(top, end - i)!).reverse();
    const entries = nodes.map((node) => entryOf(finality, node));
    const ops = [...nodes.map(({ signed }) => putHeader(signed)), ...putSegment(end, entries)];
    await store.write(ops, { sync: false });
  }

  const origin = { genesis: rules.genesis, genesisHeader: genesisNode.signed };
  return new Archive(store, origin, { floor, top: top.height, baseHeight: top.height, changes: [] });
}

function createNode(kind: 'full' | 'light', tip: HeaderNode, archive?: HeaderArchive): Core {
  const state = made.genesisState;
  const genesis = { signedHeader: genesisNode.signed, transactions: [] };
  const headers = listHeaders(tip, archive?.top().height ?? 0);
  const stored = { genesis, headers, finalHeight: finality.finalHeight(tip), ...(archive && { archive }) };
  const rng = createRng(1n);

  if (kind === 'light') {
    const members = { members: rules.genesis.members, root: new Uint8Array(32) };
    return createLightCore({ ...stored, rules, genesisState: state, members, accountKey: null, rng });
  }
  const execution = { ...tip.signed.header.body, state, receipts: emptyReceipts() };
  const start = { ...stored, execution };
  return createCore({ rules, start, replay: [], snapshotHeights: [], miner: null, mining: false, rng });
}

/** Peers may share a branch, and a test may move its tip. It grows by one header in each spacing if it has `authors`. */
export interface Branch {
  tip: HeaderNode;
  authors?: readonly number[];
  /** Headers up to this height are pruned. */
  floor?: number;
  /** It ignores locators, and always answers from the genesis. */
  repeats?: boolean;
}

type Request = Extract<Effect, { type: 'request' | 'askFull' }>;

/** A peer serves neither blocks nor their facts. */
function answer({ tip, floor = 0, repeats }: Branch, { protocol, bytes }: Request): Uint8Array | null {
  if (protocol === 'follow') return encode(FollowAnswer, { ...FollowAnswer.defaultValue(), tip: tip.id });
  if (protocol === 'status') {
    const claim = { genesisId: genesisNode.id, tipId: tip.id, tipHeight: tip.height, work: tip.work };
    return encode(Status, { ...Status.defaultValue(), ...claim, baseHeight: floor });
  }
  if (protocol !== 'headers') return null;

  const { locator, limit } = HeadersRequest.deserialize(bytes);
  const ids = new Set(locator.map((id) => id.toHex()));
  let common = repeats ? genesisNode : tip;
  while (common.height > 0 && !ids.has(common.idHex)) common = common.parent!;

  const count = common.height < floor ? 0 : Math.min(limit, MAX_HEADERS);
  return encode(HeadersAnswer, listHeaders(tip, common.height, count));
}

/** A node whose stored chain ends at `tip`, with one peer for each entry of `branches`. */
export function startAmong(
  kind: 'full' | 'light',
  tip: HeaderNode,
  branches: readonly Branch[],
  archive?: HeaderArchive,
) {
  const core = createNode(kind, tip, archive);
  const peers = new Map<string, Branch>();
  const effects: Effect[] = [];
  const now = { wallMs: Number.MAX_SAFE_INTEGER, monoMs: 0 };
  let open: Request[] = [];

  const step = (event: CoreEvent): void => {
    const caused = rethrowBugs(core.step(event, { ...now }));
    effects.push(...caused);
    open.push(...caused.filter((effect) => effect.type === 'request' || effect.type === 'askFull'));
  };

  const connect = (branch: Branch): void => {
    const peer = `p${peers.size}`;
    peers.set(peer, branch);
    step({ type: 'peerUp', peer });
  };
  for (const branch of branches) connect(branch);

  /** Each answer takes a quarter of a spacing. */
  const passSpacing = (): void => {
    for (const branch of new Set(peers.values())) {
      if (branch.authors) branch.tip = extend(branch.tip, branch.authors, 1);
    }

    for (let i = 0; i < 4; i++) {
      now.monoMs += spacingMs / 4;
      const requests = open;
      open = [];
      for (const request of requests) {
        step({
          type: 'answer',
          requestId: request.requestId,
          bytes: answer(peers.get(request.peer)!, request),
        });
      }
      step({ type: 'wake' });
    }
  };

  return {
    core,
    effects,
    connect,
    /** The fork heights that the node has announced so far; null stands for an end. */
    listStrandings: () =>
      effects.flatMap((effect) =>
        effect.type === 'notify' && effect.notice.type === 'stranded' ? effect.notice.forkHeight : [],
      ),
    run(spacings: number) {
      for (let i = 0; i < spacings; i++) passSpacing();
      return core.sync.status();
    },
  };
}
