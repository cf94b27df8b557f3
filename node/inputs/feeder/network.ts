/** A radial, balanced network, as a tree that starts at its source. */

export interface Bus {
  readonly name: string;
  /** Nominal, line to line. */
  readonly volts: number;
}

export interface Branch {
  readonly kind: 'line' | 'transformer' | 'switch';
  /** With its kind, such as `line "corner" to "north"`. */
  readonly label: string;
  /** Indices of buses. */
  readonly from: number;
  readonly to: number;
  readonly metres: number;
  /** Per phase. These three are on the side of `to`. */
  readonly resistanceOhm: number;
  readonly reactanceOhm: number;
  readonly maxAmperes: number;
  /** The voltage at `to` over that at `from`, without load. */
  readonly ratio: number;
  /** A transformer's phase shift, which matters only beside a parallel one. */
  readonly shiftDegrees?: number;
}

/** What a transformer's core takes at a bus's nominal voltage. It grows with the square of the voltage. */
export interface IronLoss {
  readonly bus: number;
  readonly watts: number;
}

export interface Network {
  readonly buses: readonly Bus[];
  readonly branches: readonly Branch[];
  /** Null: unknown. */
  readonly ironLosses: readonly IronLoss[] | null;
  readonly source: number;
  readonly sourceVoltagePu: number;
}

export interface Feeder extends Network {
  /** Every bus but the source, after its parent, with the branch between the two. */
  readonly tree: readonly { readonly bus: number; readonly parent: number; readonly branch: Branch }[];
  /** The sets of branches that are one in the tree. */
  readonly parallel: readonly (readonly Branch[])[];
}

export interface CommunityFeeder {
  readonly feeder: Feeder;
  /** By member: the index of its bus. */
  readonly memberBuses: readonly number[];
  /** What the model leaves out or assumes. */
  readonly notes: readonly string[];
}

/** Returns the error for a fault of the network, or of one of its branches. */
export type FeederFail = (problem: string, remedy: string, branch?: Branch) => Error;

/** A transformer's series impedance and rated current, on the side that has `volts`. */
export function modelTransformer(
  volts: number,
  rating: { va: number; vkPercent: number; vkrPercent: number },
) {
  const { va, vkPercent, vkrPercent } = rating;
  const ohmPerPercent = volts ** 2 / va / 100;

  return {
    kind: 'transformer' as const,
    metres: 0,
    resistanceOhm: vkrPercent * ohmPerPercent,
    reactanceOhm: Math.sqrt(vkPercent ** 2 - vkrPercent ** 2) * ohmPerPercent,
    maxAmperes: va / volts / Math.sqrt(3),
  };
}
