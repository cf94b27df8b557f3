/** A partition that was injected into this node's links, or a testnet's choice of miners, as the cause of other warnings. */

import type { LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import { readChosenMinersMs } from '../../platform/time/launcher-link.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { CausedWarning } from '../rpc/warning-cause.ts';

export interface SplitFacts {
  rules: readonly LinkRule[];
  isInTestnet: boolean;
  /** Whether no full node among the peers answers. */
  isCutOff: boolean;
}

const HEAL = 'heal the split: wattmesh testnet heal';
const REMOVE_RULES = 'remove the link rules: call dev_setLinks with an empty list';

/** The warnings that a split brings about. Their messages have the form "effect: cause". */
const CAUSES: Partial<Record<Warning['code'], string>> = {
  FINALITY_STALLED: 'the network is split, and this side has too few miners',
  NO_PEERS: 'the network is split',
  PRICE_STALE: 'the network is split, and this side has too few oracles',
  PRICE_DEFAULT: 'the network is split, and this side has too few oracles',
};

function blameSplit(warning: CausedWarning, remedy: string): Warning {
  if (warning.code === 'MEMBERS_UNMETERED' || warning.code === 'MINERS_SILENT') return { ...warning, remedy };

  const cause = CAUSES[warning.code];
  if (cause === undefined || warning.cause === 'too-few-oracles') return warning;

  const effect = warning.message.split(': ')[0];
  return { code: warning.code, message: `${effect}: ${cause}`, remedy };
}

/**
 * A testnet's partition cuts every link between its sides. Other rules may leave a way round, as in a line or ring, so
 * they count only while the node has no peer to follow. The rule that keeps out guests never counts.
 */
function isSplitting({ name }: LinkRule, { isInTestnet, isCutOff }: SplitFacts): boolean {
  if (name.startsWith('topology') || name === 'guests') return false;
  return isCutOff || (isInTestnet && name === 'partition');
}

/** While link rules split the network, puts a warning about the split first, and names it as the cause of its effects. */
export function explainSplit(facts: SplitFacts, warnings: readonly Warning[]): Warning[] {
  const splitting = facts.rules.filter((rule) => isSplitting(rule, facts));
  const cutOff = new Set(splitting.flatMap(({ drop, swallow, peers }) => (drop || swallow ? peers : [])));
  if (cutOff.size === 0) return [...warnings];

  const others = cutOff.has('*') ? 'all nodes' : `${cutOff.size} ${cutOff.size === 1 ? 'node' : 'nodes'}`;
  const message = `the network is split: a partition cuts this node off from ${others}`;
  const remedy = facts.isInTestnet ? HEAL : REMOVE_RULES;
  return [
    { code: 'NETWORK_SPLIT', message, remedy },
    ...warnings.map((warning) => blameSplit(warning, remedy)),
  ];
}

/** The losing side's blocks are gone after healing, so its miners look absent until each has mined again. */
const RECOVERY_MS = 5 * MINUTE_MS;
const STATUS_NOTE = '; wattmesh testnet status shows whether they run';
const RECOVERY_NOTE =
  'a split has just healed, and finality resumes once enough miners have mined on the common chain';
const CHOSEN_NOTE = `only the miners that an advance named mined during it; the others, if they run, return with the next advance that names none${STATUS_NOTE}`;

/** The other miners look absent after `advance --by`, although nothing is wrong with them. */
function excuseIdleMiners(warning: Warning): Warning {
  const isAboutMiners = warning.code === 'FINALITY_STALLED' || warning.code === 'MINERS_SILENT';
  return isAboutMiners ? { ...warning, remedy: CHOSEN_NOTE } : warning;
}

/** Returns `explainSplit` with a memory, so that it also explains the stall that outlasts a split or a choice of miners. */
export function trackSplit(nowMs: () => number): typeof explainSplit {
  let splitMs = Number.NEGATIVE_INFINITY;

  return (facts, warnings) => {
    const explained = explainSplit(facts, warnings);
    const isSplit = explained[0]?.code === 'NETWORK_SPLIT';
    if (isSplit) splitMs = nowMs();
    if (isSplit) return explained;
    if (nowMs() - readChosenMinersMs() <= RECOVERY_MS) return explained.map(excuseIdleMiners);
    if (nowMs() - splitMs > RECOVERY_MS) return explained;

    const remedy = `${adviseWait()}: ${RECOVERY_NOTE}${facts.isInTestnet ? STATUS_NOTE : ''}`;
    return explained.map((warning) =>
      warning.code === 'FINALITY_STALLED' ? { ...warning, remedy } : warning,
    );
  };
}
