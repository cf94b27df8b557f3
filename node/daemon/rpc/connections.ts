/**
 * The connections of an HTTP listener. The requests of each run one after another, where the parser would start all
 * that it has read at once. A connection keeps its place in the limit until its work has ended.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RpcLimits } from './limits.ts';
import { hasClosedCleanly } from './socket-end.ts';

/** A pipelined request before its turn. */
interface Waiting {
  /** Continues the request; null while its body is being read. */
  proceed: (() => void) | null;
  /** Size of the body; null until it is read. */
  bytes: number | null;
}

/**
 * The state of one connection. A pipelined request passes through it like this:
 *
 * | Event                    | Method          | Change                                                   |
 * | ------------------------ | --------------- | -------------------------------------------------------- |
 * | Its headers arrive       | `#track`        | Its response joins `due`                                 |
 * | An earlier one is open   | `enqueue`       | It joins `waiting`, or sets `isOverrun` if that is full  |
 * | Its body is read         | `proceedInTurn` | Its entry in `waiting` gets `proceed` and `bytes`        |
 * | The earlier one ends     | `#schedule`     | `isScheduled`, until `#startNext` runs                   |
 * | Its handler runs         | `hold`          | `isWorking`, until the handler ends                      |
 * | Its response closes      | `#track`        | It leaves `due`, and a pending `refuse` may run          |
 */
interface Connection {
  readonly socket: Socket;
  /** Responses that are not sent yet. */
  readonly due: Set<ServerResponse>;
  /** The pipelined requests before their turn, in the order of arrival. */
  readonly waiting: Map<ServerResponse, Waiting>;
  /** A request's handler is running, which may outlast the socket. */
  isWorking: boolean;
  /** A call of `#startNext` is pending. */
  isScheduled: boolean;
  /** A request found no room, so none behind it may run. */
  isOverrun: boolean;
  /** Refuses malformed input, once the requests before it are answered. */
  refuse: (() => void) | null;
}

const HTTP_EXPECTATION_FAILED = 417;

export class Connections {
  readonly #limits: RpcLimits;
  readonly #all = new Map<object, Connection>();
  #waitingRequests = 0;
  #waitingBytes = 0;

  constructor(limits: RpcLimits) {
    this.#limits = limits;
  }

