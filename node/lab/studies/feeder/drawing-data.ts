/** The contents of feeder.json: what the report draws of a feeder. */
import { calendarMs, stepsPerDay } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { Branch, CommunityFeeder } from '../../../inputs/feeder/network.ts';
import { findExtremes, roundFigure, type StepFigures } from './limits.ts';
import type { PowerFlow } from './power-flow.ts';

/** Longer runs are drawn by day. */
const MAX_DRAWN_STEPS = 750;

export interface DrawnBus {
  readonly name: string;
  /** Index of the bus that feeds it, which comes earlier; null for the source. */
  readonly parent: number | null;
  readonly fedBy: Branch['kind'] | null;
  /** Along the lines from the source. */
  readonly metres: number;
  readonly members: number;
  readonly voltagePu: number | null;
  /** Of the branch that feeds it. */
  readonly loading: number;
}

export type DrawnPeriod = ReturnType<typeof findExtremes> & {
  readonly startMs: number;
  readonly steps: number;
};

export interface FeederDrawing {
  readonly timeZone: string;
  /** Null if no step has a solution. */
  readonly worst: { readonly step: number; readonly time: string; readonly buses: DrawnBus[] } | null;
  readonly metered: DrawnPeriod[];
  /** Empty if unknown. */
  readonly unplanned: DrawnPeriod[];
}

/** Of the flow's last solution. */
export function describeBuses({ feeder, memberBuses }: CommunityFeeder, flow: PowerFlow): DrawnBus[] {
  const describe = (bus: number) => ({
    name: feeder.buses[bus]!.name,
    members: memberBuses.filter((own) => own === bus).length,
    voltagePu: Number.isNaN(flow.voltagesPu[bus]) ? null : roundFigure(flow.voltagesPu[bus]!),
    loading: roundFigure(flow.loadings[bus]!)!,
  });

  const drawn: DrawnBus[] = [{ ...describe(feeder.source), parent: null, fedBy: null, metres: 0 }];
  const places = new Map([[feeder.source, 0]]);
  for (const { bus, parent: above, branch } of feeder.tree) {
    const parent = places.get(above)!;
    const metres = roundFigure(drawn[parent]!.metres + branch.metres)!;
    places.set(bus, drawn.length);
    drawn.push({ ...describe(bus), parent, fedBy: branch.kind, metres });
  }

  return drawn;
}

export function thinSeries(genesis: Genesis, steps: readonly StepFigures[]): DrawnPeriod[] {
  const size = steps.length > MAX_DRAWN_STEPS ? stepsPerDay(genesis) : 1;

  return Array.from({ length: Math.ceil(steps.length / size) }, (_, i) => {
    const period = steps.slice(i * size, (i + 1) * size);
    return { startMs: calendarMs(genesis, period[0]!.step), steps: period.length, ...findExtremes(period) };
  });
}
