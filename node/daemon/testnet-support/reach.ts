/** Which nodes of a testnet may reach each other under its stored faults. */
import { ANY_PEER, isCutting } from '../../platform/p2p/faults/link-rules.ts';
import { TOLERATED_SKEW_MS } from './disturbances.ts';
import type { Faults } from './faults-file.ts';

interface Vertex {
  peerId: string;
  /** The peer ids that its rules keep it from. */
  cutOff: ReadonlySet<string>;
  /** How far its clock is ahead of the testnet's. */
  skewMs: number;
}

export function listCutPeers({ links }: Pick<Faults, 'links'>, name: string): string[] {
  return links[name]?.filter(isCutting).flatMap(({ peers }) => peers) ?? [];
}

const allows = (from: Vertex, to: Vertex): boolean =>
  !from.cutOff.has(to.peerId) && !from.cutOff.has(ANY_PEER);

/** Whether two clocks are so close that neither node holds back the other's blocks. */
export const areClocksClose = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) <= TOLERATED_SKEW_MS;

/** Whether two nodes can follow each other's blocks. */
export const canLink = (a: Vertex, b: Vertex): boolean =>
  allows(a, b) && allows(b, a) && areClocksClose(a.skewMs, b.skewMs);

export function findComponents<V>(vertices: readonly V[], isLinked: (a: V, b: V) => boolean): V[][] {
  const left = new Set(vertices);
  const components: V[][] = [];

  for (const first of left) {
    const component = [first];
    left.delete(first);
    for (const member of component) {
      for (const other of left) if (isLinked(member, other) && left.delete(other)) component.push(other);
    }
    components.push(component);
  }

  return components;
}
