import { parentPort, workerData } from 'node:worker_threads';
import { chainClock } from '../time/clock.ts';
import { assert } from '../util/errors.ts';
import type { FromWorker, ToWorker, WorkerSettings } from './messages.ts';
import { createMiningLoop } from './mining-loop.ts';
import { loadBatchHasher } from './native-hash.ts';
import { createSearcher } from './search.ts';
import { createTokenBucket } from './token-bucket.ts';

assert(parentPort !== null, 'this file runs as a worker thread');
const port = parentPort;
const settings = workerData as WorkerSettings;
const counter = new BigUint64Array(settings.counter);

if (settings.pace !== null) chainClock.follow(settings.pace);
const now = chainClock.monoMs;

const hasher = await loadBatchHasher(settings.hasher ?? undefined);
const bucket = createTokenBucket(settings.hashesPerSecond, now(), settings.sliceMs);
const send = (message: FromWorker) => port.postMessage(message);

const loop = createMiningLoop({
  searcher: createSearcher(hasher.hashInto),
  bucket,
  now,
  onHashes: (hashes) => void Atomics.add(counter, 0, BigInt(hashes)),
  onFound: send,
});

let immediate: NodeJS.Immediate | null = null;
let cancelTimer: (() => void) | null = null;

function schedule(delayMs: number): void {
  // setImmediate lets messages be handled between slices; a 0 ms timer would idle for a millisecond.
  if (delayMs === 0) immediate = setImmediate(run);
  else cancelTimer = chainClock.after(delayMs, run);
}

function run(): void {
  immediate = null;
  cancelTimer = null;
  const delayMs = loop.step();
  if (delayMs !== null) schedule(delayMs);
}

port.on('message', (message: ToWorker) => {
  if (message.type === 'pace') return chainClock.follow(message.pace);
  loop.setJob(message.type === 'job' ? message.job : null);
  if (immediate === null && cancelTimer === null) run();
});

send({ type: 'ready', hasher: hasher.name, passedOver: hasher.passedOver });
