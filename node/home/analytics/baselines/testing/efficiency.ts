import { createRng, deriveSeed } from '../../../../platform/util/rng.ts';
import { summarise } from '../../kpi/statistics.ts';
import { welfareEfficiency } from '../../kpi/welfare-kpis.ts';
import type { Baseline } from '../baseline.ts';
import { optimum } from '../optimum.ts';
import { welfareNanoEur } from '../welfare.ts';
import { truthfulTraders } from './markets.ts';

/** Share of the optimum over seeded draws of truthful traders. */
export function efficiency(baseline: Baseline, traders: number, draws: number) {
  const shares: number[] = [];
  for (let draw = 0; draw < draws; draw++) {
    const rng = createRng(deriveSeed(5n, `${traders}/${draw}`));
    const step = truthfulTraders(traders, rng);
    const best = welfareNanoEur(step, optimum(step, rng).trades);
    const share = welfareEfficiency(welfareNanoEur(step, baseline(step, rng).trades), best);
    if (share !== null) shares.push(share);
  }
  return summarise(shares);
}
