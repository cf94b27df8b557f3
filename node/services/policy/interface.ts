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
  /** Of this step, before the policy's decision; negative for income. */
  readonly cost: number;
  /** The member cannot trade in steps below this one. Includes decisions on earlier steps once they are in a block. */
  readonly suspendedUntilStep: number;
}

export interface PolicyStep {
  readonly step: number;
  /** Start of the step: UTC milliseconds, and the local hour. */
  readonly startMs: number;
  readonly hour: number;
  readonly gridBuyPerKwh: number;
  readonly gridSellPerKwh: number;
  /** The fund's current balance. Rewards are paid from it and from this decision's penalties. */
  readonly fund: number;
  /** Without members who have left or been expelled. */
  readonly members: readonly PolicyMember[];
}

/** A member's rewards, and its penalties, may each total at most 10 per step. */
export interface PolicyDecision {
  readonly rewards?: readonly { readonly member: string; readonly amount: number }[];
  readonly penalties?: readonly { readonly member: string; readonly amount: number }[];
  /** For 1 to 672 steps, from the next step that clears. */
  readonly suspensions?: readonly { readonly member: string; readonly steps: number }[];
  readonly expulsions?: readonly { readonly member: string }[];
}

/** The default export of a file for `--policy`: docs/guides/policies.md. */
export interface RegulatorPolicy {
  readonly name?: string;
  /** Called once per settled step, in order. Return `{}` to do nothing. */
  decide(step: PolicyStep): PolicyDecision | Promise<PolicyDecision>;
}
