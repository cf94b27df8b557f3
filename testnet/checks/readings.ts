/** Checks that the homes reported their readings, and states why any was estimated. */

import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import type { Settlement } from '../../node/outputs/reports/chain/collect.ts';
import { countCauses } from '../../node/outputs/reports/chain/lost.ts';
import { NO_CHAIN } from '../../node/outputs/reports/chain/verdict.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { findHarmlessCause, findOwner, type MarketEvidence } from './causes.ts';
import { listSimulatedHomes } from './records.ts';

const NAME = 'every undisturbed home reported every step';

type Line = Pick<Settlement, 'member' | 'step' | 'substituted'>;

function findCause(evidence: MarketEvidence, member: string, step: number): string | null {
  return findHarmlessCause(evidence, { kind: 'reading', step, parties: [member] });
}

/** A step without any order or reading is closed without settlements, and lacks the reading of every home. */
function listEmptyLines({ data, fromStep, steps }: MarketEvidence, homes: ReadonlySet<string>): Line[] {
  const lines: Line[] = [];
  for (const { firstStep, endStep } of data.emptyRanges) {
    for (let step = Math.max(firstStep, fromStep); step < Math.min(endStep, steps); step++) {
      for (const member of homes) lines.push({ member, step, substituted: true });
    }
  }

  return lines;
}

export function checkReadings(evidence: MarketEvidence): Check {
  const { manifest, nodes, data, fromStep, problems } = evidence;
  if (!data.complete) return concludeCheck(NAME, { unread: NO_CHAIN });

  // Without a node's activity, a fault cannot be told from a disturbance.
  const homes = listSimulatedHomes(nodes.filter(({ activity }) => activity !== null));
  const lines = [...data.settlements, ...listEmptyLines(evidence, homes)].filter(
    ({ member, step }) => homes.has(member) && step >= fromStep,
  );
  const estimated = lines
    .filter(({ substituted }) => substituted)
    .map(({ member, step }) => ({ member, step, cause: findCause(evidence, member, step) }));

  const silent = estimated.flatMap(({ member, step, cause }) =>
    cause === null ? { node: findOwner(member, manifest.nodes)!.name, step } : [],
  );
  const causes = countCauses(estimated.flatMap(({ cause }) => cause ?? []));
  const reported = lines.length - estimated.length;
  const summary = `${reported} readings of ${homes.size} homes${causes && `; estimated: ${causes}`}`;

  return concludeCheck(NAME, {
    observed: reported,
    evidence: summary,
    failure:
      silent.length > 0 &&
      `no reading, and no observed cause: ${listNames(silent.map(({ node, step }) => `${node} in step ${step}`))}`,
    unread: problems[0],
    skip: lines.length === 0 ? 'no simulated home has a record of a settled step' : summary,
    nodes: silent.map(({ node }) => node),
  });
}

/** Covers all homes, also those with a real meter. */
export function describeReadings(evidence: MarketEvidence): string {
  const { settlements } = evidence.data;
  const total = `Readings: ${settlements.length} in ${new Set(settlements.map(({ step }) => step)).size} steps`;

  const causes = settlements.flatMap(({ member, step, substituted }) =>
    substituted ? (findCause(evidence, member, step) ?? 'cause unknown') : [],
  );
  return causes.length === 0
    ? `${total}, none estimated`
    : `${total}, ${causes.length} estimated: ${countCauses(causes)}`;
}
