/** A partition that was injected into this node's links, or a testnet's choice of miners, as the cause of other warnings. */

import type { LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import { readChosenMinersMs } from '../../platform/time/launcher-link.ts';
import { adviseWait } from '../../platform/time/waiting.ts';
import { MINUTE_MS } from '../../platform/util/time.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import type { CausedWarning } from '../rpc/warning-cause.ts';

const REMEDY = 'heal the split: wattmesh testnet heal';

/** The warnings that a split brings about. Their messages have the form "effect: cause". */
const CAUSES: Partial<Record<Warning['code'], string>> = {
  FINALITY_STALLED: 'the network is split, and this side has too few miners',
  NO_PEERS: 'the network is split',
  PRICE_STALE: 'the network is split, and this side has too few oracles',
  PRICE_DEFAULT: 'the network is split, and this side has too few oracles',
};

function blameSplit(warning: CausedWarning): Warning {
  if (warning.code === 'MEMBERS_UNMETERED' || warning.code === 'MINERS_SILENT')
    return { ...warning, remedy: REMEDY };

  const cause = CAUSES[warning.code];
  if (cause === undefined || warning.cause === 'too-few-oracles') return warning;

  const effect = warning.message.split(': ')[0];
  return { code: warning.code, message: `${effect}: ${cause}`, remedy: REMEDY };
}

/** While `rules` cut links, puts a warning about the split first, and names it as the cause of its effects. */
export function explainSplit(rules: readonly LinkRule[], warnings: readonly Warning[]): Warning[] {
  // A line or ring drops most links, and splits nothing. Nor does the rule that keeps out guests.
  const splitting = rules.filter(({ name }) => !name.startsWith('topology') && name !== 'guests');
  const cutOff = new Set(splitting.flatMap(({ drop, swallow, peers }) => (drop || swallow ? peers : [])));
  if (cutOff.size === 0) return [...warnings];

  const others = cutOff.has('*') ? 'all nodes' : `${cutOff.size} ${cutOff.size === 1 ? 'node' : 'nodes'}`;
  const message = `the network is split: a partition cuts this node off from ${others}`;
  return [{ code: 'NETWORK_SPLIT', message, remedy: REMEDY }, ...warnings.map(blameSplit)];
}

/** The losing side's blocks are gone after healing, so its miners look absent until each has mined again. */
const RECOVERY_MS = 5 * MINUTE_MS;
const RECOVERY_NOTE =
  'a split has just healed, and finality resumes once enough miners have mined on the common chain; wattmesh testnet status shows whether they run';
const CHOSEN_NOTE =
  'only the miners that an advance named have mined, and the others return with the next advance that names none; wattmesh testnet status shows whether they run';

/** The other miners look absent after `advance --by`, although nothing is wrong with them. */
function excuseIdleMiners(warning: Warning): Warning {
  const isAboutMiners = warning.code === 'FINALITY_STALLED' || warning.code === 'MINERS_SILENT';
  return isAboutMiners ? { ...warning, remedy: CHOSEN_NOTE } : warning;
}

/** Returns `explainSplit` with a memory, so that it also explains the stall that outlasts a split or a choice of miners. */
export function trackSplit(nowMs: () => number): typeof explainSplit {
  let splitMs = Number.NEGATIVE_INFINITY;

  return (rules, warnings) => {
    const explained = explainSplit(rules, warnings);
    const isSplit = explained[0]?.code === 'NETWORK_SPLIT';
    if (isSplit) splitMs = nowMs();
    if (isSplit) return explained;
    if (nowMs() - readChosenMinersMs() <= RECOVERY_MS) return explained.map(excuseIdleMiners);
    if (nowMs() - splitMs > RECOVERY_MS) return explained;

    return explained.map((warning) =>
      warning.code === 'FINALITY_STALLED'
        ? { ...warning, remedy: `${adviseWait()}: ${RECOVERY_NOTE}` }
        : warning,
    );
  };
}
