/** The miners of a testnet as its manifest lists them, for callers that cannot ask the chain. */
import { quorumOf } from '../../chain/consensus/finality.ts';
import type { Manifest } from '../../inputs/community/manifest.ts';

/** A removed miner keeps its seat, and still counts towards the quorum. */
export function listSeats({ nodes, removed = [] }: Manifest): { seated: string[]; quorum: number } {
  const seated = [...nodes, ...removed].flatMap(({ name, roles }) => (roles.includes('miner') ? name : []));
  return { seated, quorum: quorumOf(seated.length) };
}
