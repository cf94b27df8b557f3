/** Notices that a line to a node is dead. It needs nothing of Node.js, so a page can use it. */

interface Line {
  /** Any count that grows when something arrives. */
  countReceived(): number;
  /** Asks the node for a sign of life. */
  ping(): void;
  onDead(): void;
}

const CHECK_MS = 10_000;
/** Longer than the 30 s of real time between a node's own pings. */
const CHECKS_UNTIL_PING = 4;
const CHECKS_UNTIL_DEAD = 7;

/**
 * Watches a line until the returned function is called. It counts checks and not time, so that a stall of this process,
 * or a computer's sleep, is no silence of the node.
 */
export function watchLine({ countReceived, ping, onDead }: Line): () => void {
  let received = countReceived();
  let silentChecks = 0;

  const timer = setInterval(() => {
    silentChecks = countReceived() === received ? silentChecks + 1 : 0;
    received = countReceived();

    if (silentChecks === CHECKS_UNTIL_PING) ping();
    if (silentChecks === CHECKS_UNTIL_DEAD) onDead();
  }, CHECK_MS);
  return () => clearInterval(timer);
}
