/**
 * Merkle multiproofs: subtrees plus their sibling hashes. A verifier rebuilds the partial tree and compares its root
 * with a known one to detect tampering. One traversal covers many parts.
 */
import { BranchNode, LeafNode, type Node } from '@chainsafe/persistent-merkle-tree';

/** Every node between the root and a part. */
function listAncestors(parts: Iterable<bigint>): Set<bigint> {
  const ways = new Set<bigint>();
  for (const part of parts) {
    for (let at = part >> 1n; at >= 1n && !ways.has(at); at >>= 1n) ways.add(at);
  }
  return ways;
}

/** Sibling hashes of the parts at these generalised indices, from left to right. Parts must not be nested. */
export function collectSiblingHashes(root: Node, parts: readonly bigint[]): Uint8Array[] {
  const ways = listAncestors(parts);
  const wanted = new Set(parts);
  const hashes: Uint8Array[] = [];

  const walk = (node: Node, at: bigint): void => {
    if (wanted.has(at)) return;
    if (!ways.has(at)) {
      hashes.push(node.root);
      return;
    }
    walk(node.left, at << 1n);
    walk(node.right, (at << 1n) | 1n);
  };

  walk(root, 1n);
  return hashes;
}

/** Rebuilds a tree from parts and sibling hashes; null if there are too few or too many hashes. */
export function joinParts(parts: ReadonlyMap<bigint, Node>, hashes: readonly Uint8Array[]): Node | null {
  const ways = listAncestors(parts.keys());
  let next = 0;

  const build = (at: bigint): Node | null => {
    const part = parts.get(at);
    if (part !== undefined) return part;
    if (!ways.has(at)) {
      const hash = hashes[next++];
      return hash === undefined ? null : LeafNode.fromRoot(hash);
    }
    const left = build(at << 1n);
    const right = left === null ? null : build((at << 1n) | 1n);
    return left === null || right === null ? null : new BranchNode(left, right);
  };

  const root = build(1n);
  return next === hashes.length ? root : null;
}
