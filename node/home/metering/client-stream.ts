/**
 * A client's connection as the embedded broker's library sees it. A client may publish and leave before its login is
 * answered (MQTT 3.1.1, section 3.1.4). The library discards what it holds once a connection ends or fails, so this
 * stream outlives its socket until all that arrived has been read.
 */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Aedes, Client } from 'aedes';

export interface ClientStreamOptions {
  /** Maximum buffered bytes of an incomplete packet. */
  maxBytes(client: Client): number;
  onOversized(client: Client): void;
  onError(client: Client, error: Error): void;
}

type Done = (error?: Error | null) => void;

/** The library's parser collects an incomplete packet in this list, without a limit. */
interface WithParser {
  _parser: { _list: { length: number } };
}

export class ClientStream extends Duplex {
  /** When the client last sent anything, by the monotonic clock. */
  heardMs = performance.now();
  readonly #socket: Socket;
  readonly #client: Client;
  readonly #options: ClientStreamOptions;

  /** Hands the connection to `aedes`. The socket must allow half-open connections. */
  constructor(socket: Socket, aedes: Aedes, options: ClientStreamOptions) {
    super();
    this.#socket = socket;
    this.#options = options;
    this.#client = aedes.handle(this);

    socket.on('data', (chunk: Buffer) => {
      this.heardMs = performance.now();
      if (!this.push(chunk)) socket.pause();
    });
    socket.on('error', (error) => options.onError(this.#client, error));
    socket.once('end', () => this.push(null)).once('close', () => this.push(null));
  }

  /** Resolves when another client may take over this one's id: after its login, and after its last packet if it has left. */
  async awaitTakeover(): Promise<void> {
    if (this.destroyed) return;
    const closed = new Promise((resolve) => this.once('close', resolve));

    if (this.#client.connecting)
      await Promise.race([closed, new Promise<void>((resolve) => this.#client.once('connected', resolve))]);
    if (this.destroyed || !this.#socket.readable) await closed;
  }

  override read(size?: number): Buffer | null {
    // The library would handle these bytes, or the end, before the packets that it queued behind the login.
    if (this.#client.connecting) return null;

    if ((this.#client as unknown as WithParser)._parser._list.length > this.#options.maxBytes(this.#client)) {
      if (!this.destroyed) this.#options.onOversized(this.#client);
      this.destroy();
      return null;
    }

    return super.read(size);
  }

  override _read(): void {
    this.#socket.resume();
  }

  /** An answer to a client that has left is dropped. The socket reports a failed write as its own error. */
  override _writev(writes: { chunk: Buffer }[], done: Done): void {
    if (this.#socket.writable)
      this.#socket.write(Buffer.concat(writes.map(({ chunk }) => chunk)), () => done());
    else done();
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#socket.destroy();
    done(error);
  }
}
