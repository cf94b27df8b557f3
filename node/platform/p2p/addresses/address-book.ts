import type { AddressBookPort, Log } from '../interface.ts';
import { type DialAddress, parseAddress, parseAdvertisedAddress } from './addresses.ts';
import type { DialResult } from './dial-results.ts';

const MAX_ENTRIES = 512;
const MAX_SAVED = 128;
const MAX_PER_PEER = 3;
const MAX_NAMES = 16;
const FORGET_AFTER_FAILURES = 6;
const FIRST_BACKOFF_MS = 1_000;
const LAST_BACKOFF_MS = 30_000;
const LAST_SEED_BACKOFF_MS = 8_000;
/**
 * How many full nodes lead a shared list. A larger number would draw the light nodes' spare connections to the few full
 * nodes.
 */
const FULL_SHARED_FIRST = 2;
/** The pause for an address at which another peer keeps answering. Each such dial costs a handshake. */
const WRONG_PEER_BACKOFF_MS = 120_000;
const FOREIGN_BACKOFF_MS = 600_000;

interface Entry {
  readonly address: DialAddress;
  /** The peer found at the address; known from the start where the address names it. */
  peerId: string | null;
  /** Whether the owner gave the address: in the settings, or while the node ran. */
  seed: boolean;
  /** Why the peer is not connected, if it is not. */
  lastResult: DialResult;
  failures: number;
  /** Whether the peer is a full node; null until it has identified itself. */
  isFull: boolean | null;
  /** The address's earliest position in a list that a peer shared. */
  place: number;
  /** Whether a peer of our chain was reached at this address, or advertised it as its own. */
  known: boolean;
  dialledMs: number;
  nextDialMs: number;
}

export type BookEntry = Readonly<Omit<Entry, 'known' | 'dialledMs' | 'nextDialMs'>>;

export interface AddressBook {
  /** Entries whose back-off has passed, fewest failures first, otherwise in random order. */
  listDue(isCutOff?: boolean): BookEntry[];
  /** A peer's entries, seeds first, then by fewest failures. */
  entriesOf(peerId: string): BookEntry[];
  /**
   * Records a dial. It counts as failed until `markStable`, so a peer that drops us at once is not redialled in a tight
   * loop.
   */
  recordAttempt(entry: BookEntry): void;
  recordReached(entry: BookEntry, peerId: string): void;
  recordFailure(entry: BookEntry, result: DialResult): void;
  /** Adds the entry's host and port without the peer id. */
  addWithoutPeerId(entry: BookEntry): void;
  /** Finds an address's entry. A seed that turned out to be this node has none. */
  find(address: DialAddress): BookEntry | undefined;
  /** Records the addresses that a connected peer advertised for itself. */
  recordAdvertised(peerId: string, addresses: readonly string[], fromLoopback: boolean): void;
  /** Records whether the peer is a full node. */
  classify(peerId: string, isFull: boolean): void;
  /** Records addresses of other peers that a peer shared; returns how many were new. */
  learn(addresses: readonly string[], fromLoopback: boolean, fromPeerId?: string): number;
  /** Marks the address as good, because the peer has stayed connected. */
  markStable(peerId: string): void;
  /** Marks the peer as belonging to another chain. */
  markOtherChain(peerId: string): void;
  remove(entry: BookEntry): void;
  /** Treats a valid address like a seed. */
  addSeed(text: string): void;
  /** Forgets an address of `addSeed`, unless it is also a configured seed. */
  removeSeed(text: string): void;
  /** Lists the addresses to give to a peer, beginning with up to two full nodes. */
  share(limit: number, exceptPeerId: string, toLoopback: boolean): string[];
  /** Makes every address due at once, except those of other chains. */
  retryAll(): void;
  /** Saves the known addresses if they changed. */
  flush(): void;
}

export interface AddressBookOptions {
  selfId: string;
  seeds: readonly string[];
  port: AddressBookPort;
  log: Log;
  now: () => number;
  random: () => number;
  /** Whether a connected peer has proven its membership. Names are exchanged only with such peers. */
  isMember?: (peerId: string) => boolean;
}

