/**
 * The power flow of a radial, balanced feeder, by backward and forward sweeps. Voltages are relative to each bus's
 * voltage without load, which removes the transformers' ratios; currents are then in volt-amperes.
 */
import type { Feeder, IronLoss } from '../../../inputs/feeder/network.ts';
import { sumBy } from '../../../platform/util/sums.ts';

const TOLERANCE_PU = 1e-9;
/** The sweeps slow down near the largest load that has a solution. */
const MAX_SWEEPS = 1000;
/** A lower voltage means that the sweeps are collapsing. */
const MIN_VOLTAGE_PU = 0.2;

export interface FlowFigures {
  /** Of lines and transformers' windings. */
  lossW: number;
  lowestVoltagePu: number;
  highestVoltagePu: number;
  /** Current over rated current; null if the feeder has no such element. */
  highestLineLoading: number | null;
  transformerLoading: number | null;
  /** Of transformers' cores, and not part of `lossW`. Null: unknown. */
  ironLossW: number | null;
}

export interface PowerFlow {
  /** Takes the power that each connection draws. Null: no solution. */
  solve(watts: ArrayLike<number>, vars?: ArrayLike<number>): FlowFigures | null;
  /** Of the last solution, by bus. NaN for the side of a transformer that the source holds at its voltage. */
  readonly voltagesPu: Float64Array;
  /** The same for the branch that feeds each bus. */
  readonly loadings: Float64Array;
}

/** Nodes come after their parents, and node 0 is the source. */
interface Circuit {
  readonly parents: Int32Array;
  readonly resistances: Float64Array;
  readonly reactances: Float64Array;
  /** The node of each connection. */
  readonly connections: Int32Array;
  readonly volts: { readonly re: Float64Array; readonly im: Float64Array };
  readonly currents: { readonly re: Float64Array; readonly im: Float64Array };
}

interface Section {
  readonly parent: number;
  readonly resistance: number;
  readonly reactance: number;
}

function createCircuit(sections: readonly Section[], connections: readonly number[]): Circuit {
  const complex = () => ({ re: new Float64Array(sections.length), im: new Float64Array(sections.length) });

  return {
    parents: Int32Array.from(sections, ({ parent }) => parent),
    resistances: Float64Array.from(sections, ({ resistance }) => resistance),
    reactances: Float64Array.from(sections, ({ reactance }) => reactance),
    connections: Int32Array.from(connections),
    volts: complex(),
    currents: complex(),
  };
}

/** Drops dead ends and joins sections in series, which changes no current: 907 nodes with 55 homes become 110. */
function reduceCircuit(sections: readonly Section[], connections: readonly number[]): Circuit {
  const connected = new Set(connections);
  const usedChildren = sections.map(() => 0);
  for (let node = sections.length - 1; node > 0; node--) {
    if (connected.has(node) || usedChildren[node]! > 0) usedChildren[sections[node]!.parent]!++;
  }

  const start: Section = { parent: 0, resistance: 0, reactance: 0 };
  const kept = [start];
  /** By node: the path to it from the nearest kept node. */
  const paths = [start];
  for (const [node, { parent, resistance, reactance }] of [...sections.entries()].slice(1)) {
    const above = paths[parent]!;
    const path = {
      ...above,
      resistance: above.resistance + resistance,
      reactance: above.reactance + reactance,
    };
    const isKept = connected.has(node) || usedChildren[node]! > 1;
    paths.push(isKept ? { ...start, parent: kept.push(path) - 1 } : path);
  }

  return createCircuit(
    kept,
    connections.map((node) => paths[node]!.parent),
  );
}

/** Sums the currents that the connections draw at the voltages of `known`. False if one of those has collapsed. */
function sweepBackward(
  circuit: Circuit,
  known: Circuit,
  watts: ArrayLike<number>,
  vars?: ArrayLike<number>,
): boolean {
  const { parents, connections } = circuit;
  const { re, im } = circuit.currents;
  re.fill(0);
  im.fill(0);

  for (let i = 0; i < connections.length; i++) {
    const voltsRe = known.volts.re[known.connections[i]!]!;
    const voltsIm = known.volts.im[known.connections[i]!]!;
    const square = voltsRe * voltsRe + voltsIm * voltsIm;
    if (!(square > MIN_VOLTAGE_PU ** 2)) return false;

    const reactive = vars === undefined ? 0 : vars[i]!;
    re[connections[i]!]! += (watts[i]! * voltsRe + reactive * voltsIm) / square;
    im[connections[i]!]! += (watts[i]! * voltsIm - reactive * voltsRe) / square;
  }

  for (let node = parents.length - 1; node > 0; node--) {
    re[parents[node]!]! += re[node]!;
    im[parents[node]!]! += im[node]!;
  }
  return true;
}

