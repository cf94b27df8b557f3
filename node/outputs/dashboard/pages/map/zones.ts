/** Matches neighbourhoods, which the chain only numbers, to map outlines using their members' rounded locations. */

import { meanBy } from '../../../../platform/util/statistics.ts';
import { messages } from '../../messages.ts';
import { AREAS, type Area } from './turin.ts';

export interface Located {
  readonly neighbourhood: number;
  readonly latitudeMicroDeg: number;
  readonly longitudeMicroDeg: number;
}

export interface Zone {
  readonly name: string;
  readonly area: Area | null;
  /** Mean location of its members, [longitude, latitude] in milli-degrees. */
  readonly centre: readonly [number, number];
  readonly members: number;
}

/** Maximum distance between a neighbourhood's centre and its outline's centre, in milli-degrees. */
const REACH = 15;

/** [longitude, latitude] in milli-degrees. */
export function middleOf({ outline }: Area): readonly [number, number] {
  return [meanBy(outline, ([x]) => x), meanBy(outline, ([, y]) => y)];
}

export function zonesOf(members: readonly Located[]): Map<number, Zone> {
  const groups = Map.groupBy(members, ({ neighbourhood }) => neighbourhood);
  const zones = new Map<number, Zone>();
  for (const [zone, homes] of [...groups].sort(([a], [b]) => a - b)) {
    const centre = [
      meanBy(homes, (home) => home.longitudeMicroDeg / 1000),
      meanBy(homes, (home) => home.latitudeMicroDeg / 1000),
    ] as const;
    const area = nearest(centre);
    zones.set(zone, { name: area?.name ?? messages.map.zone(zone), area, centre, members: homes.length });
  }
  return zones;
}

function nearest([x, y]: readonly [number, number]): Area | null {
  let best: Area | null = null;
  let least = REACH;
  for (const area of AREAS) {
    const [ax, ay] = middleOf(area);
    const distance = Math.hypot(ax - x, ay - y);
    if (distance < least) {
      least = distance;
      best = area;
    }
  }
  return best;
}