/** Loads the saved addresses and the seeds. Bounded to 512 addresses, 3 per peer and 16 names; 128 are saved. */
export function createAddressBook(options: AddressBookOptions): AddressBook {
  const { port, log, now, random } = options;
  const entries = new Map<string, Entry>();
  const ofPeer = (peerId: string): Entry[] => [...entries.values()].filter((e) => e.peerId === peerId);
  const found = (entry: BookEntry): Entry | undefined => entries.get(entry.address.text);

  for (const text of options.seeds) {
    const address = parseAddress(text);
    if (address === null) log('error', 'seed address not usable', { address: text });
    else add(entries, options, address, { known: false, seed: true });
  }
  loadSaved(port, log, (address) => add(entries, options, address, { known: true, seed: false }));

  return {
    ...exchangeAddresses(entries, options),
    find: ({ text }) => entries.get(text),
    listDue(isCutOff = false) {
      const ready = shuffled(entries, random).filter((e) => computeDueMs(e, isCutOff) <= now());
      return ready.sort((a, b) => a.failures - b.failures);
    },
    entriesOf: (id) => ofPeer(id).sort((a, b) => Number(b.seed) - Number(a.seed) || a.failures - b.failures),
    recordAttempt(entry) {
      const tried = found(entry);
      if (tried === undefined) return;
      if (tried.failures >= FORGET_AFTER_FAILURES && !tried.seed && !tried.known)
        entries.delete(tried.address.text);
      else backOff(tried, now(), random());
    },
    recordReached(entry, peerId) {
      // A seed without a peer id is the same place as the address that its node announces.
      for (const same of [found(entry), entries.get(entry.address.endpoint)])
        if (same !== undefined) Object.assign(same, { peerId, lastResult: 'closed' });
    },
    recordFailure(entry, lastResult) {
      const tried = found(entry);
      if (tried === undefined) return;
      if (lastResult === 'wrong-peer-id' && tried.lastResult === lastResult)
        tried.nextDialMs = now() + WRONG_PEER_BACKOFF_MS;
      tried.lastResult = lastResult;
    },
    addWithoutPeerId({ address, seed }) {
      add(entries, options, parseAddress(address.endpoint)!, { known: false, seed });
    },
    markStable(peerId) {
      for (const entry of ofPeer(peerId)) Object.assign(entry, { failures: 0, lastResult: 'closed' });
    },
    classify(peerId, isFull) {
      for (const entry of ofPeer(peerId)) entry.isFull = isFull;
    },
    markOtherChain(peerId) {
      for (const entry of ofPeer(peerId)) {
        entry.isFull = false;
        entry.known = false;
        entry.lastResult = 'other-chain';
        entry.nextDialMs = now() + FOREIGN_BACKOFF_MS;
      }
    },
    remove: (entry) => void entries.delete(entry.address.text),
    addSeed: (text) => void add(entries, options, parseAddress(text)!, { known: true, seed: true }),
    removeSeed(text) {
      if (!options.seeds.some((seed) => parseAddress(seed)?.text === text)) entries.delete(text);
    },
    retryAll() {
      for (const entry of entries.values()) {
        if (entry.nextDialMs - now() <= 2 * LAST_BACKOFF_MS) entry.nextDialMs = now();
      }
    },
    flush: createFlush(entries, port, log),
  };
}

type Entries = Map<string, Entry>;

function exchangeAddresses(
  entries: Entries,
  options: AddressBookOptions,
): Pick<AddressBook, 'recordAdvertised' | 'learn' | 'share'> {
  const { random, isMember = () => false } = options;
  return {
    recordAdvertised(peerId, addresses, fromLoopback) {
      for (const text of addresses.slice(0, 2 * MAX_PER_PEER)) {
        const withId = text.includes('/p2p/') ? text : `${text}/p2p/${peerId}`;
        const address = parseAdvertisedAddress(withId, fromLoopback, isMember(peerId));
        if (address?.peerId === peerId) add(entries, options, address, { known: true, seed: false });
      }
    },
    learn(addresses, fromLoopback, fromPeerId) {
      const fromMember = fromPeerId !== undefined && isMember(fromPeerId);
      const valid = addresses
        .filter((text) => !entries.has(text))
        .map((text) => parseAdvertisedAddress(text, fromLoopback, fromMember))
        .filter((a) => a !== null);
      const added = valid.filter((address) => add(entries, options, address, { known: false, seed: false }));

      for (const [place, text] of addresses.entries()) {
        const entry = entries.get(text);
        if (entry !== undefined) entry.place = Math.min(entry.place, place);
      }
      return added.length;
    },
    share(limit, toPeerId, toLoopback) {
      const toMember = isMember(toPeerId);
      // Peers forget an address that keeps failing, and would learn it as new with every answer.
      const usable = shuffled(entries, random)
        .filter((e) => e.known && e.failures < FORGET_AFTER_FAILURES && e.peerId !== toPeerId)
        .filter((e) => parseAdvertisedAddress(e.address.text, toLoopback, toMember) !== null);

      const full = usable.filter((e) => e.isFull === true).sort((a, b) => a.failures - b.failures);
      const listed = new Set([...full.slice(0, FULL_SHARED_FIRST), ...usable]);
      return [...listed].slice(0, limit).map((e) => e.address.text);
    },
  };
}

