/** For tests: HTTP and WebSocket on a bare socket, so that a test decides how bytes are cut and how the stream ends. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

export interface RawClient {
  socket: Socket;
  /** All that has been received so far, one character for each byte. */
  received(): string;
  /** Resolves when the connection has ended, in whatever way. */
  ended: Promise<void>;
}

export async function connectRaw(port: number): Promise<RawClient> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  onTestFinished(() => void socket.destroy());

  let received = '';
  socket.on('data', (part) => {
    received += part.toString('latin1');
  });
  // A server that drops a connection resets it, which tests see as its end.
  socket.on('error', () => undefined);
  const ended = new Promise<void>((resolve) => socket.once('close', () => resolve()));

  await Promise.race([new Promise((resolve) => socket.once('connect', resolve)), ended]);
  return { socket, received: () => received, ended };
}

export function formatRequest(line: string, headers: Record<string, string> = {}, body = ''): string {
  const lines = Object.entries({ host: '127.0.0.1', ...headers }).map((header) => header.join(': '));
  return [`${line} HTTP/1.1`, ...lines, '', body].join('\r\n');
}

export function formatPost(body: unknown, headers: Record<string, string> = {}): string {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const content = { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(text)) };
  return formatRequest('POST /', { ...content, ...headers }, text);
}

/** Splits what a server sent. No body may contain a status line. */
export function parseResponses(text: string): { status: number; body: string }[] {
  return text
    .split(/(?=HTTP\/1\.1 \d{3} )/)
    .filter((response) => response !== '')
    .map((response) => ({
      status: Number(response.split(' ')[1]),
      body: response.slice(response.indexOf('\r\n\r\n') + 4),
    }));
}

export const WEBSOCKET_OFFER = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
};

/** As Java's client sends it. */
export const HTTP2_OFFER = {
  connection: 'Upgrade, HTTP2-Settings',
  upgrade: 'h2c',
  'http2-settings': 'AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA',
};

/** Resolves once the server has answered the handshake, also with a refusal. */
export async function connectRawWebSocket(
  port: number,
  headers: Record<string, string> = {},
): Promise<RawClient> {
  const client = await connectRaw(port);
  client.socket.write(formatRequest('GET /', { ...WEBSOCKET_OFFER, ...headers }));
  await once(client.socket, 'data');
  return client;
}

/** A text frame of less than 64 KiB, with the mask 0. */
export function encodeFrame(message: unknown): Buffer {
  const payload = Buffer.from(JSON.stringify(message));
  const { length } = payload;
  const size = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([0x81, ...size, 0, 0, 0, 0]), payload]);
}

export const CLOSE_FRAME = Buffer.from([0x88, 0x80, 0, 0, 0, 0]);
