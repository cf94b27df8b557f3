/** The regulator's objectives in the reference model: docs/protocol.md, section 12. */
import type { Policy } from '../../../chain/protocol/types.ts';
import { sumOf } from './numbers.ts';
import {
  type Progress,
  type ReferenceAccount,
  versionOfStep,
  withAccount,
  withAction,
  withMember,
} from './state.ts';

/** A settled member as the regulator sees it. */
export interface Audited {
  readonly member: number;
  readonly metering: 'exact' | 'substituted' | 'catch-up';
  readonly importWh: bigint;
  readonly exportWh: bigint;
  /** Agreed with members. */
  readonly boughtWh: bigint;
  readonly soldWh: bigint;
  /** Deviation from the agreed energy, traded with the aggregator. */
  readonly gridBoughtWh: bigint;
  readonly gridSoldWh: bigint;
  /** Present in steps of version 6. */
  readonly sharing?: { readonly deliveredWh: number; readonly avoidableWh: number };
}

/** Bits of a settlement line. */
const REASONS = [
  'TRADED_WITH_MEMBER',
  'BOUGHT_FROM_AGGREGATOR',
  'USED_SURPLUS',
  'SHARED_SURPLUS',
  'SUPPLIED_SHORTAGE',
  'IGNORED_SURPLUS',
  'BOUGHT_ABOVE_AVERAGE',
  'KEPT_AGREEMENT',
  'SUPPLIED_DEAR_STEP',
  'ROUND_TRIP',
  'BROKE_AGREEMENT',
  'BROKE_AGREEMENTS_IN_A_ROW',
  'TRADED_ABOVE_HALF_AVERAGE',
] as const;
type Reason = (typeof REASONS)[number];

interface Found {
  readonly rewards: readonly Reason[];
  readonly penalties: readonly Reason[];
  readonly suspension: Reason | null;
  readonly brokenSteps: number;
}

interface AuditedStep {
  readonly all: readonly Audited[];
  /** The reference price is above the genesis's default. */
  readonly isDear: boolean;
  readonly version: number;
}

type Objective = (line: Audited, account: ReferenceAccount, step: AuditedStep) => Found;

const abs = (value: bigint): bigint => (value < 0n ? -value : value);
const agreedWh = (line: Audited): bigint => line.soldWh - line.boughtWh;
const hasDelivered = ({ sharing }: Audited): boolean => sharing === undefined || sharing.deliveredWh > 0;
const wasAvoidable = ({ sharing }: Audited): boolean => sharing === undefined || sharing.avoidableWh > 0;
const reasonsWhere = (conditions: readonly (readonly [Reason, boolean])[]): Reason[] =>
  conditions.flatMap(([reason, holds]) => (holds ? [reason] : []));

/** More than a tenth of the agreed energy. */
const exceeds = (energyWh: bigint, agreed: bigint): boolean => 10n * energyWh > agreed;

/** Export minus import of all members with exact readings. */
function netOf({ all }: AuditedStep): bigint {
  const read = all.filter((line) => line.metering === 'exact');
  return sumOf(read.map((line) => line.exportWh - line.importWh));
}

/** Whether a member buys more from the aggregator than the average member with an exact reading. */
function buysAboveAverage(line: Audited, { all }: AuditedStep): boolean {
  const read = all.filter(({ metering }) => metering === 'exact');
  return line.gridBoughtWh * BigInt(read.length) > sumOf(read.map(({ gridBoughtWh }) => gridBoughtWh));
}

function unfulfilledWh(line: Audited): bigint {
  if (agreedWh(line) > 0n) return line.gridBoughtWh;
  return agreedWh(line) < 0n ? line.gridSoldWh : 0n;
}

/** Counts consecutive breaches of more than half the agreed energy; the second and each further one suspends. */
function breach(line: Audited, { brokenSteps }: ReferenceAccount) {
  const agreed = abs(agreedWh(line));
  if (agreed === 0n || line.metering !== 'exact') return { suspension: null, brokenSteps };
  if (unfulfilledWh(line) * 2n <= agreed) return { suspension: null, brokenSteps: 0 };
  const inRow = Math.min(255, brokenSteps + 1);
  return { suspension: inRow >= 2 ? ('BROKE_AGREEMENTS_IN_A_ROW' as const) : null, brokenSteps: inRow };
}

const tradedWh = (line: Audited): bigint => line.boughtWh + line.soldWh;

const maximiseP2p: Objective = (line, { brokenSteps }) => ({
  rewards: reasonsWhere([['TRADED_WITH_MEMBER', tradedWh(line) > 0n && hasDelivered(line)]]),
  penalties: reasonsWhere([['BOUGHT_FROM_AGGREGATOR', line.gridBoughtWh > 0n && wasAvoidable(line)]]),
  suspension: null,
  brokenSteps,
});

