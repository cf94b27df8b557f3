/** Fuzzes JSON-RPC: request bodies against a node's handlers, WebSocket messages, and raw bytes on the port. */
import { connect } from 'node:net';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { encode, transactionId } from '../../../node/chain/protocol/codec.ts';
import { Transaction } from '../../../node/chain/protocol/types.ts';
import { createHandlers } from '../../../node/daemon/api/index.ts';
import { parseBody } from '../../../node/daemon/rpc/body.ts';
import { createDispatcher, type Dispatcher } from '../../../node/daemon/rpc/dispatch.ts';
import { RPC_CODES } from '../../../node/daemon/rpc/errors.ts';
import { createLargeBodies } from '../../../node/daemon/rpc/large-bodies.ts';
import { DEFAULT_LIMITS } from '../../../node/daemon/rpc/limits.ts';
import { ACCESS_LEVELS } from '../../../node/daemon/rpc/schema/method.ts';
import { findMethod, METHOD_NAMES } from '../../../node/daemon/rpc/schema/methods.ts';
import { createRpcServer } from '../../../node/daemon/rpc/server.ts';
import { createSessions, type Socket } from '../../../node/daemon/rpc/subscriptions.ts';
import { exampleHandlers } from '../../../node/daemon/rpc/testing/server.ts';
import { concatBytes } from '../../../node/platform/util/bytes.ts';
import { createAccess } from '../access.ts';
import { propertyOf } from '../arbitraries.ts';
import { bytesOfTexts, invariant, type OpenTarget, type Target, textOf } from '../interface.ts';
import { fileIn } from '../scratch.ts';
import { theWorld } from '../world.ts';

const LIMITS = {
  ...DEFAULT_LIMITS,
  maxBodyBytes: 65_536,
  maxSubscriptionsPerClient: 3,
  maxQueuedMessages: 4,
};
const NUMBERS = new Set<number>(Object.values(RPC_CODES));

const callText = (method: string, params: unknown, id: unknown = 1): string =>
  JSON.stringify({ jsonrpc: '2.0', id, method, params });

/** A call of every method with the parameters of its example, by name and by position. */
function exampleCalls(): string[] {
  return METHOD_NAMES.flatMap((name) => {
    const { params } = findMethod(name)!.example();
    return [callText(name, params), callText(name, Object.values(params as object), name)];
  });
}

const WORDS = [
  ...METHOD_NAMES.map((name) => JSON.stringify(name)),
  '"method":"__proto__"',
  '"method":"constructor"',
  '"params":',
  '"id":null',
  '"__proto__":{}',
  '[[[[[[[[',
  ',',
  'null',
  '1e308',
  '-0',
  '"\\ud800"',
  '9007199254740993',
  '"p-0003"',
  '"aggregator"',
  '"latest"',
];

interface Reply {
  jsonrpc: unknown;
  id: unknown;
  result?: unknown;
  error?: { code: number; message: unknown; data: { reason: unknown; hint: unknown } };
}

/** Checks the invariants of one response and returns its outcome. */
function checkReply(reply: Reply): string {
  invariant(reply.jsonrpc === '2.0' && 'id' in reply, 'an answer without envelope');
  invariant('result' in reply !== 'error' in reply, 'an answer with result and error, or neither');
  const { error } = reply;
  if (error === undefined) return 'result';
  invariant(NUMBERS.has(error.code), `the number ${error.code} is not of the table`);
  invariant(
    typeof error.data.reason === 'string' && typeof error.data.hint === 'string',
    'no reason or hint',
  );
  invariant(error.code !== RPC_CODES.internal, `an internal error: ${JSON.stringify(error)}`);
  return String(error.data.reason).toLowerCase();
}

