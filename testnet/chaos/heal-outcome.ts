/** The outcome of healing a split, as data and as text. */

import { formatTerm } from '../../node/chain/protocol/display-terms.ts';
import { displayName, type HomeNames } from '../../node/chain/protocol/home-names.ts';
import type { LabBranch, LabNetwork } from '../../node/daemon/rpc/schema/lab.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { countText } from '../../node/platform/util/text.ts';
import type { TestnetEvent } from '../launcher/history/events.ts';

/** Blocks keep coming, so a node this far below the tip has caught up. */
const MAX_LAG = 2;
const MAX_LISTED = 5;

export interface RevertedTransaction {
  id: string;
  kind: string;
  account: string;
  step: number;
  /** What became of it; `unknown` if no node that answers remembers it. */
  fate: 'mined again' | 'expired' | 'pending' | 'unknown';
}

interface Side {
  nodes: string[];
  /** Its branch became the chain. */
  won: boolean;
  /** The highest block of its branch that is still in the chain. */
  keptHeight: number;
  droppedBlocks: number;
}

export interface HealOutcome {
  /** From healing until all answering nodes followed one chain. */
  durationMs: number;
  height: number;
  /** The groups before healing, or else the followers of each branch. */
  sides: Side[];
  droppedBlocks: number;
  /** Dropped blocks that the nodes deleted before their transactions could be read. */
  unreadBlocks: number;
  transactions: RevertedTransaction[];
  /** The history's events of blocks that a node lost during the split, such as through a damaged database. */
  losses: TestnetEvent[];
  /** Those that remain, such as dead nodes. */
  faults: string[];
}

/** Whether all running nodes reach each other, and are at the tip of one branch. A silent one may be on another. */
export function isUnited({ groups, branches, nodes }: LabNetwork): boolean {
  const [trunk, rival] = branches.filter(({ dropped }) => !dropped);
  if (groups.length !== 1 || trunk === undefined || rival !== undefined) return false;

  const top = trunk.blocks[0]!.height;
  return nodes.every(({ state, paused, height }) =>
    state === 'up' ? top - height! <= MAX_LAG : state === 'down' || paused,
  );
}

/** The dropped branch that holds a block, or the one that this branch leaves the chain by. */
function findDropped(branches: readonly LabBranch[], hash: string): LabBranch | undefined {
  const branch = branches.find(
    ({ dropped, blocks }) => dropped && blocks.some((block) => block.hash === hash),
  );
  return branch && (findDropped(branches, branch.fork!.hash) ?? branch);
}

/** What became of each group's branch. Both views must come from one survey, which remembers the blocks. */
export function compareSides(before: LabNetwork, after: LabNetwork): { sides: Side[]; dropped: LabBranch[] } {
  // The sides of a one-way partition keep their connections, and differ only in their branches.
  const isSplit = before.groups.length > 1;
  const groups = isSplit
    ? before.groups
    : before.branches.filter(({ dropped }) => !dropped).map(({ nodes }) => nodes);

  const compared = groups.map((nodes) => {
    const members = before.nodes.filter(({ name, state }) => nodes.includes(name) && state === 'up');
    const tips = members.map(({ hash, height }) => {
      const lost = findDropped(after.branches, hash!);
      return { lost, keptHeight: lost ? lost.fork!.height : height! };
    });

    // A side has lost its branch only if all of its nodes have: one of them may just have lost a race or lagged.
    const keptHeight = Math.max(...tips.map((tip) => tip.keptHeight));
    return { nodes, keptHeight, lost: tips.find((tip) => tip.keptHeight === keptHeight && tip.lost)?.lost };
  });

  const highest = Math.max(...compared.map(({ keptHeight }) => keptHeight));
  const leaders = compared.filter(({ keptHeight }) => keptHeight === highest);
  const winner = leaders.length === 1 ? leaders[0] : undefined;

  const losers = compared.filter((side) => side !== winner);
  const sides = compared.map((side) => {
    const { nodes, keptHeight, lost } = side;
    const droppedBlocks = side === winner || lost === undefined ? 0 : lost.blocks[0]!.height - keptHeight;
    return { nodes, won: side === winner, keptHeight, droppedBlocks };
  });

  return { sides, dropped: [...new Set(losers.flatMap(({ lost }) => lost ?? []))] };
}