const maximiseRenewables: Objective = (line, account, step) => {
  const net = netOf(step);
  const isExact = line.metering === 'exact';
  const isSurplus = net > 0n;
  const isShort = net < 0n;
  const agreed = agreedWh(line);
  const shared = agreed > 0n && !exceeds(unfulfilledWh(line), agreed);
  const boughtInsideWh = agreed < 0n ? -agreed : 0n;
  const known = line.metering !== 'catch-up';

  return {
    rewards: reasonsWhere([
      ['USED_SURPLUS', isExact && isSurplus && line.importWh > line.exportWh],
      ['SHARED_SURPLUS', isExact && isSurplus && shared && hasDelivered(line)],
      ['SUPPLIED_SHORTAGE', isExact && isShort && line.exportWh > line.importWh],
    ]),
    penalties: reasonsWhere([
      ['IGNORED_SURPLUS', known && isSurplus && exceeds(line.gridBoughtWh, boughtInsideWh)],
      ['BOUGHT_ABOVE_AVERAGE', known && isShort && buysAboveAverage(line, step)],
    ]),
    ...breach(line, account),
  };
};

const maximiseCommunityProfit: Objective = (line, account, step) => {
  const net = netOf(step);
  const dearShortage = step.isDear && net < 0n;
  const agreed = abs(agreedWh(line));
  const againstWh = net > 0n ? line.gridBoughtWh : net < 0n ? line.gridSoldWh : 0n;
  const known = line.metering !== 'catch-up';

  const penalties = reasonsWhere([
    ['ROUND_TRIP', known && exceeds(againstWh, agreed)],
    ['BROKE_AGREEMENT', known && exceeds(unfulfilledWh(line), agreed)],
    ['BOUGHT_ABOVE_AVERAGE', known && dearShortage && buysAboveAverage(line, step)],
  ]);

  const earns = line.metering === 'exact' && penalties.length === 0;
  return {
    rewards: reasonsWhere([
      ['KEPT_AGREEMENT', earns && agreed > 0n && hasDelivered(line)],
      ['SUPPLIED_DEAR_STEP', earns && dearShortage && line.exportWh > line.importWh],
    ]),
    penalties,
    ...(step.version >= 7 ? { suspension: null, brokenSteps: account.brokenSteps } : breach(line, account)),
  };
};

const maximumChaos: Objective = (line, { brokenSteps }, step) => {
  const traders = step.all.filter((other) => tradedWh(other) > 0n);
  const above = 2n * tradedWh(line) * BigInt(traders.length) > sumOf(traders.map(tradedWh));
  return {
    rewards: reasonsWhere([['IGNORED_SURPLUS', netOf(step) > 0n && line.gridBoughtWh > 0n]]),
    penalties: reasonsWhere([['TRADED_WITH_MEMBER', tradedWh(line) > 0n]]),
    suspension: above ? 'TRADED_ABOVE_HALF_AVERAGE' : null,
    brokenSteps,
  };
};

/** Indexed by objective number. Without an objective, counters run as under the first and factors stay 1. */
const OBJECTIVES = [maximiseP2p, maximiseP2p, maximiseRenewables, maximiseCommunityProfit, maximumChaos];

function factorBps(tiers: Policy['bonusTiers'], count: number): bigint {
  const reached = tiers.filter((tier) => tier.threshold <= count);
  const highest = Math.max(...reached.map((tier) => tier.threshold));
  const tier = reached.find(({ threshold }) => threshold === highest);
  return tier === undefined ? 10_000n : BigInt(tier.factorBps);
}

function decide(progress: Progress, line: Audited, found: Found): Progress {
  const { member } = line;
  const { policy, nextToClear } = progress.state;
  const account = progress.state.accounts[member]!;

  const p2pSteps = account.p2pSteps + (found.rewards.length > 0 ? 1 : 0);
  const gridSteps = account.gridSteps + (found.penalties.length > 0 ? 1 : 0);
  const bonusTiers = policy.objective === 0 ? [] : policy.bonusTiers;
  const penaltyTiers = policy.objective === 0 ? [] : policy.penaltyTiers;

  const state = withAccount(progress.state, member, {
    p2pSteps,
    gridSteps,
    bonusBps: factorBps(bonusTiers, p2pSteps),
    penaltyBps: factorBps(penaltyTiers, gridSteps),
    brokenSteps: found.brokenSteps,
  });
  if (found.suspension === null) return { ...progress, state };

  const untilStep = Math.max(state.members[member]!.suspendedUntilStep, nextToClear + 1);
  const suspended = withMember(state, member, { suspendedUntilStep: untilStep });
  const action = { member, fromStep: nextToClear, untilStep };
  return withAction({ ...progress, state: suspended }, 'suspended-by-policy', action);
}

/** Audits all settled members of a step; the reasons are bits per line, in the lines' order. */
export function audit(
  begun: Progress,
  settled: { step: number; reference: bigint },
  lines: readonly Audited[],
): { progress: Progress; reasons: number[] } {
  const usual = BigInt(begun.genesis.params.defaultWholesaleMicroEurPerKwh);
  const step = {
    all: lines,
    isDear: settled.reference > usual,
    version: versionOfStep(begun.state, settled.step),
  };
  const objective = OBJECTIVES[begun.state.policy.objective]!;

  let progress = begun;
  const reasons = lines.map((line) => {
    const found = objective(line, begun.state.accounts[line.member]!, step);
    progress = decide(progress, line, found);
    const suspensions = found.suspension === null ? [] : [found.suspension];
    const names = [...found.rewards, ...found.penalties, ...suspensions];
    return names.reduce((bits, name) => bits + 2 ** REASONS.indexOf(name), 0);
  });
  return { progress, reasons };
}
