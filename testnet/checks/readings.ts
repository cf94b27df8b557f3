/** Checks that the homes reported their readings, and states why any was estimated. */

import type { Findings } from '../../node/outputs/reports/chain/check.ts';
import type { Settlement } from '../../node/outputs/reports/chain/collect.ts';
import { countCauses } from '../../node/outputs/reports/chain/lost.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { type Excuse, findOwner, findUnproven, isMemberIn, type MarketEvidence } from './causes.ts';
import { findExcuse } from './delivery.ts';
import { listActivities, listSimulatedHomes } from './records.ts';

type Line = Pick<Settlement, 'member' | 'step' | 'substituted'>;

function findCause(evidence: MarketEvidence, member: string, step: number): Excuse | null {
  return findExcuse(evidence, { kind: 'reading', step, parties: [member] });
}

/** Lists a missing reading for every home in each step that was closed without any order or reading. */
function listEmptyLines({ data, fromStep, steps }: MarketEvidence, homes: ReadonlySet<string>): Line[] {
  const lines: Line[] = [];
  for (const { firstStep, endStep } of data.emptyRanges) {
    for (let step = Math.max(firstStep, fromStep); step < Math.min(endStep, steps); step++) {
      for (const member of homes) lines.push({ member, step, substituted: true });
    }
  }

  return lines;
}

export function auditReadings(evidence: MarketEvidence): Findings {
  const { manifest, data, fromStep } = evidence;

  // Without a node's activity, a fault cannot be told from a disturbance.
  const homes = listSimulatedHomes(listActivities(evidence));
  const lines = [...data.settlements, ...listEmptyLines(evidence, homes)].filter(
    ({ member, step }) => homes.has(member) && step >= fromStep && isMemberIn(evidence, member, step),
  );
  const attempts = lines.map(({ member, step, substituted }) => {
    const node = findOwner(member, manifest.nodes)!.name;
    const cause = substituted ? findCause(evidence, member, step) : null;

    // No hindrance, however short, may excuse one home for good.
    return {
      node,
      step,
      substituted,
      group: `the readings of ${node}`,
      excuse: cause && { ...cause, isLasting: true },
    };
  });

  const estimated = attempts.filter(({ substituted }) => substituted);
  const silent = estimated.filter(({ excuse }) => excuse === null);
  const causes = countCauses(estimated.flatMap(({ excuse }) => excuse?.text ?? []));
  const reported = lines.length - estimated.length;
  const summary = `${reported} readings of ${new Set(lines.map(({ member }) => member)).size} homes${causes && `; estimated: ${causes}`}`;

  return {
    observed: reported,
    evidence: summary,
    failure:
      silent.length > 0 &&
      `no reading, and no observed cause: ${listNames(silent.map(({ node, step }) => `${node} in step ${step}`))}`,
    unread: findUnproven(attempts),
    skip: lines.length === 0 ? 'no simulated home has a record of a settled step' : summary,
    nodes: silent.map(({ node }) => node),
  };
}

/** Names the cause of each estimated reading. */
export function listEstimateCauses(evidence: MarketEvidence): string[] {
  return evidence.data.settlements.flatMap(({ member, step, substituted }) =>
    substituted ? (findCause(evidence, member, step)?.text ?? 'cause unknown') : [],
  );
}

/** Summarises the readings of all homes, also those with a real meter. */
export function describeReadings(evidence: MarketEvidence): string {
  const { settlements } = evidence.data;
  const total = `Readings: ${settlements.length} in ${new Set(settlements.map(({ step }) => step)).size} steps`;

  const causes = listEstimateCauses(evidence);
  return causes.length === 0
    ? `${total}, none estimated`
    : `${total}, ${causes.length} estimated: ${countCauses(causes)}`;
}
