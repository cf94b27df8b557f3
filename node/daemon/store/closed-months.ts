/** Lists the months in a billing folder, without loading the billing code. */
import { existsSync, readdirSync } from 'node:fs';

/** `YYYY-MM`, in order. A month is closed once its subfolder exists. */
export function closedMonths(billingFolder: string): string[] {
  const names = existsSync(billingFolder) ? readdirSync(billingFolder) : [];
  return names.filter((name) => /^\d{4}-\d\d$/.test(name)).sort();
}
