/** A quorum completed by a side block binds the node that has the block, so its peers must be able to get it. */
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { mineBlock, mineHeader } from '../consensus/testing/helpers.ts';
import { decode, encode } from '../protocol/codec.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  HeadersRequest,
  type Protocol,
  Status,
} from '../protocol/wire.ts';
import { createVictim, headersOf, rules, statusOf, trunk } from './testing/victim.ts';

type Mined = (typeof trunk)[number];
type Victim = ReturnType<typeof createVictim>;

function mineOn(base: Mined, authors: number[]): Mined[] {
  const blocks = [base];
  for (const author of authors) {
    const { node, execution } = blocks.at(-1)!;
    blocks.push(mineBlock(rules, { parent: node, state: execution.state, author }));
  }
  return blocks.slice(1);
}

/** Seven of ten miners are a quorum: `witness`, by the seventh, justifies height 2. */
let shared: Mined[];
let own: Mined[];
let witness: Mined;
/** Has the most work, but lacks the justified block. */
let rival: Mined[];
beforeAll(() => {
  shared = mineOn(trunk[0]!, [0, 0, 1, 2, 3, 4, 5]);
  own = mineOn(shared.at(-1)!, [0, 0]);
  witness = mineOn(shared.at(-1)!, [6])[0]!;
  rival = mineOn(trunk[0]!, [9, 8, 9, 8, 9, 8, 9, 8, 9, 8, 9, 8]);
});

function nodeWith(blocks: { block: Mined['block'] }[]): Victim {
  const node = createVictim();
  node.clock.wallMs = rival.at(-1)!.node.timestampMs;
  for (const block of [trunk[0]!, ...blocks]) node.block(block);
  return node;
}

function respond(node: Victim, protocol: Protocol, bytes: Uint8Array) {
  const effects = node.step({ type: 'request', requestId: 1, from: 'peer', protocol, bytes });
  return effects.find((effect) => effect.type === 'respond' || effect.type === 'respondBlocks')!;
}

const bytesOf = (effect: ReturnType<typeof respond>) => (effect.type === 'respond' ? effect.bytes! : null)!;
const statusBytes = (node: Victim) => bytesOf(respond(node, 'status', statusOf(trunk[0]!.node)));
const tipOf = (node: Victim) => node.core.chain.tip().idHex;

function headersFrom(node: Victim, locator: Mined[], limit = 513) {
  const request = encode(HeadersRequest, { locator: locator.map((mined) => mined.node.id), limit });
  return decode(HeadersAnswer, bytesOf(respond(node, 'headers', request)));
}

describe('a node whose justified block is proved on a side branch', () => {
  it('stays on its branch and reports the justified height', () => {
    const node = nodeWith([...shared, ...own, witness, ...rival]);
    expect(tipOf(node)).toBe(own.at(-1)!.node.idHex);
    expect(node.core.chain.justifiedHeight(node.core.chain.tip())).toBe(0);
    expect(decode(Status, statusBytes(node))).toMatchObject({ tipHeight: 10, justifiedHeight: 2 });
  });

  it('appends the side branch to its headers, for a peer that asks for it', () => {
    const node = nodeWith([...shared, ...own, witness]);
    const [last, tip] = own as [Mined, Mined];
    expect(headersFrom(node, [last])).toEqual([tip.node.signed, witness.node.signed]);
    expect(headersFrom(node, [last], 512)).toEqual([tip.node.signed]);
  });

  it('appends nothing to headers that end below its tip', () => {
    const node = nodeWith([...shared, ...own, witness]);
    const { chain } = node.core;
    const { mainChainAt } = chain;
    vi.spyOn(chain, 'mainChainAt').mockImplementation((height) =>
      height === 3 ? null : mainChainAt(height),
    );
    expect(headersFrom(node, [trunk[0]!])).toEqual([shared[0]!.node.signed]);
  });

  it('neither serves nor follows an invalid side block', () => {
    const { transactionsRoot } = witness.node.signed.header.body;
    const signedHeader = mineHeader(rules, shared.at(-1)!.node, { author: 6, transactionsRoot });
    const node = nodeWith([...shared, ...own, { block: { signedHeader, transactions: [] } }]);
    expect(decode(Status, statusBytes(node))).toMatchObject({ justifiedHeight: 0 });
    expect(headersFrom(node, [own.at(-1)!, trunk[0]!])).toEqual([]);
    for (const block of rival) node.block(block);
    expect(tipOf(node)).toBe(rival.at(-1)!.node.idHex);
  });
});

it('a peer that has every other block fetches the side block and leaves the branch with more work', () => {
  const bound = nodeWith([...shared, ...own, witness, ...rival]);
  const peer = nodeWith([...shared, ...own, ...rival]);
  expect(tipOf(peer)).toBe(rival.at(-1)!.node.idHex);
  peer.step({ type: 'peerUp', peer: 'bound' });
  peer.answer('bound', 'status', statusBytes(bound));
  peer.answer('bound', 'headers', bytesOf(respond(bound, 'headers', peer.asked('bound', 'headers')!.bytes)));
  const bodies = respond(bound, 'blocks', peer.asked('bound', 'blocks')!.bytes);
  expect(bodies).toMatchObject({ blocks: [{ block: witness.block }] });
  peer.answer('bound', 'blocks', encode(BlocksAnswer, [witness.block]));
  expect(tipOf(peer)).toBe(own.at(-1)!.node.idHex);
  expect(peer.penalties()).toEqual([]);
});

it("a light node's chain without bodies survives the execution of the side block", () => {
  const { chain } = createVictim().core;
  const add = (blocks: Mined[]) => {
    for (const { node, execution } of blocks) {
      chain.addHeader(node.signed, Number.MAX_SAFE_INTEGER);
      chain.addExecution(chain.node(node.idHex)!, execution);
    }
  };
  const stalled = mineOn(own.at(-1)!, Array(66).fill(0));
  add([trunk[0]!, ...shared, ...own, ...stalled]);
  chain.advance(() => true);
  add([witness, ...mineOn(witness, [6, 6, 6, 6])]);
  chain.prune();
  expect(chain.advance(() => true).invalid).toEqual([]);
  expect(chain.tip().idHex).toBe(stalled.at(-1)!.node.idHex);
});

it('a node that has only the header of the side block follows the most work if no peer serves its body', () => {
  const node = nodeWith([...shared, ...own]);
  node.meet('alice', rival.at(-1)!.node);
  node.answer('alice', 'headers', headersOf([...rival, witness].map((mined) => mined.node.signed)));
  expect(decode(BlocksRequest, node.asked('alice', 'blocks')!.bytes)).toEqual([witness.node.id]);
  node.answer('alice', 'blocks', encode(BlocksAnswer, []));
  node.wait(rules.genesis.params.spacingMs + 5000);
  node.answer('alice', 'status', statusOf(rival.at(-1)!.node));
  const bodies = rival.map(({ block }) => block);
  node.answer('alice', 'blocks', encode(BlocksAnswer, bodies));
  expect(tipOf(node)).toBe(rival.at(-1)!.node.idHex);
});
