import type { AbortOptions, MessageStream } from '@libp2p/interface';
import { AbstractMessageStream, type SendResult } from '@libp2p/utils';

export type ByteList = Parameters<AbstractMessageStream['sendData']>[0];

/** A stream on top of another, which hands its outgoing bytes to `write` and passes everything else through. */
export class StreamLayer extends AbstractMessageStream {
  readonly #below: MessageStream;
  readonly #write: (data: ByteList) => boolean;

  /** `write` takes all bytes, and returns false to pause the writer until the next `drain`. */
  constructor(below: MessageStream, write: (data: ByteList) => boolean) {
    const { log, direction, inactivityTimeout, maxReadBufferLength } = below;
    super({ log, direction, inactivityTimeout, maxReadBufferLength });
    this.#below = below;
    this.#write = write;

    below.addEventListener('message', ({ data }) => this.onData(data));
    below.addEventListener('drain', () => this.safeDispatchEvent('drain'));
    below.addEventListener('remoteCloseWrite', () => this.onRemoteCloseWrite());
    below.addEventListener('close', ({ error, local }) => {
      if (error === undefined || local === true) this.onTransportClosed(error);
      else this.onRemoteReset();
    });
  }

  sendData(data: ByteList): SendResult {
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
