/** Gathers what ./quorum.ts judges: a testnet's records, and what its nodes say of their mining and the chain's seats. */
import { WattmeshError } from '../../platform/util/errors.ts';
import { clientOf } from '../rpc/client-pool.ts';
import type { FinalityStall, LabNode } from '../rpc/schema/lab.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { type Listing, listLocalTestnet } from './listing.ts';
import { findStall, type QuorumFacts, type QuorumNode } from './quorum.ts';

const ANSWER_LIMIT_MS = 4000;

export interface MiningAnswer {
  mining: Result<'mining_getInfo'>;
  authorities: Result<'regulator_getAuthorities'>;
}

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
export function collectFacts(
  listing: Listing,
  answers: ReadonlyMap<string, MiningAnswer>,
): QuorumFacts | null {
  const running = listRunningFullNodes(listing);
  const [chain] = running
    .flatMap(({ name }) => answers.get(name)?.authorities ?? [])
    .sort((a, b) => b.asOf.height - a.asOf.height);
  if (chain === undefined && running.length > 0) return null;

  // The launcher holds the miners of a new chain until every node is ready.
  const hasBegun = chain?.asOf.height !== 0;
  const nodes = listing.nodes
    .filter(({ roles }) => !roles.includes('light'))
    .map((node): QuorumNode => {
      const { name, peerId } = node;
      const { enabled = true, member = null } = answers.get(name)?.mining ?? {};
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
    isLocal: listing.isLocal,
  };
}

async function askMining({ name, url }: LabNode): Promise<[string, MiningAnswer][]> {
  try {
    const [mining, authorities] = await clientOf({ url: url!, timeoutMs: ANSWER_LIMIT_MS }).batch([
      { method: 'mining_getInfo' },
      { method: 'regulator_getAuthorities' },
    ]);
    return mining.ok && authorities.ok
      ? [[name, { mining: mining.result, authorities: authorities.result }]]
      : [];
  } catch (error) {
    if (error instanceof WattmeshError) return [];
    throw error;
  }
}

/** Reads the local testnet's records at once, and then asks its nodes. */
export async function askQuorumFacts(dir: string): Promise<QuorumFacts | null> {
  const listing = listLocalTestnet(dir);
  const answers = await Promise.all(listRunningFullNodes(listing).map(askMining));
  return collectFacts(listing, new Map(answers.flat()));
}

/** Null while the local testnet has a quorum. */
export async function askStall(dir: string): Promise<FinalityStall | null> {
  const facts = await askQuorumFacts(dir);
  return facts && findStall(facts);
}