/** Checks that there is one valid response for each request with an id. */
async function checkHandle(
  dispatcher: Dispatcher,
  text: string,
  context: Parameters<Dispatcher['handle']>[1],
) {
  const { batch, entries } = parseBody(text, LIMITS, { isWebSocket: context.subscriptions !== null });
  const due = entries.filter((entry) => 'error' in entry || entry.request.id !== undefined).length;
  const answer = await dispatcher.handle(text, context);
  if (answer === null) {
    invariant(due === 0, `${due} requests stay without an answer`);
    return 'silent';
  }
  invariant(Buffer.byteLength(answer) <= LIMITS.maxResponseBytes, 'an answer over the limit');
  const parsed = JSON.parse(answer.toString()) as Reply | Reply[];
  invariant(Array.isArray(parsed) === batch, 'a batch is answered by one, or one by a batch');
  const replies = Array.isArray(parsed) ? parsed : [parsed];
  invariant(replies.length === due, `${replies.length} answers to ${due} requests`);
  return [...new Set(replies.map(checkReply))].join(' ');
}

/** Handlers log only errors that are not the caller's fault, so these indicate a defect. */
function strictLog(level: string, message: string, fields: Record<string, unknown>): void {
  invariant(level !== 'error', `${message}: ${JSON.stringify(fields)}`);
}

async function openHandlers(): Promise<OpenTarget> {
  const world = await theWorld();
  const handlers = createHandlers(await createAccess(world));
  const errors: string[] = [];
  const log = (level: string, message: string, fields: Record<string, unknown>) => {
    if (level === 'error') errors.push(`${message}: ${JSON.stringify(fields)}`);
  };
  const dispatcher = createDispatcher({ handlers, limits: LIMITS, log, checkResults: true });
  const tip = world.trunk.at(-1)!.node;
  const transaction = world.transactions.at(-1)!;
  const id = transactionId(transaction).toHex();
  const own = [
    callText('chain_getBlock', { hash: tip.idHex, transactions: 'full' }),
    ...[0, 1, 5, 2 ** 32 - 1].map((height) => callText('chain_getBlock', { height })),
    callText('tx_get', { id }),
    callText('chain_getProof', { transactionId: id }),
    callText('tx_submit', { transaction: encode(Transaction, transaction).toHex() }),
    `[${callText('node_info', {})},${callText('rpc_methods', [])},{"jsonrpc":"2.0","method":"node_health"}]`,
    '[]',
    '{"jsonrpc":"2.0","method":"node_health"}',
  ];
  const run = async (input: Uint8Array): Promise<string> => {
    errors.length = 0;
    const access = ACCESS_LEVELS[input.length % 2 === 0 ? ACCESS_LEVELS.length - 1 : 0]!;
    const outcome = await checkHandle(dispatcher, textOf(input), { access, subscriptions: null });
    invariant(errors.length === 0, errors.join('; '));
    return outcome;
  };
  return { seeds: bytesOfTexts([...exampleCalls(), ...own]), words: bytesOfTexts(WORDS), run };
}

/** Any JSON value in any field of a call parses as an envelope or a reported error, and never throws. */
const bodyProperty = propertyOf(
  fc.oneof(
    fc.json(),
    fc
      .record({
        jsonrpc: fc.constant('2.0'),
        method: fc.jsonValue(),
        params: fc.jsonValue(),
        id: fc.jsonValue(),
      })
      .map((value) => JSON.stringify(value)),
  ),
  (text) => {
    const { entries } = parseBody(text, LIMITS);
    invariant(entries.length > 0, 'a body without entries');
  },
);

/** A fake client socket. */
function fakeSocket() {
  const listeners = new Map<string, ((data: Buffer, isBinary: boolean) => void)[]>();
  const sent: string[] = [];
  const closed: number[] = [];
  const socket = {
    bufferedAmount: 0,
    readyState: 1,
    send(text: string | Buffer, _options: object, done?: () => void) {
      sent.push(text.toString());
      done?.();
    },
    ping: () => undefined,
    pause: () => undefined,
    resume: () => undefined,
    close(code: number) {
      closed.push(code);
      socket.readyState = 3;
    },
    terminate() {
      closed.push(0);
      socket.readyState = 3;
    },
    on(event: string, listener: () => void) {
      listeners.set(event, [...(listeners.get(event) ?? []), listener]);
    },
  };
  const emit = (event: string, data: Buffer, isBinary: boolean) => {
    for (const listener of listeners.get(event) ?? []) listener(data, isBinary);
  };
  return { socket: socket as unknown as Socket, sent, closed, emit };
}

