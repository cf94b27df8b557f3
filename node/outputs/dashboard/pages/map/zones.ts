/** Matches neighbourhoods, which the chain only numbers, to map outlines using their members' rounded locations. */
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
  const sum = outline.reduce(([x, y], point) => [x + point[0], y + point[1]] as const, [0, 0] as const);
  return [sum[0] / outline.length, sum[1] / outline.length];
}

export function zonesOf(members: readonly Located[]): Map<number, Zone> {
  const sums = new Map<number, { x: number; y: number; members: number }>();
  for (const { neighbourhood, latitudeMicroDeg, longitudeMicroDeg } of members) {
    const sum = sums.get(neighbourhood) ?? { x: 0, y: 0, members: 0 };
    sum.x += longitudeMicroDeg / 1000;
    sum.y += latitudeMicroDeg / 1000;
    sum.members++;
    sums.set(neighbourhood, sum);
  }
  const zones = new Map<number, Zone>();
  for (const [zone, { x, y, members: count }] of [...sums].sort(([a], [b]) => a - b)) {
    const centre = [x / count, y / count] as const;
    const area = nearest(centre);
    zones.set(zone, { name: area?.name ?? messages.map.zone(zone), area, centre, members: count });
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
