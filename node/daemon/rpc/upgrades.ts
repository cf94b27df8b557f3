/**
 * Lets a listener ignore an offer to upgrade (RFC 9110, 7.8): Java's client offers HTTP/2 with every request. This uses
 * private members of Node's parser, which upgrades.test.ts covers. The public option `shouldUpgradeCallback` is no
 * substitute: it loses the requests that are pipelined behind an offer.
 */
import { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';

type ParseResult = number | Error;

interface Parser {
  constructor: { kOnExecute: number };
  [callback: number]: (result: ParseResult) => void;
  incoming: { upgrade: boolean } | null;
  getCurrentBuffer(): Buffer;
  execute(bytes: Buffer): ParseResult;
}

const continued = new WeakSet<Socket>();

/** The parser stops after a request with an offer, and would discard the requests that it has read behind it. */
function parseOnAfterOffers(socket: Socket): void {
  if (continued.has(socket)) return;
  continued.add(socket);

  const { parser } = socket as Socket & { parser: Parser };
  const { kOnExecute } = parser.constructor;
  const onExecute = parser[kOnExecute]!;

  parser[kOnExecute] = (first) => {
    let rest = parser.getCurrentBuffer();
    let parsed = first;
    while (typeof parsed === 'number' && parsed > 0 && parsed < rest.length && !parser.incoming?.upgrade) {
      rest = rest.subarray(parsed);
      parsed = parser.execute(rest);
    }
    onExecute(parsed);
  };
}

/** Creates a server's class of requests. An offer that `accepts` declines leaves an ordinary request. */
export function createRequestClass(accepts: (request: IncomingMessage) => boolean): typeof IncomingMessage {
  return class extends IncomingMessage {
    // The base constructor calls the setter, before fields would be initialised.
    declare private isOffered: boolean;
    declare private isAccepted: boolean | undefined;

    /** Node first reads this when the headers are complete. */
    get upgrade(): boolean {
      if (!this.isOffered) return false;

      this.isAccepted ??= accepts(this);
      if (!this.isAccepted) parseOnAfterOffers(this.socket);
      return this.isAccepted;
    }

    set upgrade(isOffered: boolean) {
      this.isOffered = isOffered;
    }
  };
}
