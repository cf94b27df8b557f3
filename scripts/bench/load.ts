/** RPC load generator on raw sockets: a client library would cost as much as the server under test. */
import { connect } from 'node:net';

export interface Load {
  url: string;
  readKey: string;
  /** The body of every request. */
  request: string;
  /** The body that every response must have, so that no refusal counts as an answer. */
  answer: string;
  connections: number;
  requestsPerConnection: number;
}

const HEADER_END = Buffer.from('\r\n\r\n');

function encodeRequest(url: URL, { readKey, request }: Load): Buffer {
  const head = [
    'POST / HTTP/1.1',
    `Host: ${url.host}`,
    `Authorization: Bearer ${readKey}`,
    'Content-Type: application/json',
    `Content-Length: ${Buffer.byteLength(request)}`,
  ];
  return Buffer.from([...head, '', request].join('\r\n'));
}

/** Extracts the body of an HTTP response; null while it is incomplete. */
function extractBody(response: Buffer): Buffer | null {
  const end = response.indexOf(HEADER_END);
  if (end < 0) return null;

  const length = /content-length: (\d+)/i.exec(response.toString('latin1', 0, end));
  if (length === null) throw new Error('a response has no Content-Length');

  const body = response.subarray(end + HEADER_END.length);
  return body.length < Number(length[1]) ? null : body;
}

/** Sends the requests of one connection, each after the answer to the last. */
async function runConnection(load: Load): Promise<void> {
  const url = new URL(load.url);
  const request = encodeRequest(url, load);
  const answer = Buffer.from(load.answer);

  const socket = connect(Number(url.port), url.hostname);
  socket.write(request);

  let received = Buffer.alloc(0);
  let answered = 0;
  for await (const chunk of socket) {
    received = Buffer.concat([received, chunk]);
    const body = extractBody(received);
    if (body === null) continue;

    if (!body.equals(answer)) throw new Error(`${url} gave another answer: ${body.toString('utf8', 0, 300)}`);
    answered++;
    if (answered === load.requestsPerConnection) return;

    received = Buffer.alloc(0);
    socket.write(request);
  }

  throw new Error(`${url} closed a connection after ${answered} answers`);
}

/** Repeats one request over several keep-alive connections. Throws unless all get the expected answer. */
export async function sendLoad(load: Load): Promise<void> {
  await Promise.all(Array.from({ length: load.connections }, () => runConnection(load)));
}