  /** Follows a server's connections. Call it once the server has its handler of `clientError`. */
  attach(server: Server): void {
    // Undocumented, and tested in closing.test.ts: a client that has only finished sending still gets its answers.
    Object.assign(server, { httpAllowHalfOpen: true });

    server.on('connection', (socket) => {
      this.#add(socket);
      socket.once('end', () => this.#reportCutRequest(server, socket));
    });
    server.on('request', (request, response) => this.#track(request, response));
    server.on('checkExpectation', (request, response) => {
      this.#track(request, response);
      response.writeHead(HTTP_EXPECTATION_FAILED).end();
    });

    const handlers = server.listeners('clientError');
    server.removeAllListeners('clientError').on('clientError', (error, socket) => {
      const refuse = (): void => {
        for (const handle of handlers) handle(error, socket);
      };
      const connection = this.#all.get(socket);
      if (connection === undefined || socket.destroyed) return refuse();

      connection.refuse ??= refuse;
      this.#refuseWhenAnswered(connection);
    });
  }

  /**
   * Queues a request whose headers have arrived; false if too many are waiting. `readBody` is called at once while
   * there is room, because a body that is unread when its connection closes is lost.
   */
  enqueue(response: ServerResponse, readBody: () => void): boolean {
    // A response gets its socket once the earlier ones of its connection are sent.
    const connection = response.socket === null ? this.#all.get(response.req.socket) : undefined;
    if (connection === undefined) {
      readBody();
      return true;
    }

    connection.isOverrun ||= this.#waitingRequests >= this.#limits.maxPipelinedRequests;
    if (connection.isOverrun) return false;

    const hasRoom = this.#waitingBytes < this.#limits.maxPipelinedBytes;
    this.#waitingRequests++;
    connection.waiting.set(response, { proceed: hasRoom ? null : readBody, bytes: null });
    response.once('socket', () => this.#schedule(connection));

    if (hasRoom) readBody();
    return true;
  }

  /** Calls `proceed` in the turn of a request whose body has been read. */
  proceedInTurn(response: ServerResponse, bytes: number, proceed: () => void): void {
    const waiting = this.#all.get(response.req.socket)?.waiting.get(response);
    if (waiting === undefined) return proceed();

    Object.assign(waiting, { proceed, bytes });
    this.#waitingBytes += bytes;
  }

  /** Keeps a connection's place, and holds back its next request, until the returned function is called. */
  hold(socket: Socket): () => void {
    const connection = this.#all.get(socket);
    if (connection === undefined) return () => undefined;

    connection.isWorking = true;
    return () => {
      connection.isWorking = false;
      this.#schedule(connection);
    };
  }

  hasResponseDue(socket: Socket): boolean {
    return (this.#all.get(socket)?.due.size ?? 0) > 0;
  }

  /** Whether any request is running or waiting. */
  isBusy(): boolean {
    return this.#waitingRequests > 0 || [...this.#all.values()].some(({ isWorking }) => isWorking);
  }

  /** Unlike the server's `closeAllConnections`, this includes upgraded ones. */
  destroyAll(): void {
    for (const { socket } of this.#all.values()) socket.destroy();
  }

  #add(socket: Socket): void {
    if (this.#all.size >= this.#limits.maxConnections) return void socket.destroy();

    const connection: Connection = {
      socket,
      due: new Set(),
      waiting: new Map(),
      isWorking: false,
      isScheduled: false,
      isOverrun: false,
      refuse: null,
    };
    this.#all.set(socket, connection);
    socket.once('close', () => this.#schedule(connection));
  }

  #track({ socket }: IncomingMessage, response: ServerResponse): void {
    const connection = this.#all.get(socket);
    if (connection === undefined) return;

    connection.due.add(response);
    response.on('close', () => {
      connection.due.delete(response);
      this.#refuseWhenAnswered(connection);
    });
  }

  /** Reports a request that its client has cut short. Node's parser does not if the request offers an upgrade. */
  #reportCutRequest(server: Server, socket: Socket): void {
    const connection = this.#all.get(socket);
    if (connection === undefined || connection.refuse !== null || socket.destroyed) return;
    if ([...connection.due].every(({ req }) => req.complete)) return;

    server.emit('clientError', new Error('the request ended before its body'), socket);
  }

  #refuseWhenAnswered({ socket, due, refuse }: Connection): void {
    if (refuse === null || socket.destroyed) return;

    // Complete requests are answered first. An incomplete one is the malformed input, and would wait for ever.
    const [next] = due;
    if (next === undefined || !next.req.complete) refuse();
  }

  /**
   * Starts the next request in a later turn of the event loop, so that blocks, peers and other clients get their turn.
   * Forgets a closed connection that has no work left.
   */
  #schedule(connection: Connection): void {
    if (connection.isScheduled || connection.isWorking) return;
    if (connection.waiting.size === 0) {
      if (connection.socket.destroyed) this.#all.delete(connection.socket);
      return;
    }

    connection.isScheduled = true;
    setImmediate(() => {
      connection.isScheduled = false;
      this.#startNext(connection);
    });
  }

  /** Starts the first waiting request. On a closed connection, decides whether it still runs. */
  #startNext(connection: Connection): void {
    const { socket, waiting } = connection;
    const [first] = waiting;
    if (first === undefined || connection.isWorking) return;

    const [response, { proceed, bytes }] = first;
    if (!socket.destroyed) {
      // The client is still there. Wait until the earlier responses are sent, unless this one was answered early.
      if (response.socket === null && !response.writableEnded) return;
      this.#remove(connection, response);
      proceed?.();
    } else if (bytes !== null && mayBegin(socket)) {
      // The client sent the whole request and then closed cleanly. A POST may be a write, so it runs without an answer.
      this.#remove(connection, response);
      if (response.req.method === 'POST') proceed?.();
    } else {
      // The body is unread, or `mayBegin` forbids the request. Those behind it must not run without it.
      for (const dropped of waiting.keys()) this.#remove(connection, dropped);
    }

    this.#schedule(connection);
  }

  #remove({ waiting }: Connection, response: ServerResponse): void {
    this.#waitingRequests--;
    this.#waitingBytes -= waiting.get(response)?.bytes ?? 0;
    waiting.delete(response);
  }
}

/**
 * Whether a request that has arrived is still to be carried out. Not after a reset, and not after the server's own
 * "Connection: close", which tells the client that later requests were ignored (RFC 9112, 9.6).
 */
export function mayBegin(socket: Socket): boolean {
  return !socket.destroyed || (socket.errored !== null && hasClosedCleanly(socket));
}
