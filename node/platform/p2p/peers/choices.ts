/** The addresses that a node's owner has added, and the peers that the owner has banned. */
import { WattmeshError } from '../../util/errors.ts';
import { parseAddress } from '../addresses/addresses.ts';
import type { OwnerBan, PeerChoices, PeerChoicesPort } from '../interface.ts';

export interface Choices {
  /** Each address ends in its peer's id. */
  listAdded(): readonly string[];
  listAddedPeers(): string[];
  /** The bans that have not ended. */
  listBans(): OwnerBan[];
  isBanned(peerId: string): boolean;
  /** Saves a change before it takes effect, so that one which cannot be saved changes nothing. */
  change(next: Partial<PeerChoices>): void;
}

/** A ban outlasts restarts, so unlike an automatic one it ends by the system's clock. */
const isInForce = ({ untilMs }: OwnerBan): boolean => untilMs === null || Date.now() < untilMs;

/** Throws P2P_BAD_OPTIONS if a stored address is malformed. */
export function loadChoices(port: PeerChoicesPort): Choices {
  let choices = port.load();
  const malformed = choices.added.find((text) => !parseAddress(text)?.peerId);
  if (malformed !== undefined) {
    throw new WattmeshError({
      code: 'P2P_BAD_OPTIONS',
      message: `the added peer "${malformed}" is not an address with a peer id`,
      remedy: 'remove it from peers.json in the data folder',
    });
  }

  const listBans = (): OwnerBan[] => choices.bans.filter(isInForce);

  return {
    listAdded: () => choices.added,
    listAddedPeers: () => choices.added.map((text) => parseAddress(text)!.peerId!),
    listBans,
    isBanned: (peerId) => choices.bans.some((ban) => ban.peerId === peerId && isInForce(ban)),
    change({ added = choices.added, bans = listBans() }) {
      port.save({ added, bans });
      choices = { added, bans };
    },
  };
}
