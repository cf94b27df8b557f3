/** What a controller plug-in sees and returns: docs/guides/strategies.md. */

import type { Rng } from '../../../platform/util/rng.ts';
import type { UnitWatch } from './units.ts';

/** The home's forecast and expected prices for one step. */
export interface ControllerStep {
  readonly step: number;
  /** Local time at which the step starts, such as 17.25 for 17:15. */
  readonly hour: number;
  readonly loadWh: number;
  readonly pvWh: number;
  /** The community's tariff; trades between members lie between these two. */
  readonly buyMicroEurPerKwh: number;
  readonly sellMicroEurPerKwh: number;
  /** What the home expects to pay and earn, with its own tariff, local prices and announced incentives. */
  readonly importMicroEurPerKwh: number;
  readonly exportMicroEurPerKwh: number;
}

/** The step to decide. Its `loadWh` includes the planned charging of cars and water heaters. */
export interface ControllerView extends ControllerStep {
  /** Such as "p-0003". */
  readonly member: string;
  readonly stepMinutes: number;
  /** The most that the connection carries in a step. */
  readonly connectionWh: number;
  /** Null: the home has none. */
  readonly battery: {
    readonly capacityWh: number;
    /** Expected at the start of the step. */
    readonly storedWh: number;
    /** The most that it charges or discharges in a step. */
    readonly maxChargeWh: number;
  } | null;
  /** The other steps of the coming 24 hours. */
  readonly ahead: readonly ControllerStep[];
}

export interface ControllerOrder {
  /** `bid` buys, and `ask` sells. */
  readonly side: 'bid' | 'ask';
  readonly energyWh: number;
  readonly limitMicroEurPerKwh: number;
}

export interface ControllerCharge {
  /** Energy into the battery's terminals during the step; negative: out of them. */
  readonly chargeWh: number;
}

/**
 * A file for `--controller`. `battery` is called first, and the proposed order follows from its result.
 *
 * @group Plug-ins
 * @example
 * ```js
 * // Trades only half of what the planner proposes.
 * export default {
 *   name: 'cautious',
 *   order: (view, proposed) => proposed && { ...proposed, energyWh: Math.ceil(proposed.energyWh / 2) },
 * };
 * ```
 */
export interface Controller {
  readonly name?: string;
  order?(view: ControllerView, proposed: ControllerOrder | null, rng: Rng): ControllerOrder | null;
  battery?(view: ControllerView, proposed: ControllerCharge, rng: Rng): ControllerCharge;
}

export type ControllerMethod = 'order' | 'battery';

export interface ControllerTally {
  name: string;
  calls: number;
  /** Results that replaced the proposal, and those of them that a limit cut. */
  changed: number;
  limited: number;
  /** Calls that failed or gave a wrong result, so that the proposal applied. */
  fallbacks: number;
  firstFault: { member: string; step: number; message: string } | null;
  /** About limits or energies that seemed to have the wrong unit. They applied all the same. */
  unitWarning?: string | undefined;
}

/** A loaded controller, which several homes may share. */
export interface ControllerLink {
  readonly methods: readonly string[];
  readonly tally: ControllerTally;
  readonly units: UnitWatch;
  /** Throws if the call fails. */
  ask(
    method: ControllerMethod,
    view: ControllerView,
    proposed: unknown,
  ): { result: unknown; hasReadProposal: boolean };
}