/** Sets the voltages from the currents, and returns a bound on the largest change. */
function sweepForward({ parents, resistances, reactances, volts, currents }: Circuit): number {
  const { re, im } = volts;
  let change = 0;
  re[0] = 1;

  for (let node = 1; node < parents.length; node++) {
    const currentRe = currents.re[node]!;
    const currentIm = currents.im[node]!;
    const nextRe = re[parents[node]!]! - resistances[node]! * currentRe + reactances[node]! * currentIm;
    const nextIm = im[parents[node]!]! - resistances[node]! * currentIm - reactances[node]! * currentRe;
    change = Math.max(change, Math.abs(nextRe - re[node]!) + Math.abs(nextIm - im[node]!));
    re[node] = nextRe;
    im[node] = nextIm;
  }
  return change;
}

function converge(circuit: Circuit, watts: ArrayLike<number>, vars?: ArrayLike<number>): boolean {
  circuit.volts.re.fill(1);
  circuit.volts.im.fill(0);

  for (let sweep = 0; sweep < MAX_SWEEPS; sweep++) {
    if (!sweepBackward(circuit, circuit, watts, vars)) return false;
    if (sweepForward(circuit) < TOLERANCE_PU) return true;
  }
  return false;
}

/** The feeder's buses as nodes, with the factors that turn their voltages and currents into results. */
function listNodes({ buses, tree, source, sourceVoltagePu }: Feeder) {
  const hasTransformer = tree.some(({ branch }) => branch.kind === 'transformer');
  const nodeOf = new Map([[source, 0]]);
  const nodes = [
    {
      bus: source,
      parent: 0,
      resistance: 0,
      reactance: 0,
      isTransformer: false,
      noLoadVolts: sourceVoltagePu * buses[source]!.volts,
      voltageFactor: hasTransformer ? Number.NaN : sourceVoltagePu,
      loadingFactor: 0,
    },
  ];

  for (const { bus, parent, branch } of tree) {
    const above = nodes[nodeOf.get(parent)!]!;
    const noLoadVolts = above.noLoadVolts * (bus === branch.to ? branch.ratio : 1 / branch.ratio);
    const ratedSideVolts = bus === branch.to ? noLoadVolts : above.noLoadVolts;
    const isAtSource = branch.kind === 'switch' && Number.isNaN(above.voltageFactor);

    nodeOf.set(bus, nodes.length);
    nodes.push({
      bus,
      parent: nodeOf.get(parent)!,
      resistance: branch.resistanceOhm / ratedSideVolts ** 2,
      reactance: branch.reactanceOhm / ratedSideVolts ** 2,
      isTransformer: branch.kind === 'transformer',
      noLoadVolts,
      voltageFactor: isAtSource ? Number.NaN : noLoadVolts / buses[bus]!.volts,
      loadingFactor: 1 / (Math.sqrt(3) * ratedSideVolts * branch.maxAmperes),
    });
  }

  return { nodes, nodeOf, hasTransformer, hasLine: tree.some(({ branch }) => branch.kind === 'line') };
}

/** `connectionBuses` are the buses at which power is drawn; several may be the same. */
export function createPowerFlow(feeder: Feeder, connectionBuses: readonly number[]): PowerFlow {
  const { nodes, nodeOf, hasTransformer, hasLine } = listNodes(feeder);
  const connections = connectionBuses.map((bus) => nodeOf.get(bus)!);
  const whole = createCircuit(nodes, connections);
  const reduced = reduceCircuit(nodes, connections);
  const voltagesPu = new Float64Array(nodes.length);
  const loadings = new Float64Array(nodes.length);

  function measureIronLoss({ bus, watts }: IronLoss): number {
    const node = nodeOf.get(bus)!;
    const volts = nodes[node]!.noLoadVolts * Math.hypot(whole.volts.re[node]!, whole.volts.im[node]!);
    return watts * (volts / feeder.buses[bus]!.volts) ** 2;
  }

  function measure(): FlowFigures {
    const { volts, currents } = whole;
    let lossW = 0;
    let lowest = Number.POSITIVE_INFINITY;
    let highest = 0;
    let line = 0;
    let transformer = 0;

    for (let node = 0; node < nodes.length; node++) {
      const { bus, resistance, isTransformer, voltageFactor, loadingFactor } = nodes[node]!;
      const squaredCurrent = currents.re[node]! ** 2 + currents.im[node]! ** 2;
      const voltage = voltageFactor * Math.sqrt(volts.re[node]! ** 2 + volts.im[node]! ** 2);
      const loading = loadingFactor * Math.sqrt(squaredCurrent);
      voltagesPu[bus] = voltage;
      loadings[bus] = loading;

      lossW += resistance * squaredCurrent;
      if (voltage < lowest) lowest = voltage;
      if (voltage > highest) highest = voltage;
      if (isTransformer) transformer = Math.max(transformer, loading);
      else line = Math.max(line, loading);
    }

    return {
      lossW,
      lowestVoltagePu: lowest,
      highestVoltagePu: highest,
      highestLineLoading: hasLine ? line : null,
      transformerLoading: hasTransformer ? transformer : null,
      ironLossW: feeder.ironLosses && sumBy(feeder.ironLosses, measureIronLoss),
    };
  }

  return {
    voltagesPu,
    loadings,
    solve(watts, vars) {
      if (!converge(reduced, watts, vars)) return null;

      sweepBackward(whole, reduced, watts, vars);
      sweepForward(whole);
      return measure();
    },
  };
}
