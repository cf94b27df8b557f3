/** Says why a connection closed, as far as this node knows. A peer does not tell its own reason. */

const RESET_CODES: readonly unknown[] = ['ECONNRESET', 'EPIPE'];

/** `error` is that of the connection's `close` event. This node always gives one when it cuts a connection. */
export function describeClose(error: NodeJS.ErrnoException | undefined): string {
  if (error === undefined) return 'closed by the peer';

  // A relayed connection is a stream, whose reset has no system code.
  const isReset = RESET_CODES.includes(error.code) || error.name === 'StreamResetError';
  return isReset ? 'reset by the peer or the network' : error.message;
}
