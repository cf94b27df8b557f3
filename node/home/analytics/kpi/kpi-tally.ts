/** The KPIs of a market's settled steps, which it takes one at a time and does not keep. */

import type { Genesis } from '../../../chain/protocol/types.ts';
import type { CommunityStep } from './community-step.ts';
import { type KpiKey, type KpiReferences, type KpiTable, kpisOfTotals } from './kpi-table.ts';
import { createReferenceBook } from './references.ts';
import { createRunTotals } from './run-totals.ts';
import { labelKpis } from './seed-labels.ts';
import {
  addTradeQuality,
  breakEvenPrices,
  communityStepOf,
  emptyTradeQuality,
  type SettledStep,
} from './settled-step.ts';

/** Computed from meter readings alone, these would be wrong. */
const BEHIND_THE_METER: readonly KpiKey[] = [
  'loadWh',
  'pvWh',
  'ownUseWh',
  'dischargedWh',
  'selfConsumptionShare',
  'selfSufficiencyShare',
  'renewableShare',
  'peakReductionShare',
  'powerFlatnessRatio',
  'withoutBatteryCostNanoEur',
];

export function createKpiTally(genesis: Genesis) {
  const totals = createRunTotals();
  const quality = emptyTradeQuality();
  const references = createReferenceBook(genesis);
  let areHomesKnown = true;

  return {
    totals,
    quality,

    /** Returns the step in the form that other tallies take. */
    add(settled: SettledStep): CommunityStep {
      const step = communityStepOf(settled);
      totals.add(step);
      references.add(settled);
      addTradeQuality(quality, settled.trades, breakEvenPrices(genesis, settled));
      areHomesKnown &&= settled.lines.every(({ member }) => settled.flows[member] !== undefined);
      return step;
    },

    /** `given` adds the references that the steps do not hold. */
    kpis(given: KpiReferences = {}): KpiTable {
      const kpis = kpisOfTotals(totals, { ...references.references(), ...given });
      if (!areHomesKnown) for (const key of BEHIND_THE_METER) kpis[key] = null;
      return labelKpis(genesis, kpis);
    },
  };
}
