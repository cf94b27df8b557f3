import { parentPort, workerData } from 'node:worker_threads';
import { chainClock } from '../time/clock.ts';
import { assert } from '../util/errors.ts';
import type { ToWorker, WorkerSettings } from './messages.ts';
import { startSearch } from './search-host.ts';

assert(parentPort !== null, 'this file runs as a worker thread');
const port = parentPort;
const settings = workerData as WorkerSettings;

if (settings.pace !== null) chainClock.follow(settings.pace);
const search = await startSearch(settings, (message) => port.postMessage(message));

port.on('message', (message: ToWorker) =>
  message.type === 'pace' ? chainClock.follow(message.pace) : search.take(message),
);
port.postMessage(search.ready);
