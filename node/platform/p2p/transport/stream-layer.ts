import type { AbortOptions, MessageStream } from '@libp2p/interface';
import { AbstractMessageStream, type SendResult } from '@libp2p/utils';

export type OutgoingData = Parameters<MessageStream['send']>[0];

export const listPieces = (data: OutgoingData): Uint8Array[] =>
  data instanceof Uint8Array ? [data] : [...data];

const layers = new WeakMap<MessageStream, StreamLayer>();

/** The layer directly on top of a stream, or else the stream itself. */
export const findLayerOn = (below: MessageStream): MessageStream => layers.get(below) ?? below;

/** A stream on top of another, which hands its outgoing bytes to `write` and passes everything else through. */
export class StreamLayer extends AbstractMessageStream {
  readonly #below: MessageStream;
  readonly #write: (data: OutgoingData) => boolean;

  /**
   * Creates a layer on top of the stream `below`. `write` takes all bytes, and returns false to pause the writer until
   * the next `drain`. `read` takes the incoming bytes, and must pass them on to `onData`.
   */
  constructor(
    below: MessageStream,
    write: (data: OutgoingData) => boolean,
    read = (data: OutgoingData): void => this.onData(data),
  ) {
    const { log, direction, inactivityTimeout, maxReadBufferLength } = below;
    super({ log, direction, inactivityTimeout, maxReadBufferLength });
    this.#below = below;
    this.#write = write;
    layers.set(below, this);

    below.addEventListener('message', ({ data }) => read(data));
    below.addEventListener('drain', () => this.safeDispatchEvent('drain'));
    below.addEventListener('remoteCloseWrite', () => this.onRemoteCloseWrite());
    below.addEventListener('close', ({ error, local }) => {
      if (error === undefined || local === true) this.onTransportClosed(error);
      else this.onRemoteReset();
    });
  }

  /** Skips this stream's write buffer, because the one below has its own. */
  override send(data: OutgoingData): boolean {
    return this.#write(data);
  }

  sendData(data: OutgoingData): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#write(data) };
  }

  sendReset(error: Error): void {
    this.#below.abort(error);
  }

  sendPause(): void {
    this.#below.pause();
  }

  sendResume(): void {
    this.#below.resume();
  }

  close(options?: AbortOptions): Promise<void> {
    return this.#below.close(options);
  }
}
