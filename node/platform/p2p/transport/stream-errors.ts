/** Names of the errors thrown when a stream or connection closes while the library is still writing to it. */
const ENDED = new Set([
  'StreamStateError',
  'StreamResetError',
  'StreamAbortedError',
  'StreamClosedError',
  'ConnectionClosedError',
  'MuxerClosedError',
]);

/**
 * Whether an uncaught error only concerns one closed link. libp2p throws these from its own timers and listeners, and
 * they do not affect the rest of the node.
 */
export function isEndedLink(error: unknown): boolean {
  return error instanceof Error && ENDED.has(error.name);
}