/** Finds the lost blocks in a history, since the first of the link faults that were healed last. */
export function findLosses(events: readonly TestnetEvent[]): TestnetEvent[] {
  const isLinkFault = ({ type, fault, nodes }: TestnetEvent): boolean =>
    type === 'fault' &&
    fault !== 'skew' &&
    (nodes.length === 0 || fault === 'ban' || fault === 'automatic-ban');
  const endsLinkFaults = ({ type, text }: TestnetEvent): boolean =>
    text.startsWith('heal') || type === 'save' || text.startsWith('stopped with the testnet');

  const earlier = events.slice(0, events.findLastIndex(isLinkFault) + 1);
  const healed = earlier.findLastIndex(endsLinkFaults);
  const begun = events.findIndex((event, i) => i > healed && isLinkFault(event));
  return begun < 0 ? [] : events.slice(begun).filter(({ type, reorg }) => type === 'loss' || reorg?.wasLost);
}

function describeSide(
  { nodes, won, keptHeight, droppedBlocks }: Side,
  losses: readonly TestnetEvent[],
): string | [] {
  if (won) return `Won:  ${listNames(nodes)}`;
  if (droppedBlocks === 0) {
    const intact = nodes.filter((node) => !losses.some((loss) => loss.nodes.includes(node)));
    return intact.length === 0 ? [] : `Caught up without dropping a block: ${listNames(intact)}`;
  }

  const heights = droppedBlocks === 1 ? keptHeight + 1 : `${keptHeight + 1} to ${keptHeight + droppedBlocks}`;
  return `Lost: ${listNames(nodes)} dropped ${countText(droppedBlocks, 'block')} (${heights})`;
}

function describeFate(
  fate: string,
  transactions: readonly RevertedTransaction[],
  homes: readonly HomeNames[],
): string[] {
  const kinds = [...new Set(transactions.map(({ kind }) => kind))].sort();
  const counts = kinds.map(
    (kind) => `${transactions.filter((each) => each.kind === kind).length} x ${formatTerm(kind)}`,
  );
  const listed = transactions.slice(0, MAX_LISTED);

  return [
    `  ${transactions.length} ${fate}: ${counts.join(', ')}`,
    ...listed.map(
      ({ id, kind, account, step }) =>
        `    ${id}  ${formatTerm(kind)} from ${displayName(homes, account)}, step ${step}`,
    ),
    ...(transactions.length > listed.length ? [`    and ${transactions.length - listed.length} more`] : []),
  ];
}

export function describeOutcome(outcome: HealOutcome, homes: readonly HomeNames[]): string[] {
  const { durationMs, height, sides, droppedBlocks, unreadBlocks, transactions, losses, faults } = outcome;
  const lines = [`One chain after ${(durationMs / 1000).toFixed(1)} s, at height ${height}`];

  if (sides.length < 2 || sides.every((side) => !side.won && side.droppedBlocks === 0))
    lines.push('The nodes already followed one branch');
  else
    lines.push(
      ...[...sides]
        .sort((a, b) => Number(b.won) - Number(a.won))
        .flatMap((side) => describeSide(side, losses)),
    );
  for (const { nodes, text } of losses) lines.push(`${listNames(nodes)} ${text}`);

  if (droppedBlocks > 0)
    lines.push(`The dropped blocks held ${countText(transactions.length, 'transaction')}`);
  for (const fate of ['mined again', 'expired', 'pending', 'unknown']) {
    const alike = transactions.filter((transaction) => transaction.fate === fate);
    if (alike.length > 0) lines.push(...describeFate(fate, alike, homes));
  }

  if (unreadBlocks > 0)
    lines.push(
      `Not counted: the transactions of ${countText(unreadBlocks, 'block')} that the nodes had already deleted`,
    );
  if (faults.length > 0) lines.push(`Faults that remain: ${faults.join(' | ')}`);
  return lines;
}