function add(
  entries: Entries,
  options: AddressBookOptions,
  address: DialAddress,
  as: { known: boolean; seed: boolean },
): boolean {
  if (address.peerId === options.selfId) return false;
  const present = entries.get(address.text);
  if (present !== undefined) {
    present.known ||= as.known;
    present.seed ||= as.seed;
    return false;
  }
  if (!as.seed) {
    const same = [...entries.values()].filter((e) => e.peerId === address.peerId && !e.seed);
    if (same.length >= MAX_PER_PEER && !evict(entries, same, as.known)) return false;
    const names = address.isName ? [...entries.values()].filter((e) => e.address.isName && !e.seed) : [];
    if (names.length >= MAX_NAMES && !evict(entries, names, as.known)) return false;
    if (entries.size >= MAX_ENTRIES && !evict(entries, [...entries.values()], as.known)) return false;
  }
  const { peerId } = address;
  entries.set(address.text, {
    address,
    peerId,
    ...as,
    lastResult: 'untried',
    failures: 0,
    isFull: null,
    place: MAX_ENTRIES,
    dialledMs: options.now(),
    nextDialMs: options.now(),
  });
  return true;
}

/**
 * Returns when an address may be dialled again. A node that is cut off from all full nodes retries those that it knows
 * as often as its seeds.
 */
function computeDueMs({ isFull, lastResult, dialledMs, nextDialMs }: Entry, isCutOff: boolean): number {
  const isUrgent = isCutOff && isFull === true && lastResult !== 'wrong-peer-id';
  return isUrgent ? Math.min(nextDialMs, dialledMs + LAST_SEED_BACKOFF_MS) : nextDialMs;
}

function backOff(entry: Entry, nowMs: number, random: number): void {
  const cap = entry.seed ? LAST_SEED_BACKOFF_MS : LAST_BACKOFF_MS;
  const pause = Math.min(cap, FIRST_BACKOFF_MS * 2 ** entry.failures);
  entry.failures++;
  entry.dialledMs = nowMs;
  entry.nextDialMs = nowMs + pause * (0.5 + random);
}

function shuffled(entries: Entries, random: () => number): Entry[] {
  const keyed = [...entries.values()].map((entry) => ({ entry, key: random() }));
  return keyed.sort((a, b) => a.key - b.key).map(({ entry }) => entry);
}

function createFlush(entries: Entries, port: AddressBookPort, log: Log): () => void {
  let saved = '';
  return () => {
    const known = [...entries.values()].filter((e) => e.known && e.address.peerId !== null);
    const best = known
      .sort((a, b) => a.failures - b.failures || Number(b.isFull) - Number(a.isFull))
      .slice(0, MAX_SAVED);
    const list = best.map((e) => e.address.text).sort();
    if (list.join() === saved) return;
    try {
      port.save(list);
      saved = list.join();
    } catch (error) {
      log('error', 'address book not saved', { err: error });
    }
  };
}

function loadSaved(port: AddressBookPort, log: Log, add: (address: DialAddress) => void): void {
  let texts: string[];
  try {
    texts = port.load();
  } catch (error) {
    log('error', 'cannot load the address book; using the seeds', { err: error });
    return;
  }
  for (const text of texts.slice(0, MAX_SAVED)) {
    const address = parseAddress(text);
    if (address?.peerId) add(address);
    else log('warn', 'saved address not usable', { address: text });
  }
}

/** Evicts unknown addresses first, then by most failures; a new address never displaces a better one. */
function evict(entries: Map<string, Entry>, among: Entry[], newcomerKnown: boolean): boolean {
  const removable = among.filter((e) => !e.seed && (!e.known || newcomerKnown));
  removable.sort((a, b) => Number(a.known) - Number(b.known) || b.failures - a.failures);
  const victim = removable.find((e) => !e.known || e.failures > 0);
  return victim !== undefined && entries.delete(victim.address.text);
}
