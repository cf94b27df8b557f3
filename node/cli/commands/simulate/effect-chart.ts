/** Writes the before-and-after chart of a policy file. */

import { makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import type { Summary } from '../../../outputs/reports/chain/summary.ts';

/** Returns the paths written. The report saves the chart of any policy under figures/. */
export async function writeEffectChart(
  folder: string,
  { customPolicy, regulator }: Pick<Summary, 'customPolicy' | 'regulator'>,
): Promise<string[]> {
  if (customPolicy === undefined || regulator?.effect == null) return [];
  const { drawPolicyEffect } = await import('../../../lab/studies/objectives/chart.ts');
  const files = drawPolicyEffect(regulator).map(({ name, svg }) => [`${name}.svg`, svg]);
  return writeOutFiles(makeOutFolder(folder), Object.fromEntries(files));
}
