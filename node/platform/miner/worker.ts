import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '../util/errors.ts';
import type { WorkerSettings } from './messages.ts';
import { startSearch } from './search-host.ts';

assert(parentPort !== null, 'this file runs as a worker thread');
const port = parentPort;
const settings = workerData as WorkerSettings;

const search = await startSearch(settings, (message) => port.postMessage(message));

port.on('message', search.take);
port.postMessage(search.ready);
