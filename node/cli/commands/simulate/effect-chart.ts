/** Writes the before-and-after chart of a policy file. */

import { DEFAULT_LOCALE } from '../../../chain/protocol/locale.ts';
import { makeOutFolder, writeOutFiles } from '../../../lab/studies/market/files.ts';
import type { Summary } from '../../../outputs/reports/chain/summary.ts';

/** Returns the paths written. The report saves the chart of any policy under figures/. */
export async function writeEffectChart(
  folder: string,
  { customPolicy, regulator, outcome }: Pick<Summary, 'customPolicy' | 'regulator' | 'outcome'>,
): Promise<string[]> {
  if (customPolicy === undefined || regulator?.effect == null) return [];

  const { timeZone } = outcome?.locale ?? DEFAULT_LOCALE;
  const { drawPolicyEffect } = await import('../../../lab/studies/objectives/chart.ts');
  const files = drawPolicyEffect(regulator, timeZone).map(({ name, svg }) => [`${name}.svg`, svg]);
  return writeOutFiles(makeOutFolder(folder), Object.fromEntries(files));
}
