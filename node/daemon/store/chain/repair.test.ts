import { pino } from 'pino';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CoreEvent } from '../../../chain/core/events.ts';
import type { Core } from '../../../chain/core/node.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import type { Store } from '../../../platform/storage/interface.ts';
import { blockKey, receiptsKey } from '../../../platform/storage/layout.ts';
import { storeError } from '../../../platform/storage/store-errors.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import { callersOf, createFixture, type Fixture } from '../../api/testing/access.ts';
import { type ChainStore, createChainStore } from './chain-store.ts';
import { createRepair } from './repair.ts';
import { unreadableHeader, verifyChain } from './verify-chain.ts';

let fixture: Fixture;
let core: Core;
let store: ChainStore;
beforeAll(async () => {
  fixture = await createFixture(11);
  await fixture.run(60_000);
  ({ core } = fixture);
  ({ store } = fixture.access);
});

const nodeAt = (height: number) => core.chain.mainChainAt(height)!;

function flip(key: Uint8Array): void {
  const record = fixture.records.get(key.toHex())!;
  record[record.length - 1]! ^= 1;
}

/** A repair service whose core rewrites records from memory. */
function start() {
  const repair = createRepair(
    { damage: [], unreadTo: 0 },
    {
      core,
      store,
      log: pino({ level: 'silent' }),
      dispatch(event: CoreEvent) {
        for (const effect of core.step(event, { wallMs: fixture.access.nowMs(), monoMs: 0 })) {
          if (effect.type !== 'repaired') continue;
          const { height, id } = effect.node;
          void store.rewrite({ height, id, block: effect.block }).then(() => repair.onRepaired(height));
        }
      },
    },
  );
  return repair;
}

describe('repair', () => {
  it.each(['block', 'receipts'] as const)(
    'restores a damaged record (%s) found by a verification',
    async (what) => {
      const node = nodeAt(9);
      flip(what === 'block' ? blockKey(9, node.id) : receiptsKey(node.id));
      const repair = start();
      const to = core.chain.tip().height;
      const { ok, firstFailure } = await repair.verify({ to });
      expect({ ok, firstFailure }).toMatchObject({
        ok: false,
        firstFailure: { height: 9, hash: node.idHex },
      });
      expect(repair.damage()).toMatchObject([{ what, height: 9, hash: node.idHex }]);
      await expect.poll(() => repair.damage()[0]!.repaired, { timeout: 60_000 }).toBe(true);
      expect(await repair.verify({ to })).toMatchObject({ ok: true, checked: to });
      repair.stop();
    },
  );

  it('ignores failures that are not record corruption', async () => {
    const { header, signature } = nodeAt(5).signed;
    const body = { ...header.body, stateRoot: new Uint8Array(32) };
    const forged = { signedHeader: { header: { ...header, body }, signature }, transactions: [] };
    const strange: ChainStore = {
      ...store,
      block: async (height, id) => (height === 5 ? forged : store.block(height, id)),
    };
    const repair = createRepair(
      { damage: [], unreadTo: 0 },
      {
        core,
        store: strange,
        log: pino({ level: 'silent' }),
        dispatch: () => expect.unreachable('nothing is to be fetched'),
      },
    );
    expect((await repair.verify({ to: 8 })).firstFailure).toMatchObject({ height: 5, rule: 'BLOCK_WORK' });
    expect(repair.damage()).toEqual([]);
  });
});

describe('verification on a full disk', () => {
  const noSpace = storeError(new Error('no space left on device'), 'chain');
  const fillDisk = (changes = {}) =>
    callersOf({
      ...fixture.access,
      store: { ...store, waiting: () => noSpace },
      isDiskFull: () => true,
      ...changes,
    });

  it('checks the blocks that can be read', async () => {
    expect(await fillDisk().call('chain_verify', { to: 5 })).toMatchObject({
      ok: true,
      hash: nodeAt(5).idHex,
    });
  });

  it.each(['block', 'receipts'])('does not take a closed store for a damaged record (%s)', async (what) => {
    const closed = { ...store, [what]: () => Promise.reject(noSpace) };
    await expect(verifyChain(core.chain, closed, { to: 5, shouldRepair: false })).rejects.toBe(noSpace);
  });

  it('repairs what it found once the store has reopened', async () => {
    flip(receiptsKey(nodeAt(9).id));
    const repair = start();
    onTestFinished(repair.stop);
    await repair.verify({ to: 9 });

    const read = vi.spyOn(store, 'block').mockRejectedValueOnce(noSpace);
    onTestFinished(() => read.mockRestore());
    await expect.poll(() => repair.damage()[0]!.repaired, { timeout: 60_000 }).toBe(true);
  });

  it('does not take it for a damaged header', async () => {
    const verify = async () => ({ ok: false, firstFailure: unreadableHeader(1) });
    expect((await fillDisk({ verify }).fail('chain_verify', {})).data.reason).toBe('STORE_NO_SPACE');
  });
});

describe('the chain store', () => {
  it('makes a reader wait for a pending block write', async () => {
    const memory = createMemoryStore();
    let finish = () => {};
    const gate = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const slow: Store = {
      ...memory,
      async write(ops, options) {
        await gate;
        await memory.write(ops, options);
      },
    };
    const chain = createChainStore(slow, 0n);
    const node = nodeAt(3);
    const block = (await store.block(3, node.id))!;
    const written = chain.persist({
      batch: 1,
      blocks: [{ node, block, receipts: emptyReceipts() }],
      snapshots: [],
      dropSnapshots: [],
      commit: { tipId: node.id, tipHeight: 3, finalHeight: 0, snapshotHeight: 0 },
      authored: null,
      forgetAuthored: [],
    });
    const reads = Promise.all([chain.block(3, node.id), chain.receipts(node.id)]);
    const other = nodeAt(4);
    expect(await chain.block(4, other.id)).toBeNull();
    finish();
    await written;
    expect(await reads).toEqual([block, emptyReceipts()]);
  });
});
