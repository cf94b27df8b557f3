/** Says what is wrong with a testnet, from its records and its nodes' answers. `testnet status`, `heal` and the dashboard share it. */

import { isCutting } from '../../platform/p2p/faults/link-rules.ts';
import { listNames } from '../../platform/util/list-names.ts';
import { type Addressee, addressCommands } from '../../platform/util/printed-commands.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import type { Finding, LabNetwork, LabNode } from '../rpc/schema/lab.ts';
import type { SyncReport } from '../rpc/schema/node.ts';
import { askNodes, type NodeAnswer } from './ask-node.ts';
import { isOwnerBan } from './ban-links.ts';
import { describeBuilds, listRefusals, markDisputed } from './disputes.ts';
import { isGuestRule } from './faults-file.ts';
import { type Listing, listLocalTestnet } from './listing.ts';
import { describeSlowNode, findSlowNodes, listJourneys, measureDelays } from './propagation.ts';
import { findStall } from './quorum.ts';
import { collectFacts } from './quorum-facts.ts';
import { describeRefusal, groupRefusals, type TestnetRefusal } from './refusals.ts';
import { describeFaults, findGroups, findGuests, listActiveFaults } from './topology.ts';

/** The testnet's faults explain these better than the node, which would blame its internet connection. */
const EXPLAINED_CAUSES: readonly SyncReport['cause'][] = [
  'no-peers',
  'silent-peers',
  'no-progress',
  'clock',
  'disk-full',
];

export interface Assessment extends Omit<LabNetwork, 'branches' | 'finalHeight'> {
  /** Lowest first. */
  refusals: TestnetRefusal[];
}

/** Names only the lowest refusal, because later ones may follow from it. */
function findRefusal(
  [first]: readonly TestnetRefusal[],
  { faults }: Listing,
  answers: readonly NodeAnswer[],
) {
  if (first === undefined) return [];

  const outlastsHeal = markDisputed(faults.bans, answers).some(({ isDisputed }) => isDisputed);
  return [{ kind: 'refusal' as const, nodes: first.nodes, text: describeRefusal(first), outlastsHeal }];
}

/** The options that direct a command in a node's remedy to that node. */
function formatAddress({ node, said }: NodeAnswer, addressee: Addressee): string {
  if (addressee === 'folder' && said?.dataDir) return ` --data-dir ${shellWord(said.dataDir)}`;
  if (addressee !== 'node' && addressee !== 'stopped-node') return '';
  return node.pid === null ? ` --rpc ${node.url}` : ` --node ${node.name}`;
}

/** Whether a heal may give a stuck node the peers that it needs. No peer ends safe mode. */
function mayHealHelp(
  { faults }: Listing,
  answers: readonly NodeAnswer[],
  { name, cause }: { name: string; cause: SyncReport['cause'] },
): boolean {
  if (cause === 'safe-mode') return false;

  const rules = Object.values(faults.links).flat();
  if (rules.some((rule) => isCutting(rule) && !isGuestRule(rule))) return true;

  // A ban may keep it from the only peer that still has its next block.
  const lifted = markDisputed(faults.bans, answers).filter((ban) => !isOwnerBan(ban) && !ban.isDisputed);
  return cause === 'pruned' && lifted.some(({ node, peer }) => node === name || peer === name);
}

/** One finding for each cause, in the words of its first node. Full nodes come first, and must be corrected first. */
function findStuck(listing: Listing, answers: readonly NodeAnswer[]): Finding[] {
  const stuck = answers.flatMap((answer) => {
    const sync = answer.said?.status?.sync;
    const isNamed = sync?.state === 'stuck' && !EXPLAINED_CAUSES.includes(sync.cause);
    return isNamed ? { ...sync, name: answer.node.name, answer } : [];
  });

  return [...Map.groupBy(stuck, ({ cause }) => cause).values()].map((alike) => {
    const { name, detail, remedy, answer } = alike[0]!;
    const nodes = alike.map((node) => node.name);
    const subject = nodes.length === 1 ? name : `${listNames(nodes)} are stuck; ${name}`;
    const advice = addressCommands(remedy ?? '', (addressee) => formatAddress(answer, addressee));
    const outlastsHeal = !alike.some((node) => mayHealHelp(listing, answers, node));
    return { kind: 'stuck', nodes, text: `${subject} is ${detail}${advice && `; ${advice}`}`, outlastsHeal };
  });
}

/** Adds its delays and traffic to each node that keeps a record, and names the slow ones. */
function measureGossip(
  answers: readonly NodeAnswer[],
  isLocal: boolean,
): { nodes: LabNode[]; slow: Finding[] } {
  const records = new Map(
    answers.flatMap(({ node, said }) => (said?.status ? [[node.name, said.status.gossip]] : [])),
  );
  const journeys = listJourneys(records, isLocal);

  const nodes = answers.map(({ node }) => {
    const record = records.get(node.name);
    if (record === undefined) return node;

    const { receivedBytesPerSecond, sentBytesPerSecond } = record;
    const delays = measureDelays(journeys, node.name);
    return { ...node, gossip: { ...delays, receivedBytesPerSecond, sentBytesPerSecond } };
  });

  // Across machines, a wrong clock looks like a slow link.
  const judged = nodes.flatMap(({ name, roles }) => (isLocal && !roles.includes('light') ? name : []));
  const slow = findSlowNodes(journeys, judged).map(
    (node): Finding => ({
      kind: 'slow',
      nodes: [node.name],
      text: describeSlowNode(node),
      outlastsHeal: false,
    }),
  );
  return { nodes, slow };
}

export function assessTestnet(listing: Listing, answers: readonly NodeAnswer[]): Assessment {
  const { nodes, slow } = measureGossip(answers, listing.isLocal);
  const refusals = groupRefusals(listRefusals(answers), nodes);
  const facts = collectFacts({ ...listing, nodes }, answers);
  const finalityStall = facts && findStall(facts);

  return {
    nodes,
    guests: findGuests(nodes),
    groups: findGroups(nodes),
    faults: describeFaults(nodes, listing.faults),
    activeFaults: listActiveFaults(nodes, listing.faults),
    findings: [...findRefusal(refusals, listing, answers), ...findStuck(listing, answers), ...slow],
    builds: describeBuilds(nodes),
    refusals,
    ...(finalityStall && { finalityStall }),
  };
}

/** Asks the local testnet's nodes for the findings that a heal would not end. */
export async function askHealObstacles(dir: string): Promise<Finding[]> {
  const listing = listLocalTestnet(dir);
  const { findings } = assessTestnet(listing, await askNodes(listing.nodes));
  return findings.filter(({ outlastsHeal }) => outlastsHeal);
}