const SEPARATOR = 0x0a;

/** Splits an input into one message per line. A leading 0 byte marks a binary message. */
function messagesOf(input: Uint8Array): Uint8Array[] {
  const messages: Uint8Array[] = [];
  let from = 0;
  for (let at = 0; at <= input.length; at++) {
    if (at < input.length && input[at] !== SEPARATOR) continue;
    if (at > from) messages.push(input.subarray(from, at));
    from = at + 1;
  }
  return messages.slice(0, 16);
}

function openWebSocket(): OpenTarget {
  const handlers = exampleHandlers();
  const options = { handlers, limits: LIMITS, log: strictLog, checkResults: true };
  const dispatcher = createDispatcher(options);
  const subscribe = callText('sub_subscribe', { topic: 'newBlock' });
  const calls = [
    ...exampleCalls().filter((text) => text.includes('sub_')),
    subscribe,
    callText('node_info', {}),
  ];
  return {
    seeds: bytesOfTexts([...calls, Array(5).fill(subscribe).join('\n'), `${subscribe}\n\u0000binary`]),
    words: bytesOfTexts([...WORDS, '\n', subscribe]),
    async run(input) {
      const page = { items: [], nextFrom: null };
      const sessions = createSessions({
        limits: LIMITS,
        log: strictLog,
        dispatcher,
        largeBodies: createLargeBodies(LIMITS),
        blocksFrom: async () => page as never,
      });
      try {
        const { socket, sent, closed, emit } = fakeSocket();
        sessions.add(socket, { access: 'admin', withheld: 'none' });
        for (const message of messagesOf(input)) {
          if (closed.length > 0) break;
          emit('message', Buffer.from(message), message[0] === 0);
          await new Promise(setImmediate);
        }
        const outcomes = new Set<string>(closed.map((code) => `closed-${code}`));
        for (const text of sent) {
          const parsed = JSON.parse(text) as Reply | Reply[];
          for (const reply of Array.isArray(parsed) ? parsed : [parsed]) {
            if (!('method' in reply)) outcomes.add(checkReply(reply));
          }
        }
        const { subscriptions } = sessions.stats();
        invariant(subscriptions <= LIMITS.maxSubscriptionsPerClient, `${subscriptions} subscriptions`);
        invariant(!closed.includes(0), 'the session failed');
        return [...outcomes, `subscriptions-${subscriptions}`].join(' ');
      } finally {
        sessions.stop();
      }
    },
  };
}

/** Time the server gets to handle a partial request before the client disconnects. */
const TIMEOUT_MS = 4;
const ALIVE = 'GET /healthz HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n';

/** A connection still open this long after the client disconnected counts as leaked. */
const LINGER_MS = 1000;

/** Sends bytes and disconnects. Returns the response, or null if the server never closed the connection. */
function exchangeOnce(port: number, bytes: Uint8Array, lingerMs: number): Promise<Buffer | null> {
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    const socket = connect(port, '127.0.0.1', () => {
      socket.write(bytes);
      setTimeout(() => socket.end(), TIMEOUT_MS);
    });
    const timer = setTimeout(() => {
      socket.destroy();
      resolve(null);
    }, lingerMs);
    socket.on('data', (part: Buffer) => parts.push(part));
    // The server may close the connection first.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      clearTimeout(timer);
      resolve(Buffer.concat(parts));
    });
  });
}

/** Like `exchangeOnce`, with one retry for a busy machine. */
async function exchange(port: number, bytes: Uint8Array): Promise<Buffer> {
  const answer =
    (await exchangeOnce(port, bytes, LINGER_MS)) ?? (await exchangeOnce(port, bytes, 10 * LINGER_MS));
  invariant(answer !== null, 'the server does not let go of a connection whose client has gone');
  return answer;
}

const httpRequest = (body: string, more = ''): string =>
  `POST / HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n${more}\r\n${body}`;

