/** Says how a member's energy of a month differs from what was billed. */
import { kwhText } from '../reports/format.ts';
import type { Energy } from './model/totals.ts';

const QUANTITIES = ['import', 'export', 'received', 'supplied'] as const;

/** Such as "import 12.000 kWh, now 9.500"; undefined if no total differs. */
export function describeEnergyChange(before: Energy, after: Energy): string | undefined {
  const changes = QUANTITIES.flatMap((name) => {
    const billedWh = before[`${name}Wh`];
    const wh = after[`${name}Wh`];
    return billedWh === wh ? [] : `${name} ${kwhText(billedWh)} kWh, now ${kwhText(wh)}`;
  });
  return changes.length === 0 ? undefined : changes.join('; ');
}
