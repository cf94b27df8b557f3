/** What became of a dial, in words for users. */

export const DIAL_RESULTS = {
  connected: { text: 'connected', remedy: null },
  untried: { text: 'no result yet', remedy: null },
  invalid: {
    text: 'not a peer address',
    remedy: 'write it as /dns4/HOST/tcp/PORT or /ip4/ADDRESS/tcp/PORT in p2p.seeds',
  },
  'name-unknown': {
    text: 'name unknown',
    remedy: "check the name's spelling, and that its DNS record exists",
  },
  'dns-failed': {
    text: 'no answer from the name server',
    remedy: "check this computer's internet connection and DNS settings",
  },
  'no-route': {
    text: 'no route to the host',
    remedy: "check this computer's network connection, and that the other computer is on",
  },
  refused: {
    text: 'connection refused',
    remedy:
      'check the port, and that the node there is running and listens on a non-loopback address (p2p.host)',
  },
  'timed-out': {
    text: 'timed out',
    remedy: 'check that the computer there is online, and its port forward and firewall',
  },
  'wrong-peer-id': {
    text: 'wrong peer id',
    remedy: 'another node answers there: correct or remove the /p2p/ part of the address',
  },
  'handshake-failed': {
    text: 'the host answers, but not as a node',
    remedy:
      'check that the port is the peer port (p2p.port), and that the node there admits this one and is not full (p2p.maxConnections)',
  },
  'other-chain': {
    text: 'a node of another chain',
    remedy: 'both nodes need the same genesis.json',
  },
  'not-member': {
    text: 'it does not admit this node as a member',
    remedy:
      "check that this node is admitted and has the member's current key, and that the node there is in sync",
  },
  blocked: {
    text: 'blocked by this node',
    remedy: 'check p2p.allowedPeers, injected link faults, and the bans: wattmesh peers --banned',
  },
  closed: {
    text: 'the connection was closed',
    remedy: 'the node there may have banned this one or be of another chain; if this lasts, read its log',
  },
} as const;

export type DialResult = keyof typeof DIAL_RESULTS;

export interface SeedStatus {
  /** As written in `p2p.seeds`, or as the owner added it. */
  address: string;
  /** Present if the owner added the address. */
  addedPeerId?: string;
  result: DialResult;
  /** Present if the seed's node is connected, but not through `address`: the connection that is in use. */
  through?: { address: string; isInbound: boolean };
}

const BY_SYSTEM_CODE: Readonly<Record<string, DialResult>> = {
  ENOTFOUND: 'name-unknown',
  ENODATA: 'name-unknown',
  EAI_AGAIN: 'dns-failed',
  EAI_FAIL: 'dns-failed',
  ECONNREFUSED: 'refused',
  ETIMEDOUT: 'timed-out',
  ECONNRESET: 'handshake-failed',
  EPIPE: 'handshake-failed',
};

export function classifyDialError(cause: unknown): DialResult {
  // A name with several addresses fails once for each. A missing IP family says least about the host.
  if (cause instanceof AggregateError)
    return cause.errors.map(classifyDialError).find((result) => result !== 'no-route') ?? 'no-route';

  const { name, message, code } = (cause instanceof Error ? cause : new Error(String(cause))) as Error & {
    code?: string;
  };
  // libp2p renames the errors of a handshake and keeps only their messages.
  if (/Timeout|Abort|Deadline/.test(name) || /due to timeout/.test(message)) return 'timed-out';
  if (/does not match expected remote peer id/.test(message)) return 'wrong-peer-id';
  if (/DialDenied|ConnectionIntercepted/.test(name)) return 'blocked';

  // Errors of the operating system have a code; all others occur after the remote end has responded.
  if (code === undefined || code.startsWith('ERR_')) return 'handshake-failed';
  return BY_SYSTEM_CODE[code] ?? 'no-route';
}
