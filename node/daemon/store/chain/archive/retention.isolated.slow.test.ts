/** Guards memory against the chain's age by counting the objects and bytes that survive a garbage collection. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { expect, it, onTestFinished } from 'vitest';
import { openLevelStore } from '../../../../platform/storage/level-store.ts';
import { SILENT } from '../../../host/testing/node.ts';
import {
  inTurn,
  makeLongChain,
  openFull,
  openLight,
  serving,
  stalling,
  syncTo,
} from '../testing/long-chain.ts';

const YOUNG = 2048;
const OLD = 4864;

async function newStore() {
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-retention-'));
  const store = await openLevelStore(dir, { log: SILENT });
  onTestFinished(async () => {
    await store.close();
    rmSync(dir, { recursive: true });
  });
  return store;
}

/** Each query collects garbage first. Weak references are swept in batches, so they are not counted as objects. */
async function measure() {
  await nextTurn();
  const weak = queryObjects(WeakRef, { format: 'count' });
  const objects = queryObjects(Object, { format: 'count' }) - weak;
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { objects, bytes: heapUsed + arrayBuffers };
}

it.each([
  ['advances', inTurn, false],
  ['is stalled', stalling, true],
])('a full and a light node retain nothing per block while finality %s', async (_, authorAt, isStalled) => {
  const { nodes, peerAt } = makeLongChain(OLD, authorAt);
  const full = await openFull(await newStore());
  const light = await openLight(await newStore());
  const measureAt = async (height: number) => {
    await syncTo(full, height, peerAt(height));
    await syncTo(light, height, serving(full));
    return measure();
  };
  const young = await measureAt(YOUNG);
  const old = await measureAt(OLD);
  // An object retained per block gives at least 1. Warm-up adds a few hundred objects in total.
  expect((old.objects - young.objects) / (OLD - YOUNG), 'objects per block').toBeLessThan(0.5);
  // Strings and growing arrays add no objects. Compiled code and caches add up to 2 MB in total.
  expect((old.bytes - young.bytes) / (OLD - YOUNG), 'bytes per block').toBeLessThan(1500);

  const late = await openLight(await newStore());
  expect(await syncTo(late, OLD, serving(full))).toBeLessThanOrEqual(4096);
  for (const { core } of [
    full,
    light,
    late,
    await openFull(full.store.raw),
    await openLight(late.store.raw),
  ]) {
    expect(core.chain.tip().idHex).toBe(nodes[OLD]!.idHex);
    expect(core.chain.final().height).toBe(core.chain.finalHeight(nodes[OLD]!));
    expect(core.chain.final().height < 200).toBe(isStalled);
  }
});
