/** The names by which a test refers to a node. */
import { findHome, type HomeNames } from '../../node/chain/protocol/home-names.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

export interface NamedNode extends HomeNames {
  url: string;
  /** The member's name in the community file; null without one. */
  title: string | null;
}

const foldName = (name: string): string => name.normalize().trim().toLowerCase();

/** Finds a node by its name, member id or peer id, or else by its member's name. Throws NODE_UNKNOWN. */
export function findNode(nodes: readonly NamedNode[], given: string): NamedNode {
  const name = String(given);
  const alike = nodes.filter(({ title }) => title !== null && foldName(title) === foldName(name));

  // Two members' names may differ in case alone.
  const found =
    findHome(nodes, name) ?? (alike.length > 1 ? alike.find(({ title }) => title === name) : alike[0]);
  if (found !== undefined) return found;

  const choices = nodes.map(({ node, title }) => (title === null ? node : `${node} (${title})`));
  throw new WattmeshError({
    code: 'NODE_UNKNOWN',
    message: `unknown testnet node "${name}"`,
    remedy: `choose one of: ${choices.join(', ')}`,
    details: { node: name, nodes: nodes.map(({ node }) => node) },
  });
}
