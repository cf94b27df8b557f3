/** A radial, balanced network, as a tree that starts at its source. */
import { listOf } from '../tables/table.ts';

const MAX_BUSES = 10_000;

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
}

export interface Network {
  readonly buses: readonly Bus[];
  readonly branches: readonly Branch[];
  readonly source: number;
  readonly sourceVoltagePu: number;
}

export interface Feeder extends Network {
  /** Every bus but the source, after its parent, with the branch between the two. */
  readonly tree: readonly { readonly bus: number; readonly parent: number; readonly branch: Branch }[];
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

/** Joins the buses in the order of the file, because the branch that was written last is the likeliest mistake. */
function refuseLoops({ buses, branches }: Network, fail: FeederFail): void {
  const groups = buses.map((_, bus) => bus);
  const findGroup = (start: number): number => {
    let bus = start;
    while (groups[bus] !== bus) bus = groups[bus] = groups[groups[bus]!]!;
    return bus;
  };

  for (const branch of branches) {
    const [from, to] = [findGroup(branch.from), findGroup(branch.to)];
    if (from === to) {
      const remedy = 'only radial feeders are supported; remove one branch of the loop, or open its switch';
      throw fail(`${branch.label} closes a loop`, remedy, branch);
    }
    groups[to] = from;
  }
}

/** Throws what `fail` returns for a loop, an island, or too many buses. */
export function arrangeFeeder(network: Network, fail: FeederFail): Feeder {
  const { buses, branches, source } = network;
  if (buses.length > MAX_BUSES) {
    throw fail(`has ${buses.length} buses, and the limit is ${MAX_BUSES}`, 'keep one feeder of the network');
  }
  refuseLoops(network, fail);

  const branchesAt = buses.map((): Branch[] => []);
  for (const branch of branches) for (const end of [branch.from, branch.to]) branchesAt[end]!.push(branch);

  const reached = new Set([source]);
  const tree: Feeder['tree'][number][] = [];
  for (const parent of reached) {
    for (const branch of branchesAt[parent]!) {
      const bus = branch.from === parent ? branch.to : branch.from;
      if (reached.has(bus)) continue;
      reached.add(bus);
      tree.push({ bus, parent, branch });
    }
  }

  const island = buses.filter((_, bus) => !reached.has(bus)).map(({ name }) => name);
  if (island.length > 0) {
    throw fail(
      `has an island: no path leads from bus "${buses[source]!.name}" to ${listOf(island)}`,
      'connect or remove these buses, and check the spelling of their names',
      branches.find(({ from }) => !reached.has(from)),
    );
  }
  if (tree.length === 0) throw fail('has no line or transformer', 'add the lines of the feeder');

  return { ...network, tree };
}
