/** RPC load generator on raw sockets: a client library would cost as much as the server under test. */
import { connect, type Socket } from 'node:net';
import { nearestRankQuantile } from '../../node/platform/util/statistics.ts';

export interface LoadResult {
  /** Responses per second. */
  perSecond: number;
  p99Ms: number;
}

interface LoadOptions {
  url: string;
  method: string;
  connections: number;
  durationMs: number;
}

const HEADER_END = Buffer.from('\r\n\r\n');

function requestOf(url: URL, method: string): Buffer {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method });
  const head = ['POST / HTTP/1.1', `Host: ${url.host}`, 'Content-Type: application/json'];
  return Buffer.from([...head, `Content-Length: ${body.length}`, '', body].join('\r\n'));
}

/** Length of the first response in the buffer, including headers; null if the headers are incomplete. */
function lengthOf(bytes: Buffer): number | null {
  const end = bytes.indexOf(HEADER_END);
  if (end < 0) return null;
  const length = /content-length: (\d+)/i.exec(bytes.toString('latin1', 0, end));
  return end + HEADER_END.length + Number(length?.[1] ?? 0);
}

/** Repeats one request over many keep-alive connections. */
export async function load(options: LoadOptions): Promise<LoadResult> {
  const url = new URL(options.url);
  const request = requestOf(url, options.method);
  const latencies: number[] = [];
  const fromMs = performance.now();
  const endMs = fromMs + options.durationMs;
  const client = async (): Promise<void> => {
    const socket = connect(Number(url.port), url.hostname);
    const answers = answersOf(socket);
    while (performance.now() < endMs) {
      const askedMs = performance.now();
      socket.write(request);
      if (!(await answers())) break;
      latencies.push(performance.now() - askedMs);
    }
    socket.destroy();
  };
  await Promise.all(Array.from({ length: options.connections }, client));
  const seconds = (performance.now() - fromMs) / 1000;
  return {
    perSecond: latencies.length / seconds,
    p99Ms: nearestRankQuantile(latencies, 0.99),
  };
}

/** Returns a function that awaits the next complete response, or yields false if the connection closed. */
function answersOf(socket: Socket): () => Promise<boolean> {
  let bytes = Buffer.alloc(0);
  let isOpen = true;
  let resolve: (answered: boolean) => void = () => {};
  const look = (): void => {
    const length = lengthOf(bytes);
    if (length === null || bytes.length < length) return;
    bytes = bytes.subarray(length);
    resolve(true);
  };
  socket.on('data', (part) => {
    bytes = Buffer.concat([bytes, part]);
    look();
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    isOpen = false;
    resolve(false);
  });
  return () =>
    new Promise((done) => {
      resolve = done;
      if (!isOpen) done(false);
    });
}
