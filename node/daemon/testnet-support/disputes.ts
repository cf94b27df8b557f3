/** Where the builds of a testnet's nodes disagree: who refused which block, and which bans follow from that. Pure. */
import { listNames } from '../../platform/util/list-names.ts';
import type { NodeAnswer } from './ask-node.ts';
import { type Ban, isOwnerBan } from './ban-links.ts';
import type { NodeRefusal } from './refusals.ts';

/** The peers' blocks that the nodes have refused, and still warn of. */
export function listRefusals(answers: readonly NodeAnswer[]): NodeRefusal[] {
  return answers.flatMap(({ node, said }) =>
    (said?.refused ?? []).flatMap((each) =>
      each.warns && each.source === 'peer' ? { ...each, node: node.name } : [],
    ),
  );
}

/**
 * Marks the automatic bans that would return after a heal: their node has refused a block, and their peer runs another
 * build. A refusal alone proves nothing, because it outlasts the restart that corrects a build. A ban does not.
 */
export function markDisputed(bans: readonly Ban[], answers: readonly NodeAnswer[]): Ban[] {
  const refusers = new Set(listRefusals(answers).map(({ node }) => node));
  const builds = new Map(answers.map(({ node }) => [node.name, node.build]));

  return bans.map((ban) => {
    const peerBuild = builds.get(ban.peer);
    const buildsDiffer = peerBuild !== undefined && peerBuild !== builds.get(ban.node);
    return !isOwnerBan(ban) && refusers.has(ban.node) && buildsDiffer ? { ...ban, isDisputed: true } : ban;
  });
}

/** Names each build and its nodes, if they run more than one. `path` is where a node's build came from. */
export function describeBuilds(
  nodes: readonly { name: string; build?: string | undefined; path?: string | undefined }[],
): string[] {
  const running = nodes.filter(({ build }) => build !== undefined);
  const byBuild = Map.groupBy(running, ({ build }) => build);
  if (byBuild.size < 2) return [];

  return [...byBuild].map(([build, alike]) => {
    const paths = new Set(alike.map(({ path }) => path));
    const [path] = paths.size === 1 ? paths : [];
    return `build ${build}: ${listNames(alike.map(({ name }) => name))}${path ? `, from ${path}` : ''}`;
  });
}
