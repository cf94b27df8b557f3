/** Proof files with a proof of finality across a miner change, as a forger might edit them. */

import { checkProofText } from '../../../node/chain/protocol/proof-check.ts';
import { createSignedChain, span } from '../../../node/outputs/proofs/testing/signed-chain.ts';
import { invariant, type OpenTarget, type Target } from '../interface.ts';

function openProofFile(): OpenTarget {
  const { genesisNode, extend, grow, change, evidence, fileOf, proofRules } = createSignedChain(6);
  const quorum = [0, 1, 2, 3, 4, 5, 6];
  const replaced = change(genesisNode, 0, { remove: 9, add: 10 });
  const handover = grow(replaced, quorum, 14);
  const block = extend(extend(handover, 0), 10);
  const invented = extend(block.parent!, 3, { timestampMs: 1 });
  const withVotes = (node: typeof block, authors: number[]) =>
    fileOf(node, evidence([...span(replaced, handover), ...span(node, grow(node, authors, 14))]));
  const genuine = withVotes(block, quorum);
  const seeds = [
    genuine,
    withVotes(invented, quorum.slice(1)),
    fileOf(invented),
    fileOf(block, evidence([block])),
  ];
  const rules = proofRules();
  return {
    seeds: seeds.map((text) => new TextEncoder().encode(text)),
    run(input) {
      const text = Buffer.from(input).toString('latin1');
      const checked = checkProofText(text, rules);
      if (!checked.ok) return `refused-${checked.check}`;
      invariant(
        checked.final === (checked.vouchedBy.length === 0),
        'a file is neither final nor vouched for',
      );
      if (!checked.final) return 'one-miner';
      invariant(text === genuine, 'a changed file is shown to be final');
      return 'final';
    },
  };
}

export const proofFileTarget: Target = {
  name: 'proof-file',
  about: 'checkProofText: never throws, and shows no changed file to be final',
  maxBytes: 40_000,
  briefRuns: 200,
  mustReach: ['final', 'one-miner', 'refused-format', 'refused-finality'],
  open: openProofFile,
};
