/** A dot per member and an arrow per flow, over the outlines of Turin for a community there. Loads no tiles. */

import { memo, useMemo } from 'react';
import { useDisplayName } from '../../app/names.ts';
import { energy } from '../../format.ts';
import { messages } from '../../messages.ts';
import type { Member } from '../../rpc/members.ts';
import type { ZoneFlow } from './flows.ts';
import {
  type Coordinates,
  coordinatesText,
  HEIGHT,
  memberDots,
  type Projection,
  projectionOf,
  WIDTH,
} from './projection.ts';
import { AREAS, RIVER } from './turin.ts';
import { middleOf, type Zone } from './zones.ts';

const points = (outline: readonly Coordinates[], { place }: Projection) =>
  outline
    .map(place)
    .map(({ x, y }) => `${x.toFixed(1)},${y.toFixed(1)}`)
    .join(' ');

export function CommunityMap(given: {
  members: readonly Member[];
  zones: ReadonlyMap<number, Zone>;
  flows: readonly ZoneFlow[];
  chosen: number | null;
  onChoose: (zone: number | null) => void;
}) {
  const { members, zones, flows, chosen, onChoose } = given;
  const projection = useMemo(() => projectionOf(members), [members]);
  const most = Math.max(1, ...flows.map(({ energyWh }) => energyWh));
  return (
    <figure className="chart">
      <svg className="map" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={messages.map.picture}>
        <defs>
          <marker
            id="head"
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerUnits="userSpaceOnUse"
            markerWidth="11"
            markerHeight="11"
            orient="auto"
          >
            <path d="M0,0 L8,4 L0,8 z" />
          </marker>
        </defs>
        <Backdrop zones={zones} projection={projection} />
        <Members members={members} projection={projection} />
        {flows.map((flow) => (
          <FlowArrow
            key={`${flow.from}>${flow.to}`}
            flow={flow}
            zones={zones}
            most={most}
            projection={projection}
          />
        ))}
        {[...zones].map(([zone, { area, name, centre, members: count }]) => (
          <text
            key={zone}
            {...projection.place(area === null ? centre : middleOf(area))}
            dy={area === null ? -12 - 5 * Math.sqrt(count) : 0}
            textAnchor="middle"
            className={zone === chosen ? 'chosen' : undefined}
          >
            {name}
          </text>
        ))}
      </svg>
      <figcaption>{messages.map.caption}</figcaption>
      <p className="steps">
        {[...zones].map(([zone, { name, members: count }]) => (
          <button
            key={zone}
            type="button"
            aria-pressed={zone === chosen}
            onClick={() => onChoose(zone === chosen ? null : zone)}
          >
            {name} ({count})
          </button>
        ))}
      </p>
    </figure>
  );
}

function Backdrop({ zones, projection }: { zones: ReadonlyMap<number, Zone>; projection: Projection }) {
  if (!projection.isTurin) {
    return (
      <>
        <rect className="area" width={WIDTH} height={HEIGHT} />
        <text
          x={WIDTH / 2}
          y={HEIGHT - 14}
          textAnchor="middle"
        >{`${coordinatesText(projection.centre)} · ↔ ${Math.round(projection.widthKm)} km`}</text>
      </>
    );
  }
  const used = new Set([...zones.values()].map(({ area }) => area?.name));
  return (
    <>
      {' '}
      <polyline className="river" points={points(RIVER, projection)} />
      {[...AREAS]
        .sort((a, b) => Number(used.has(a.name)) - Number(used.has(b.name)))
        .map((area) => (
          <polygon
            key={area.name}
            className={used.has(area.name) ? 'area used' : 'area'}
            points={points(area.outline, projection)}
          >
            <title>{area.name}</title>
          </polygon>
        ))}
    </>
  );
}

/** Memoised, so that a thousand dots are not redrawn for every new block. */
const Members = memo(({ members, projection }: { members: readonly Member[]; projection: Projection }) => {
  const displayName = useDisplayName();
  return memberDots(members, projection).map(({ x, y }, i) => {
    const { id, pvWp } = members[i]!;
    return (
      <circle key={id} className={pvWp > 0 ? 'sun' : 'plain'} cx={x} cy={y} r={3.2}>
        <title>{displayName(id)}</title>
      </circle>
    );
  });
});

function FlowArrow(given: {
  flow: ZoneFlow;
  zones: ReadonlyMap<number, Zone>;
  most: number;
  projection: Projection;
}) {
  const { flow, zones, most, projection } = given;
  const from = zones.get(flow.from);
  const to = zones.get(flow.to);
  if (from === undefined || to === undefined || flow.from === flow.to) return null;
  const start = projection.place(from.centre);
  const end = projection.place(to.centre);
  // Curved, so that opposite flows between two zones do not overlap.
  const bend = {
    x: (start.x + end.x) / 2 + (end.y - start.y) / 5,
    y: (start.y + end.y) / 2 - (end.x - start.x) / 5,
  };
  return (
    <path
      className="arrow"
      d={`M${start.x},${start.y} Q${bend.x},${bend.y} ${end.x},${end.y}`}
      strokeWidth={1 + (5 * flow.energyWh) / most}
      markerEnd="url(#head)"
    >
      <title>{`${from.name} → ${to.name}: ${energy(flow.energyWh)}`}</title>
    </path>
  );
}
