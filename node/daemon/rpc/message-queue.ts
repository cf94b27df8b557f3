/** The messages of one WebSocket client that wait for their turn. They stay bytes, outside the heap. */
import type { RpcLimits } from './limits.ts';

/** Counted for each message besides its bytes, so that empty ones fill the queue too. */
const MESSAGE_OVERHEAD_BYTES = 64;

export class MessageQueue {
  readonly #limits: RpcLimits;
  readonly #all: { bytes: number };
  readonly #messages: Buffer[] = [];
  #bytes = 0;

  /** `all` counts the bytes in the queues of all clients. */
  constructor(limits: RpcLimits, all: { bytes: number }) {
    this.#limits = limits;
    this.#all = all;
  }

  get length(): number {
    return this.#messages.length;
  }

  push(message: Buffer): void {
    this.#messages.push(message);
    this.#count(message.length + MESSAGE_OVERHEAD_BYTES);
  }

  shift(): Buffer | undefined {
    const message = this.#messages.shift();
    if (message !== undefined) this.#count(-message.length - MESSAGE_OVERHEAD_BYTES);
    return message;
  }

  clear(): void {
    this.#messages.length = 0;
    this.#count(-this.#bytes);
  }

  /** Small messages are read well ahead, because what is unread when a client leaves is lost. */
  isFull(): boolean {
    const { maxQueuedMessages, maxQueuedBytes, maxAllQueuedBytes } = this.#limits;

    // An empty queue is never full, or other clients could keep this one from being read.
    if (this.length > 0 && this.#all.bytes >= maxAllQueuedBytes) return true;
    return this.length >= maxQueuedMessages && this.#bytes >= maxQueuedBytes;
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#all.bytes += bytes;
  }
}
