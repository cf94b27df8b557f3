/** A month of one home with a register beside its values: behind a transformer, rounded, and with an outage. */
import * as fc from 'fast-check';
import { createRng } from '../../../../platform/util/rng.ts';
import { isIn, JUNE, kwh, range } from './flat.ts';

export const meters = fc.record({
  home: fc.constantFrom('flat', 'car', 'roof', 'roof and car'),
  noise: fc.integer({ min: 1, max: 1_000_000 }),
  factor: fc.constantFrom(1, 5, 20, 40, 100),
  digitWh: fc.constantFrom(1, 100, 1000),
  /** What the register counts, and whether its heading says so. */
  register: fc.constantFrom('import', 'export'),
  isNamed: fc.boolean(),
  stamp: fc.constantFrom('Start', 'End'),
});

export const outages = fc.record({
  from: fc.integer({ min: 72, max: 300 }),
  hours: fc.constantFrom(72, 144, 240, 400),
  /** Whether the portal repeats the register's last reading meanwhile. */
  isStale: fc.boolean(),
});

type Meter = typeof meters extends fc.Arbitrary<infer T> ? T : never;

interface Outage {
  from: number;
  hours: number;
  isStale: boolean;
}

const NO_OUTAGE: Outage = { from: 0, hours: 0, isStale: false };

/** The net flow of each hour, in Wh. */
function listFlows({ home, noise }: Meter): number[] {
  const rng = createRng(BigInt(noise));
  const draws = range(0, JUNE + 60).map(() => rng.below(1000));
  const share = (i: number) => draws[i]! / 1000;

  return range(0, JUNE).map((hour) => {
    const day = Math.floor(hour / 24);
    const time = hour % 24;
    const isCharging = home.includes('car') && isIn(time, [18, 20]) && share(JUNE + day) < 0.3;
    const sun = home.includes('roof') ? Math.max(0, Math.sin(((time - 6) / 12) * Math.PI)) : 0;
    const roofWh = 4000 * sun * share(JUNE + 30 + day);
    return Math.round(100 + 500 * share(hour) + (isCharging ? 11_000 : 0) - roofWh);
  });
}

/** The file, and what is true of the direction that its register counts. */
export function writeMeter(meter: Meter, { from, hours, isStale }: Outage = NO_OUTAGE) {
  const { factor, digitWh, noise, stamp } = meter;
  const hasRoof = meter.home.includes('roof');
  const isExport = hasRoof && meter.register === 'export';
  const flows = listFlows(meter);
  const isLost = (hour: number) => isIn(hour, [from, from + hours]);

  const counts = [5_000_000 * factor + ((noise * 7919) % (factor * digitWh))];
  for (const wh of flows) counts.push(counts.at(-1)! + Math.max(0, isExport ? -wh : wh));

  const rows = flows.map((wh, hour) => {
    const at = stamp === 'End' ? hour + 1 : hour;
    const count = counts[isStale && isLost(at - 1) ? from : at]!;
    const values = (hasRoof ? [wh, -wh] : [wh]).map((own) => (isLost(hour) ? 0 : Math.max(0, own)));
    const reading = Math.floor(count / factor / digitWh) * digitWh;
    return [new Date(Date.UTC(2026, 5, 1, at)).toISOString(), ...[reading, ...values].map(kwh)].join();
  });

  const name = meter.isNamed ? `${isExport ? 'Export' : 'Import'} meter reading` : 'Meter reading';
  const header = `${stamp},${name} (kWh),Import (kWh)${hasRoof ? ',Export (kWh)' : ''}`;
  return {
    file: [header, ...rows].join('\n'),
    /** What the operator must say about it. */
    options: { registerFactor: factor, registerDirection: isExport ? 'export' : 'import' },
    field: isExport ? ('exportWh' as const) : ('importWh' as const),
    trueWh: counts.at(-1)! - counts[0]!,
    lostWh: counts[from + hours]! - counts[from]!,
  };
}
