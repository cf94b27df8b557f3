/**
 * The input of every KPI: one delivered step of a community, member by member. It is independent of the source, which
 * may be a chain's receipts, a simulation or a user's table.
 */
import { accountName } from '../../../chain/protocol/accounts.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/**
 * A member's cost difference from the chain's prices in one step, caused by its own supplier's terms. Each amount
 * is added to the cost of the same name.
 */
export interface OffChain {
  readonly costNanoEur: bigint;
  readonly gridOnlyNanoEur: bigint;
  readonly standAloneNanoEur: bigint;
  readonly uncontrolledNanoEur: bigint;
  readonly nettedNanoEur: bigint;
  /** Received from a public scheme, such as Italy's. */
  readonly incentiveNanoEur: bigint;
}

/** One member in one step. Energies are whole Wh >= 0, except the deviation. */
export interface MemberStep {
  member: number;
  loadWh: number;
  pvWh: number;
  /** Into the battery, at its terminals. */
  chargedWh: number;
  /** Out of the battery, at its terminals. */
  dischargedWh: number;
  /** At the meter. */
  importWh: number;
  exportWh: number;
  /** Bilateral contracts with other members. */
  boughtContractWh: number;
  soldContractWh: number;
  /** The local auction, or the pool that replaces it. */
  boughtAuctionWh: number;
  soldAuctionWh: number;
  /** Netted with other members after metering. */
  nettedBoughtWh: number;
  nettedSoldWh: number;
  /** Bought from the grid through the aggregator. */
  boughtGridWh: number;
  soldGridWh: number;
  /** Paid (positive) or earned (negative) over all tiers; rewards, penalties, fees, refunds and `offChain` included. */
  costNanoEur: bigint;
  /** Metered minus contracted net injection; signed. */
  deviationWh: number;
  /** Net import without a community, planned and uncontrolled. Undefined: the metered flows are the baseline. */
  standAlone?: { readonly netWh: number; readonly uncontrolledWh: number } | undefined;
  offChain?: OffChain | undefined;
  /** Set for a substituted or catch-up reading, which shares nothing and has prices of its own. */
  inexact?: { gridOnlyNanoEur: bigint } | undefined;
}

/** One step of the whole community. */
export interface CommunityStep {
  step: number;
  /** Price that a member pays the grid. */
  gridBuyMicroEurPerKwh: number;
  /** Price that the grid pays a member. */
  gridSellMicroEurPerKwh: number;
  /** Every member once; the members of a series need not be the same in every step. */
  members: readonly MemberStep[];
  /** Change of the community fund: income minus payouts. */
  fundDeltaNanoEur: bigint;
  /** Rewards and refunds paid. Default: the fund's net loss. */
  fundOutNanoEur?: bigint;
  /** Agreed energy that both parties' meters cover; undefined where the receipts do not record it. */
  deliveredWh?: number | undefined;
  /** Fees on trades and charges on shared energy. */
  networkFeesNanoEur: bigint;
}

const ENERGIES = [
  'loadWh',
  'pvWh',
  'chargedWh',
  'dischargedWh',
  'importWh',
  'exportWh',
  'boughtContractWh',
  'soldContractWh',
  'boughtAuctionWh',
  'soldAuctionWh',
  'nettedBoughtWh',
  'nettedSoldWh',
  'boughtGridWh',
  'soldGridWh',
  'deviationWh',
] as const satisfies readonly (keyof MemberStep)[];

function invalid(message: string, details: Record<string, unknown>): WattmeshError {
  return new WattmeshError({
    code: 'KPI_INPUT_INVALID',
    message,
    remedy: 'Fix the input value: energy must be integer Wh >= 0 and prices integer microEUR/kWh.',
    details,
  });
}

/**
 * Checks the KPIs' preconditions: integer energies >= 0, integer prices, every member at most once per step.
 *
 * @throws {WattmeshError} code KPI_INPUT_INVALID, naming step, member and field
 */
export function checkCommunitySteps(steps: readonly CommunityStep[]): void {
  for (const { step, members, gridBuyMicroEurPerKwh, gridSellMicroEurPerKwh } of steps) {
    if (!Number.isSafeInteger(gridBuyMicroEurPerKwh) || !Number.isSafeInteger(gridSellMicroEurPerKwh)) {
      throw invalid(`step ${step}: a grid price is not an integer`, { step });
    }

    const seen = new Set<number>();
    for (const line of members) {
      const { member } = line;
      if (seen.has(member))
        throw invalid(`step ${step}: duplicate member ${accountName(member)}`, { step, member });
      seen.add(member);

      for (const field of ENERGIES) {
        const wh = line[field];
        if (Number.isSafeInteger(wh) && (wh >= 0 || field === 'deviationWh')) continue;
        throw invalid(`step ${step}, ${accountName(member)}: ${field} is ${wh}`, { step, member, field });
      }
    }
  }
}

/** Adds integers exactly, however large the sum; every operand must be a safe integer. */
export interface ExactSum {
  add(value: number): void;
  addBig(value: bigint): void;
  addProduct(a: number, b: number): void;
  total(): bigint;
}

/** An exact sum that uses plain numbers while they are safe. */
export function createExactSum(): ExactSum {
  let carried = 0n;
  let small = 0;

  const add = (value: number) => {
    const next = small + value;
    if (Number.isSafeInteger(next)) {
      small = next;
    } else {
      carried += BigInt(small);
      small = value;
    }
  };

  return {
    add,
    addBig: (value) => {
      carried += value;
    },
    addProduct: (a, b) => {
      const product = a * b;
      if (Number.isSafeInteger(product)) add(product);
      else carried += BigInt(a) * BigInt(b);
    },
    total: () => carried + BigInt(small),
  };
}

/** Exact sum of a quantity in Wh over all members and steps. */
export function sumWh(
  steps: readonly CommunityStep[],
  energyWh: (line: MemberStep, step: CommunityStep) => number,
): bigint {
  const sum = createExactSum();
  for (const step of steps) for (const line of step.members) sum.add(energyWh(line, step));
  return sum.total();
}

/** The quotient as a float; null where the divisor is 0. */
export function ratioOf(dividend: bigint, divisor: bigint): number | null {
  return divisor === 0n ? null : Number(dividend) / Number(divisor);
}

export function absolute(value: bigint): bigint {
  return value < 0n ? -value : value;
}
