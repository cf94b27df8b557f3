/** The result of `chain compare` for people. */
import { formatTradeKind } from '../../../../chain/protocol/display-terms.ts';
import type { TimelineFormats } from '../../../../daemon/rpc/timeline-text.ts';
import { fieldLines, tableLines } from '../../../../outputs/reports/terminal/table.ts';
import { countText } from '../../../../platform/util/text.ts';
import { type FieldRow, formatFieldRows, formatValue, shortenHash } from '../field-rows.ts';
import { describeInvalidTransaction, describeViolation } from '../trace.ts';
import type { Comparison, Disagreement, Gap } from './comparison.ts';
import type { Difference } from './differences.ts';
import type { ComparedNode, Pair } from './nodes.ts';

interface Report extends Comparison {
  nodes: Pair<ComparedNode>;
  formats: TimelineFormats;
  full: boolean;
}

type Paragraph = string[];

const HEADINGS: Record<Difference['part'], string> = {
  receipts: 'Receipts that differ',
  state: 'State that differs after the block',
  roots: 'Roots that differ, although no field does',
};

const nameBoth = ({ nodes }: Report): string => `${nodes[0].name} and ${nodes[1].name}`;

const nameBlock = ({ height, hash }: { height: number; hash: string }): string =>
  `block ${height} (${shortenHash(hash)})`;

/** The lengths of the two branches. */
function countOwnBlocks({ tips, shared }: Comparison): Pair<number> {
  return [tips[0].height - shared.height, tips[1].height - shared.height];
}

function tabulateNodes({ nodes, tips }: Report): Paragraph {
  const rows = nodes.map(({ name, build }, side) => {
    const { height, hash, finalHeight } = tips[side]!;
    return [name, build, String(height), shortenHash(hash), String(finalHeight)];
  });
  return tableLines(['NODE', 'BUILD', '>HEIGHT', 'TIP', '>FINAL'], rows);
}

/** Says which trade, clearing or settlement is the first that differs. */
function identifyReceipt({ formats }: Report, { verdicts, differences }: Disagreement): string | null {
  const matches = differences.map(({ path }) => /^(trades|clearings|settlements)\[(\d+)\]/.exec(path));
  const [entry, list, position] = matches.find((match) => match !== null) ?? [];
  const index = Number(position);

  // An entry that one node lacks is described by the other.
  for (const { trace } of verdicts) {
    const { trades, clearings, settlements } = trace!.receipts!;
    if (list === 'trades' && index < trades.length) {
      const { kind, step, seller, buyer } = trades[index]!;
      return `${entry} is a trade of step ${step} (${formatTradeKind(kind)}), from ${formats.name(seller)} to ${formats.name(buyer)}.`;
    }
    if (list === 'clearings' && index < clearings.length) {
      return `${entry} is the clearing of step ${clearings[index]!.step}.`;
    }
    if (list === 'settlements' && index < settlements.length) {
      const { member, step } = settlements[index]!;
      return `${entry} is the settlement of ${formats.name(member)} for step ${step}.`;
    }
  }
  return null;
}

function formatDifference(report: Report, { path, values }: Difference): FieldRow {
  const cells = report.nodes.map(({ name }, side) => `${name} ${formatValue(values[side] ?? null, report)}`);
  return { path, cells };
}

function tabulateDifferences(report: Report, disagreement: Disagreement): Paragraph[] {
  const paragraphs: Paragraph[] = [];
  let hasMore = false;

  for (const [part, differences] of Map.groupBy(disagreement.differences, ({ part }) => part)) {
    const rows = differences.map((difference) => formatDifference(report, difference));
    const { lines, isAbridged } = formatFieldRows(rows, report);
    const note = part === 'receipts' ? identifyReceipt(report, disagreement) : null;
    paragraphs.push([`${HEADINGS[part]}:`, ...lines, ...(note === null ? [] : [note])]);
    hasMore ||= isAbridged;
  }

  const count = disagreement.differences.length;
  return hasMore ? [...paragraphs, [`Add --full to list all ${count} fields.`]] : paragraphs;
}

function describeVerdicts({ nodes, formats }: Report, { verdicts }: Disagreement): Paragraph {
  const said = verdicts.map(({ violation }, side): [string, string] => [
    nodes[side]!.name,
    violation === null ? 'accepts it' : `refuses it: ${describeViolation(violation)}`,
  ]);

  // Both may refuse the block for different transactions. The earlier one is the first difference.
  const [blamed] = verdicts
    .flatMap(({ violation }) => (violation?.transaction ? [violation] : []))
    .sort((a, b) => a.transactionIndex! - b.transactionIndex!);
  const transaction = blamed
    ? ['', ...fieldLines(describeInvalidTransaction(blamed.transaction!, formats))]
    : [];

  return [...fieldLines(said), ...transaction];
}

function explainCause({ nodes }: Report, { block, verdicts }: Disagreement): string {
  if (block.isOnChain && verdicts[block.holder].violation !== null) {
    return `${nodes[block.holder].name} has this block on its chain, because it ran another build when it accepted it.`;
  }
  if (nodes[0].build !== nodes[1].build)
    return 'Decide which build is right, and restart the other node on it.';
  return 'Both report the same build. Unless one runs changed sources, this is a bug: please report it with --json.';
}

function adviseOnDisagreement(report: Report, disagreement: Disagreement): Paragraph {
  const { height, hash, holder, isOnChain } = disagreement.block;
  const command = `wattmesh chain trace ${isOnChain ? height : hash}${report.nodes[holder].address}`;
  return [explainCause(report, disagreement), `To see the whole block: ${command}`];
}

