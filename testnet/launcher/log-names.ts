/** Adds the names of a testnet's nodes to log lines that know them only by a number or an id. */
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { processFolder } from '../../node/inputs/community/folder.ts';
import { keySeedsOf } from '../../node/inputs/community/genesis.ts';
import { readRunningFile } from '../../node/inputs/config/running-file.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import type { LogLine } from './log-lines.ts';
import type { Testnet } from './state.ts';

/** The fields that hold a member or a list of members, and the field that gets the nodes' names. */
const MEMBER_FIELDS = new Map([
  ['author', 'authorName'],
  ['member', 'memberName'],
  ['parties', 'partyNames'],
]);

/** Maps peer ids to node names. An added node has keys of its own, so it is known only while it runs. */
function namePeers({ dir, manifest }: Testnet): Map<unknown, string> {
  const names = new Map<unknown, string>();
  for (const node of manifest.nodes) {
    const known =
      readRunningFile(processFolder(dir, node.name)) ??
      (node.member === null ? null : identityFromSeed(keySeedsOf(manifest, node).peer));
    if (known !== null) names.set(known.peerId, node.name);
  }
  return names;
}

/** Maps member numbers and member ids to node names. The blocks of a removed node stay on the chain. */
function nameMembers({ manifest: { nodes, removed = [] } }: Testnet): Map<unknown, string> {
  const names = new Map<unknown, string>();
  for (const { member, name } of [...removed, ...nodes]) {
    if (member !== null) names.set(member, name).set(accountName(member), name);
  }
  return names;
}

/** Returns a function that gives a line's fields with the names. Its own fields keep their values. */
export function createNamer(testnet: Testnet): (fields: LogLine['fields']) => LogLine['fields'] {
  const peers = namePeers(testnet);
  const members = nameMembers(testnet);

  // A list may also hold the aggregator, which is no node.
  const findNames = (value: unknown): string | string[] | undefined => {
    if (!Array.isArray(value)) return members.get(value);
    const names = value.flatMap((member) => members.get(member) ?? []);
    return names.length > 0 ? names : undefined;
  };

  return (fields) => {
    const named: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(fields)) {
      named[key] = value;
      const nameKey = MEMBER_FIELDS.get(key);
      const names = nameKey && findNames(value);
      if (nameKey && names) named[nameKey] = names;
    }

    const peerName = peers.get(fields.peer ?? fields.peerId);
    return peerName === undefined ? named : { ...named, peerName };
  };
}
