/** Projects [longitude, latitude] in milli-degrees onto the map. */
import type { Located } from './zones.ts';

export const WIDTH = 440;
export const HEIGHT = 600;
const MARGIN = 70;
/** Map units per milli-degree of latitude: Turin fills the map, and no view is closer than about 6 km. */
const TURIN_SCALE = 4.7;
const MAX_SCALE = 10;
const TURIN_CENTRE = [7679, 45_062] as const;
const DOT_SPACING = 5;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

export type Coordinates = readonly [number, number];

export interface Projection {
  readonly centre: Coordinates;
  /** Whether all members lie on the drawing of Turin. */
  readonly isTurin: boolean;
  readonly widthKm: number;
  place(coordinates: Coordinates): { x: number; y: number };
}

const coordinatesOf = (member: Located): Coordinates => [
  member.longitudeMicroDeg / 1000,
  member.latitudeMicroDeg / 1000,
];

function centredOn(centre: Coordinates, scale: number, isTurin = false): Projection {
  const scaleX = scale * Math.cos((centre[1] * Math.PI) / 180_000);
  return {
    centre,
    isTurin,
    widthKm: (0.1112 * WIDTH) / scale,
    place: ([longitude, latitude]) => ({
      x: WIDTH / 2 + (longitude - centre[0]) * scaleX,
      y: HEIGHT / 2 - (latitude - centre[1]) * scale,
    }),
  };
}

/** The view of Turin if it holds every member, otherwise one fitted to the members. */
export function projectionOf(members: readonly Located[]): Projection {
  const all = members.map(coordinatesOf);
  const turin = centredOn(TURIN_CENTRE, TURIN_SCALE, true);
  if (all.map(turin.place).every(({ x, y }) => x >= 0 && x <= WIDTH && y >= 0 && y <= HEIGHT)) return turin;
  const longitudes = all.map(([x]) => x);
  const latitudes = all.map(([, y]) => y);
  const east = Math.max(...longitudes);
  const south = Math.min(...latitudes);
  const centre = [(Math.min(...longitudes) + east) / 2, (south + Math.max(...latitudes)) / 2] as const;
  const corner = centredOn(centre, 1).place([east, south]);
  const scaleFor = (size: number, edge: number) => (size / 2 - MARGIN) / (edge - size / 2);
  return centredOn(centre, Math.min(MAX_SCALE, scaleFor(WIDTH, corner.x), scaleFor(HEIGHT, corner.y)));
}

/** One point per member. Members with the same rounded location form a spiral around it. */
export function memberDots(members: readonly Located[], { place }: Projection): { x: number; y: number }[] {
  const counts = new Map<string, number>();
  return members.map(coordinatesOf).map((coordinates) => {
    const n = counts.get(String(coordinates)) ?? 0;
    counts.set(String(coordinates), n + 1);
    const { x, y } = place(coordinates);
    const radius = n === 0 ? 0 : DOT_SPACING * Math.sqrt(n + 1);
    return { x: x + radius * Math.cos(n * GOLDEN_ANGLE), y: y + radius * Math.sin(n * GOLDEN_ANGLE) };
  });
}

/** Such as `34.09° N, 117.44° W`. */
export function coordinatesText([longitude, latitude]: Coordinates): string {
  const degrees = (milli: number) => `${(Math.abs(milli) / 1000).toFixed(2)}°`;
  return `${degrees(latitude)} ${latitude < 0 ? 'S' : 'N'}, ${degrees(longitude)} ${longitude < 0 ? 'W' : 'E'}`;
}