function describeDisagreement(report: Report, disagreement: Disagreement): Paragraph[] {
  const { block } = disagreement;
  return [
    [
      `${nameBoth(report)} disagree on ${nameBlock(block)}, mined by ${report.formats.name(block.author)}.`,
      ...describeVerdicts(report, disagreement),
    ],
    ...tabulateDifferences(report, disagreement),
    tabulateNodes(report),
    adviseOnDisagreement(report, disagreement),
  ];
}

function describeAgreement(report: Report): Paragraph[] {
  const { nodes, shared, alike } = report;
  const lines = [`${nameBoth(report)} agree: both chains end with ${nameBlock(shared)}.`];
  if (alike > 0) lines.push(`Their builds also judge ${countText(alike, 'refused block')} alike.`);
  if (nodes[0].build !== nodes[1].build) {
    lines.push('Their builds differ. A changed rule shows only once a block depends on it.');
  }
  return [lines, tabulateNodes(report)];
}

/** Blocks beyond `--depth` were not traced, so nothing is claimed about them. */
function describeTraced(report: Report, whole: string): string {
  const own = countOwnBlocks(report);
  if (report.branches.every((branch, side) => branch.length === own[side])) return `Both accept ${whole}.`;

  const depth = Math.max(...report.branches.map((branch) => branch.length));
  const last = report.shared.height + depth;
  return `Both accept the blocks up to height ${last}. Add --depth ${Math.max(...own)} to trace the rest.`;
}

function describeLag(report: Report): Paragraph[] {
  const [first, second] = countOwnBlocks(report);
  const [behind, ahead] = first === 0 ? report.nodes : report.nodes.toReversed();
  const missing = first + second;

  return [
    [
      `${behind!.name} is ${countText(missing, 'block')} behind ${ahead!.name}, on the same chain.`,
      describeTraced(report, missing === 1 ? 'that block' : 'those blocks'),
    ],
    tabulateNodes(report),
    [`If it does not catch up, see why: wattmesh status${behind!.address}`],
  ];
}

function describeFork(report: Report): string {
  const { nodes, shared } = report;
  const [first, second] = countOwnBlocks(report);
  return `after ${nameBlock(shared)}, ${nodes[0].name} has ${countText(first, 'block')} and ${nodes[1].name} has ${second}`;
}

function describeBranches(report: Report): Paragraph[] {
  return [
    [
      `${nameBoth(report)} are on two valid branches: ${describeFork(report)}.`,
      describeTraced(report, 'every block of both branches'),
    ],
    tabulateNodes(report),
    [`If the branches do not join, check the connections: wattmesh peers${report.nodes[1].address}`],
  ];
}

/** Only a node's own status knows whether leaving its final block is safe to suggest. */
function describeFinalConflict(report: Report): Paragraph[] {
  const { nodes, gaps } = report;
  const isTraced = !gaps.some(({ block }) => block.isOnChain);

  return [
    [
      `${nameBoth(report)} disagree on which blocks are final: ${describeFork(report)}.`,
      'Each holds a block of its own branch as final, so the branches can never join.',
      ...(isTraced ? [describeTraced(report, 'every block of both branches')] : []),
    ],
    tabulateNodes(report),
    [
      'A build with other rules of finality can cause this, even if no node runs it any more.',
      'Decide which branch is right. The node that most miners have left says how to rejoin them:',
      ...nodes.map(({ address }) => `  wattmesh status${address}`),
    ],
  ];
}

function describeRefusals({ nodes, refusals, formats }: Report): Paragraph {
  const lines = nodes.flatMap(({ name }, side) =>
    refusals[side]!.toSorted((a, b) => a.height - b.height).map(
      (refusal) =>
        `${name} refused ${nameBlock(refusal)}, mined by ${formats.name(refusal.author)}: ${describeViolation(refusal)}`,
    ),
  );
  return lines.length === 0 ? ['Neither node reports a refused block.'] : lines;
}

function describeUntraced(report: Report): Paragraph[] {
  return [
    [`${nameBoth(report)} have different chains, and the cause is unknown: ${describeFork(report)}.`],
    tabulateNodes(report),
    describeRefusals(report),
  ];
}

function describeGap({ nodes }: Report, { block, side, error }: Gap): string {
  const { name } = nodes[side];
  const what = `${block.isOnChain ? '' : 'the refused '}${nameBlock(block)}`;
  const advice = error.code === 'RPC_INTERNAL' ? '; its log has the cause' : '';
  return `${name} cannot trace ${what}: ${error.message} (${error.code})${advice}.`;
}

function describeOutcome(report: Report): Paragraph[] {
  switch (report.outcome) {
    case 'agree':
      return describeAgreement(report);
    case 'disagree':
      return report.disagreement === null
        ? describeFinalConflict(report)
        : describeDisagreement(report, report.disagreement);
    case 'behind':
      return describeLag(report);
    case 'branches':
      return describeBranches(report);
    case 'untraced':
      return describeUntraced(report);
  }
}

export function comparisonLines(report: Report): string[] {
  const gaps = [...new Set(report.gaps.map((gap) => describeGap(report, gap)))];
  const paragraphs = [...describeOutcome(report), gaps].filter((lines) => lines.length > 0);
  return paragraphs.flatMap((lines, i) => (i === 0 ? lines : ['', ...lines]));
}
