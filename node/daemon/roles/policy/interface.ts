/** The public interface of a regulator policy file. Money is in units of the community's currency. */

/** One household in a settled step. */
export interface PolicyMember {
  /** Such as `p-0003`. */
  readonly id: string;
  readonly neighbourhood: number;
  readonly pvWp: number;
  readonly batteryWh: number;
  readonly importWh: number;
  readonly exportWh: number;
  /** The reading is an estimate, or covers earlier missed steps too. */
  readonly isEstimated: boolean;
  /** Agreed with other members before delivery, by contract or auction. */
  readonly boughtWh: number;
  readonly soldWh: number;
  /** The part of the agreed energy that both parties' meters confirm. */
  readonly deliveredWh: number;
  /** Metered energy that came from or went to other members, agreed or not. */
  readonly sharedWh: number;
  readonly gridBoughtWh: number;
  readonly gridSoldWh: number;
  /** Cost of this step before the policy's decision; negative for income. */
  readonly cost: number;
  /** The member cannot trade in steps below this one. Includes decisions on earlier steps once they are in a block. */
  readonly suspendedUntilStep: number;
}

/** Levies and the reward of one step, per kWh: from 0 to 1, times the currency's scale. A missing amount is 0. */
export interface PolicyIncentive {
  readonly step: number;
  /** Charged on metered import and export that was not shared. */
  readonly importLevyPerKwh?: number;
  readonly exportLevyPerKwh?: number;
  /** Paid to each member on its own shared energy, imported or exported. */
  readonly sharedRewardPerKwh?: number;
}

/** A step that incentives can still be announced for. */
export interface UpcomingStep {
  readonly step: number;
  /** Start of the step: UTC milliseconds, the local hour, and the local weekday from 1 (Monday) to 7. */
  readonly startMs: number;
  readonly hour: number;
  readonly weekday: number;
  /** Prices that follow the wholesale market, and the caps, assume its last price. */
  readonly gridBuyPerKwh: number;
  readonly gridSellPerKwh: number;
  /** Settlement reduces higher rates to these. */
  readonly maxExportLevyPerKwh: number;
  readonly maxSharedRewardPerKwh: number;
  /** The chain's entry for the step, or null. */
  readonly announced: Required<PolicyIncentive> | null;
}

export interface PolicyOutlook {
  /** Two days, from the first step that is not open for orders. Empty before protocol 7. */
  readonly upcoming: readonly UpcomingStep[];
}

export interface PolicyStep extends PolicyOutlook {
  readonly step: number;
  /** Start of the step: UTC milliseconds, and the local hour. */
  readonly startMs: number;
  readonly hour: number;
  readonly gridBuyPerKwh: number;
  readonly gridSellPerKwh: number;
  /** The fund's current balance. Rewards are paid from it and from this decision's penalties. */
  readonly fund: number;
  /** Excludes members who have left or been expelled. */
  readonly members: readonly PolicyMember[];
}

interface PolicySanction {
  readonly member: string;
  /** Shown in the report and the regulator's log, up to 200 characters. It stays off the chain. */
  readonly reason?: string;
}

/** A member's rewards, and its penalties, may each total at most 10 per step, times the currency's scale. */
export interface PolicyDecision {
  readonly rewards?: readonly { readonly member: string; readonly amount: number }[];
  readonly penalties?: readonly { readonly member: string; readonly amount: number }[];
  /**
   * For 1 to 672 whole steps without a trade between homes. Where homes negotiate, the suspension also covers the steps
   * before those that are open for orders, in which earlier contracts stand; it lasts at most 672 steps in all.
   */
  readonly suspensions?: readonly (PolicySanction & { readonly steps: number })[];
  readonly expulsions?: readonly PolicySanction[];
  /** Each replaces the announcement for its step. Steps outside `upcoming` are skipped and reported. */
  readonly incentives?: readonly PolicyIncentive[];
}

type Announcement = Pick<PolicyDecision, 'incentives'>;

/**
 * The default export of a file for `--policy`: docs/guides/policies.md.
 *
 * @group Plug-ins
 * @example
 * ```js
 * // Charges 0.01 to each home that sells to the grid in a step.
 * export default {
 *   name: 'grid-fee',
 *   decide: ({ members }) => ({
 *     penalties: members.filter((home) => home.gridSoldWh > 0).map(({ id }) => ({ member: id, amount: 0.01 })),
 *   }),
 * };
 * ```
 */
export interface RegulatorPolicy {
  readonly name?: string;
  /** What the policy aims to change. It leads the summary and the report; default: grid import. */
  readonly measure?:
    | 'grid-import'
    | 'local-share'
    | 'traded-energy'
    | 'peak-import'
    | 'self-consumption'
    | 'cost'
    | 'rush-hours';
  /** Called once when the run or the node starts, so that incentives need not wait for a settled step. */
  onStart?(outlook: PolicyOutlook): Announcement | Promise<Announcement>;
  /** Called once per settled step, in order. Return `{}` to do nothing. */
  decide(step: PolicyStep): PolicyDecision | Promise<PolicyDecision>;
}
