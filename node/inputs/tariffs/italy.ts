/** Estimates Italy's incentive on hourly shared energy. GSE pays it to the community; it never enters the ledger. */
import { BPS_ONE, valueNanoEur } from '../../chain/protocol/units.ts';
import { assert } from '../../platform/util/errors.ts';
import { sum } from '../../platform/util/sums.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { percentToBps } from './bands.ts';
import { DEFAULT_PRODUCERS_PERCENT, incentiveRates } from './italy-rates.ts';
import type { IncentiveSpec } from './schema.ts';

interface MeteredStep {
  readonly startMs: number;
  readonly wholesaleMicroEurPerKwh: number;
  /** Whole Wh by member; negative for an export. */
  readonly netImportWh: readonly number[];
}

export interface Incentive {
  /** The sum over hours of min(exports, imports). */
  sharedWh: number;
  premiumNanoEur: bigint;
  valorisationNanoEur: bigint;
  totalNanoEur: bigint;
  /** Adds up to the total exactly. */
  byMemberNanoEur: bigint[];
  notices: string[];
}

/** A single member shares no energy, even if it both imports and exports within an hour. */
export const isEligible = (members: number): boolean => members > 1;

/** Credits `amount` pro rata. Rounding the running total leaves no remainder. */
function distribute(accounts: bigint[], amount: bigint, weights: readonly number[]): void {
  const total = BigInt(sum(weights));
  let weight = 0;
  let paid = 0n;
  for (const [member, own] of weights.entries()) {
    weight += own;
    const due = (amount * BigInt(weight)) / total;
    accounts[member]! += due - paid;
    paid = due;
  }
}

function addHour(incentive: Incentive, spec: IncentiveSpec, steps: readonly MeteredStep[]): void {
  const { byMemberNanoEur: accounts, notices } = incentive;
  for (const step of steps) while (accounts.length < step.netImportWh.length) accounts.push(0n);
  const flows = (sign: number) =>
    accounts.map((_, member) =>
      sum(steps.map((step) => Math.max(0, sign * (step.netImportWh[member] ?? 0)))),
    );
  const importsWh = flows(1);
  const exportsWh = flows(-1);
  const sharedWh = Math.min(sum(importsWh), sum(exportsWh));
  if (sharedWh === 0 || !isEligible(accounts.length)) return;

  const wholesale = sum(steps.map((step) => step.wholesaleMicroEurPerKwh)) / steps.length;
  const { year, rateYear, ...rates } = incentiveRates(spec, steps[0]!.startMs, wholesale);
  if (rateYear !== year) {
    const notice = `The incentive for ${year} uses the valorisation rate of ${rateYear}; set tariff.incentive.valorisationPerMwh to change it.`;
    if (!notices.includes(notice)) notices.push(notice);
  }
  const premium = valueNanoEur(sharedWh, rates.premium);
  const valorisation = valueNanoEur(sharedWh, rates.valorisation);
  const total = premium + valorisation;
  incentive.sharedWh += sharedWh;
  incentive.premiumNanoEur += premium;
  incentive.valorisationNanoEur += valorisation;
  incentive.totalNanoEur += total;

  const toProducers =
    (total * BigInt(percentToBps(spec.producersPercent ?? DEFAULT_PRODUCERS_PERCENT))) / BigInt(BPS_ONE);
  distribute(accounts, toProducers, exportsWh);
  distribute(accounts, total - toProducers, importsWh);
}

/** Takes steps of up to an hour in time order. An hour's steps are summed before the minimum is taken. */
export function createIncentiveTally(spec: IncentiveSpec) {
  const closed: Incentive = {
    sharedWh: 0,
    premiumNanoEur: 0n,
    valorisationNanoEur: 0n,
    totalNanoEur: 0n,
    byMemberNanoEur: [],
    notices: [],
  };
  let hour: MeteredStep[] = [];
  return {
    add(step: MeteredStep): void {
      const lastMs = hour.at(-1)?.startMs ?? Number.NEGATIVE_INFINITY;
      assert(step.startMs > lastMs, 'steps must be added in time order');
      if (Math.floor(step.startMs / HOUR_MS) !== Math.floor(lastMs / HOUR_MS)) {
        addHour(closed, spec, hour);
        hour = [];
      }
      hour.push({ ...step, netImportWh: [...step.netImportWh] });
    },
    /** Includes the hour in progress. */
    result(): Incentive {
      const incentive = structuredClone(closed);
      addHour(incentive, spec, hour);
      return incentive;
    },
  };
}
