/** Lifts the bans that a testnet's nodes have imposed by themselves. */
import { listStopped } from '../../node/daemon/testnet-support/stop-marks.ts';
import { adminCall, isSilence } from './control.ts';
import { listHomes } from './locate.ts';
import { runningNodes, type Testnet } from './state.ts';

/** `node` has banned `peerId`. */
interface NodeBan {
  node: string;
  peerId: string;
}

export interface LiftedBans {
  lifted: NodeBan[];
  /** The bans of `peers ban`, which stay. */
  ownerBans: NodeBan[];
  /** The nodes that did not answer, and keep their bans. */
  silent: string[];
}

function ignoreSilence(error: unknown): null {
  if (isSilence(error)) return null;
  throw error;
}

async function liftOnNode(
  testnet: Testnet,
  node: string,
  isMeant: (peerId: string) => boolean,
): Promise<Omit<LiftedBans, 'silent'>> {
  const call = adminCall(testnet, node);
  const bans = (await call('net_bans', {})).filter(({ peerId }) => isMeant(peerId));

  // `net_unbanPeer` would also lift the owner's ban of the same peer.
  const kept = bans.flatMap(({ by, peerId }) => (by === 'owner' ? peerId : []));
  const lifted = bans.flatMap(({ peerId }) => (kept.includes(peerId) ? [] : peerId));
  for (const peerId of lifted) await call('net_unbanPeer', { peerId });

  return {
    lifted: lifted.map((peerId) => ({ node, peerId })),
    ownerBans: kept.map((peerId) => ({ node, peerId })),
  };
}

/** Has each running node lift its automatic bans of the `banned` nodes, or of every peer. Paused nodes are not asked. */
export async function liftAutomaticBans(testnet: Testnet, banned?: readonly string[]): Promise<LiftedBans> {
  const { dir, manifest } = testnet;
  const peerIds = listHomes(testnet).flatMap(({ node, peerId }) => (banned?.includes(node) ? peerId : []));
  const isMeant = (peerId: string): boolean => banned === undefined || peerIds.includes(peerId);

  const paused = listStopped(dir, manifest.nodes);
  const names = [...runningNodes(dir, manifest).keys()].filter((name) => !paused.includes(name));
  const results = await Promise.all(
    names.map((name) => liftOnNode(testnet, name, isMeant).catch(ignoreSilence)),
  );

  return {
    lifted: results.flatMap((result) => result?.lifted ?? []),
    ownerBans: results.flatMap((result) => result?.ownerBans ?? []),
    silent: names.filter((_, i) => results[i] === null),
  };
}
