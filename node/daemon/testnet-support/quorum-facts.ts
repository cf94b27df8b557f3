/** Gathers what ./quorum.ts judges: a testnet's records, and what its nodes say of their mining and the chain's seats. */
import type { FinalityStall, LabNode } from '../rpc/schema/lab.ts';
import { askNodes, type NodeAnswer } from './ask-node.ts';
import { markDisputed } from './disputes.ts';
import { type Listing, listLocalTestnet } from './listing.ts';
import { findStall, type QuorumFacts, type QuorumNode } from './quorum.ts';

function readState({ name, state, paused }: LabNode, { stopped }: Listing): QuorumNode['state'] {
  if (paused) return 'paused';
  return state === 'down' || stopped.includes(name) ? 'down' : 'running';
}

function listRunningFullNodes(listing: Listing): LabNode[] {
  return listing.nodes.filter(
    (node) => !node.roles.includes('light') && readState(node, listing) === 'running',
  );
}

/**
 * Null if the seats are unknown, because no running node has answered. A silent miner counts as running. With no node
 * to ask, the manifest's miners stand in for the seats.
 */
export function collectFacts(listing: Listing, answers: readonly NodeAnswer[]): QuorumFacts | null {
  const minings = new Map(answers.map(({ node, mining }) => [node.name, mining]));
  const running = listRunningFullNodes(listing);
  const [chain] = running
    .flatMap(({ name }) => minings.get(name)?.authorities ?? [])
    .sort((a, b) => b.asOf.height - a.asOf.height);
  if (chain === undefined && running.length > 0) return null;

  // The launcher holds the miners of a new chain until every node is ready.
  const hasBegun = chain?.asOf.height !== 0;
  const nodes = listing.nodes
    .filter(({ roles }) => !roles.includes('light'))
    .map((node): QuorumNode => {
      const { name, peerId } = node;
      const { enabled = true, member = null } = minings.get(name)?.mining ?? {};
      const isIdle = hasBegun && running.includes(node) && member !== null && !enabled;
      return {
        name,
        peerId,
        member: member ?? node.member,
        state: isIdle ? 'idle' : readState(node, listing),
      };
    });

  const own = [...listing.nodes, ...listing.removed];
  const seated = chain?.miners ?? own.filter(({ roles }) => roles.includes('miner'));
  return {
    nodes,
    seats: seated.flatMap(({ member }) => member ?? []),
    ownMembers: [...own, ...nodes].flatMap(({ member }) => member ?? []),
    ...listing.faults,
    bans: markDisputed(listing.faults.bans, answers),
    isLocal: listing.isLocal,
  };
}

/** Reads the local testnet's records at once, and then asks its nodes. */
export async function askQuorumFacts(dir: string): Promise<QuorumFacts | null> {
  const listing = listLocalTestnet(dir);
  return collectFacts(listing, await askNodes(listRunningFullNodes(listing)));
}

/** Null while the local testnet has a quorum. */
export async function askStall(dir: string): Promise<FinalityStall | null> {
  const facts = await askQuorumFacts(dir);
  return facts && findStall(facts);
}
