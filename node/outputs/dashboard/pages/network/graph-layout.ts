/** Places a network's nodes: one circle for each group, and below them a row of the nodes that are in none. */

export interface Place {
  readonly x: number;
  readonly y: number;
  readonly radius: number;
}

export interface GraphLayout {
  readonly places: Map<string, Place>;
  /** The frame of each group. */
  readonly frames: { x: number; y: number; width: number; height: number }[];
}

/** Sizes in em. */
const MAX_RADIUS = 1.2;
const GAP = 0.6;
const TITLE_HEIGHT = 1.4;
/** A stopped node has its state below it. */
const LABEL_HEIGHT = 1.3;
const ROW_HEIGHT = 3.8;
/** A group with more nodes has its miners on an inner ring. */
const MAX_ON_ONE_RING = 20;

function placeOnRing(names: readonly string[], centre: Omit<Place, 'radius'>, outer: number, em: number) {
  // Neighbours keep a quarter of their diameter between them.
  const share = 0.8 * Math.sin(Math.PI / Math.max(2, names.length));
  const radius = Math.min(MAX_RADIUS * em, (outer * share) / (1 + share));
  const ring = names.length === 1 ? 0 : outer - radius;

  return names.map((name, i): [string, Place] => {
    const angle = (2 * Math.PI * i) / names.length;
    return [name, { x: centre.x + ring * Math.sin(angle), y: centre.y - ring * Math.cos(angle), radius }];
  });
}

export function layOutGraph(
  nodes: { groups: readonly (readonly string[])[]; apart: readonly string[]; miners: ReadonlySet<string> },
  { width, height, em }: { width: number; height: number; em: number },
): GraphLayout {
  const { groups, apart, miners } = nodes;
  const rowHeight = apart.length === 0 ? 0 : ROW_HEIGHT * em;
  const columns = Math.ceil(Math.sqrt(groups.length));
  const gap = GAP * em;
  const cell = {
    width: (width + gap) / columns,
    height: (height - rowHeight + gap) / Math.ceil(groups.length / columns),
  };

  const frames = groups.map((_, i) => ({
    x: (i % columns) * cell.width,
    y: Math.floor(i / columns) * cell.height,
    width: cell.width - gap,
    height: cell.height - gap,
  }));

  const grouped = groups.flatMap((names, i) => {
    const frame = frames[i]!;
    const title = groups.length > 1 ? TITLE_HEIGHT * em : 0;
    const centre = { x: frame.x + frame.width / 2, y: frame.y + (frame.height + title) / 2 };
    const outer = Math.min(frame.width / 2 - gap, (frame.height - title) / 2 - LABEL_HEIGHT * em);

    const inner = names.length > MAX_ON_ONE_RING ? names.filter((name) => miners.has(name)) : [];
    const rest = names.filter((name) => !inner.includes(name));
    return [...placeOnRing(rest, centre, outer, em), ...placeOnRing(inner, centre, 0.64 * outer, em)];
  });

  const step = Math.min(ROW_HEIGHT * em * 1.4, width / Math.max(1, apart.length));
  const row = apart.map((name, i): [string, Place] => [
    name,
    {
      x: width / 2 + (i - (apart.length - 1) / 2) * step,
      y: height - 2.3 * em,
      radius: Math.min(MAX_RADIUS * em, 0.4 * step),
    },
  ]);
  return { places: new Map([...grouped, ...row]), frames };
}
