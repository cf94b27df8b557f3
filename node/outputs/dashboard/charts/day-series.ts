/** The series of the chart of energy by step. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { COLOURS } from '../../charts/palette.ts';
import { splitDemand } from '../../charts/tiers.ts';
import { messages } from '../messages.ts';

export type Day = Result<'community_getOverview'>['day'];

export interface DaySeries {
  readonly name: string;
  readonly colour: string;
  /** Bars are stacked in their order, away from zero. */
  readonly shape: 'bar' | 'line';
  /** Wh; null if unknown. */
  value(row: Day[number]): number | null;
}

const names = messages.outcome.series;

function createTier(part: keyof ReturnType<typeof splitDemand>, colour: string): DaySeries {
  return {
    name: names[part],
    colour,
    shape: 'bar',
    value({ tiers, sharedWh, gridWh }) {
      if (sharedWh === null || gridWh === null || (part === 'own' && tiers?.ownWh === null)) return null;
      return splitDemand({ ownWh: tiers?.ownWh ?? 0, p2pWh: tiers?.p2pWh ?? 0, sharedWh, gridWh })[part];
    },
  };
}

/** What a home gave to its neighbours lies below zero, like its export. */
function signShared({ sharedWh, netImportWh = 0 }: Day[number]): number | null {
  return sharedWh && netImportWh < 0 ? -sharedWh : sharedWh;
}

const GRID = [createTier('imported', COLOURS.gridImport), createTier('exported', COLOURS.gridExport)];

export const DAY_VIEWS: Record<'sources' | 'homes', readonly DaySeries[]> = {
  sources: [
    createTier('own', COLOURS.solar),
    createTier('p2p', COLOURS.p2p),
    createTier('market', COLOURS.auction),
    ...GRID,
  ],
  homes: [
    { name: names.shared, colour: COLOURS.shared, shape: 'bar', value: signShared },
    ...GRID,
    { name: names.load, colour: COLOURS.load, shape: 'line', value: (row) => row.loadWh },
    { name: names.pv, colour: COLOURS.solar, shape: 'line', value: (row) => row.pvWh },
    { name: names.battery, colour: COLOURS.battery, shape: 'line', value: (row) => row.batteryWh },
  ],
};

/** Where each series starts and ends in one step; null where it is unknown. */
export function stackStep(
  series: readonly DaySeries[],
  row: Day[number],
): ({ fromWh: number; toWh: number } | null)[] {
  const ends = { above: 0, below: 0 };

  return series.map(({ shape, value }) => {
    const wh = value(row);
    if (wh === null) return null;
    if (shape === 'line') return { fromWh: 0, toWh: wh };

    const side = wh < 0 ? 'below' : 'above';
    const fromWh = ends[side];
    ends[side] += wh;
    return { fromWh, toWh: ends[side] };
  });
}
