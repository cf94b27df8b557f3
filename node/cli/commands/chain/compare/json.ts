/** The result of `chain compare` for programs. Every pair is in the order of `nodes`. */
import type { Comparison } from './comparison.ts';
import type { ComparedNode, Pair } from './nodes.ts';

export function comparisonToJson(nodes: Pair<ComparedNode>, comparison: Comparison): object {
  const { outcome, tips, shared, refusals, disagreement, alike, gaps } = comparison;

  return {
    outcome,
    nodes: nodes.map(({ name, build }, side) => {
      const { height, hash, finalHeight } = tips[side]!;
      return { name, build, height, hash, finalHeight, refusedBlocks: refusals[side] };
    }),
    lastShared: shared,
    tracedAlike: alike,
    block: disagreement && {
      height: disagreement.block.height,
      hash: disagreement.block.hash,
      author: disagreement.block.author,
      violations: disagreement.verdicts.map(({ violation }) => violation),
    },
    differences: disagreement?.differences ?? [],
    untraced: gaps.map(({ block: { height, hash }, side, error: { code, message } }) => ({
      node: nodes[side].name,
      height,
      hash,
      code,
      message,
    })),
  };
}
