/** A miner that starts with an empty folder on an existing chain. */
import { expect, it } from 'vitest';
import { readChain } from '../../daemon/store/chain/open-chain.ts';
import { createMemoryStore } from '../../platform/storage/testing/memory-store.ts';
import { createGenesisBlock } from '../consensus/genesis.ts';
import { createTestChain, mineBlock } from '../consensus/testing/helpers.ts';
import { accountSigner } from '../market/testing/helpers.ts';
import { announce, BlockAnnouncement } from '../protocol/announcement.ts';
import { decode, encode } from '../protocol/codec.ts';
import { Status } from '../protocol/wire.ts';
import type { CoreEvent } from './events.ts';

const { rules, genesisNode, genesisState } = createTestChain({ members: 4, miners: 3 });
const START_MS = rules.genesis.timeMs + 3_600_000;
const WAKE = { type: 'wake' } as const;

function blockAt(timestampMs: number): CoreEvent {
  const { block } = mineBlock(rules, { parent: genesisNode, state: genesisState, author: 1, timestampMs });
  const bytes = encode(BlockAnnouncement, announce(block));
  return { type: 'gossip', topic: 'block', messageId: 'm', from: 'a', bytes };
}

/** Its only peer reports `peer`, by default an empty chain. Returns whether it has begun to mine after an event. */
async function start(peer: Partial<Status> = {}) {
  const { core } = await readChain(createMemoryStore(new Map()), {
    rules,
    beginning: { block: createGenesisBlock(rules.genesis, genesisState), state: genesisState },
    miner: { member: 0, signer: accountSigner(0) },
    mining: true,
    randomSeed: 1n,
    nowMs: START_MS,
  });
  const step = (event: CoreEvent, monoMs: number) => core.step(event, { wallMs: START_MS + monoMs, monoMs });
  const asked = step({ type: 'peerUp', peer: 'a' }, 0).find((effect) => effect.type === 'request')!;
  const bytes = encode(Status, { ...decode(Status, asked.bytes)!, ...peer });
  const effects = [...step({ type: 'answer', requestId: asked.requestId, bytes }, 0)];
  return (event: CoreEvent, monoMs: number) => {
    effects.push(...step(event, monoMs));
    return effects.some(({ type }) => type === 'mine');
  };
}

it('waits the whole minute if its peers are empty too', async () => {
  const mines = await start();
  expect(mines(WAKE, 59_999)).toBe(false);
  expect(mines(WAKE, 60_000)).toBe(true);
});

it('mines as soon as it has a recent block, but not on an old one', async () => {
  expect((await start())(blockAt(START_MS), 1000)).toBe(true);
  expect((await start())(blockAt(START_MS - 600_000), 1000)).toBe(false);
});

it('keeps waiting while the download makes progress', async () => {
  const mines = await start({ work: 2n ** 60n, tipId: new Uint8Array(32) });
  expect(mines(blockAt(START_MS - 600_000), 50_000)).toBe(false);
  expect(mines(WAKE, 109_999)).toBe(false);
  expect(mines(WAKE, 110_000)).toBe(true);
});