const HTTP_TEXTS = [
  ALIVE,
  httpRequest(callText('node_info', {})),
  httpRequest(callText('node_shutdown', {}), 'authorization: Bearer wrong\r\n'),
  httpRequest('{"jsonrpc"'),
  'GET /metrics HTTP/1.1\r\nhost: localhost\r\n\r\n',
  'GET /../../token HTTP/1.1\r\nhost: localhost\r\n\r\n',
  'POST / HTTP/1.1\r\nhost: localhost\r\ntransfer-encoding: chunked\r\ncontent-type: application/json\r\n\r\n2\r\n[]\r\n0\r\n\r\n',
  'GET / HTTP/1.1\r\nhost: evil.example\r\norigin: http://evil.example\r\n\r\n',
];
const UPGRADE =
  'GET / HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: Upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\n' +
  'sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n';

/** A masked frame with the mask 0, as a client sends it. */
const clientFrame = (opcode: number, text: string): Uint8Array =>
  concatBytes(Uint8Array.of(0x80 | opcode, 0x80 | text.length, 0, 0, 0, 0), ...bytesOfTexts([text]));

async function openHttp(): Promise<OpenTarget> {
  const { path: tokenPath, folder, remove } = fileIn('token');
  const errors: string[] = [];
  const server = createRpcServer({
    host: '127.0.0.1',
    port: 0,
    tokenPath,
    readKeyPath: join(folder, 'read-key'),
    privateReads: 'none',
    handlers: exampleHandlers(),
    metrics: async () => 'up 1\n',
    health: () => ({ live: true, ready: true, checks: [] }),
    log: (level, message, fields) =>
      void (level === 'error' && errors.push(`${message} ${JSON.stringify(fields)}`)),
    checkResults: true,
    limits: LIMITS,
  });
  const { port } = await server.start();
  const [upgrade] = bytesOfTexts([UPGRADE]) as [Uint8Array];
  const frames = [
    clientFrame(1, callText('node_info', {})),
    clientFrame(2, 'x'),
    clientFrame(9, 'ping'),
    clientFrame(8, ''),
  ];
  return {
    seeds: [...bytesOfTexts(HTTP_TEXTS), ...frames.map((frame) => concatBytes(upgrade, frame))],
    words: bytesOfTexts([
      '\r\n',
      '\r\n\r\n',
      'content-length: ',
      'transfer-encoding: chunked\r\n',
      'expect: 100-continue\r\n',
      UPGRADE,
    ]),
    async run(input) {
      errors.length = 0;
      const answer = (await exchange(port, input)).toString('latin1');
      const alive = (await exchange(port, bytesOfTexts([ALIVE])[0]!)).toString('latin1');
      invariant(
        alive.startsWith('HTTP/1.1 200'),
        `the next client is told ${JSON.stringify(alive.slice(0, 80))}`,
      );
      invariant(errors.length === 0, errors.join('; '));
      invariant(!/\n {4}at /.test(answer), 'an answer shows a stack');
      const status = /^HTTP\/1\.1 (\d{3})/.exec(answer)?.[1];
      invariant(status !== '500', 'an internal error');
      return `http-${status ?? (answer === '' ? 'silent' : 'odd')}`;
    },
    async close() {
      await server.stop();
      remove();
    },
  };
}

export const rpcTargets: readonly Target[] = [
  {
    name: 'rpc-handlers',
    about:
      'bodies to the dispatcher and the handlers over a real chain: one right answer per request, none internal',
    maxBytes: 8192,
    briefRuns: 500,
    mustReach: [
      'result',
      'silent',
      'rpc_parse',
      'rpc_invalid_request',
      'rpc_invalid_params',
      'rpc_method_not_found',
    ],
    open: async () => ({ ...(await openHandlers()), property: bodyProperty }),
  },
  {
    name: 'rpc-websocket',
    about: 'messages of a WebSocket client: bounded subscriptions, text only, no failed session',
    maxBytes: 8192,
    briefRuns: 300,
    mustReach: ['result', 'rpc_parse', 'rpc_subscription_limit', 'closed-1003'],
    open: openWebSocket,
  },
  {
    name: 'rpc-http',
    about: 'raw bytes on the port, WebSocket frames included: the next client is served, no stack is shown',
    maxBytes: 4096,
    briefRuns: 60,
    mustReach: ['http-200', 'http-101', 'http-400', 'http-403'],
    open: openHttp,
  },
];
