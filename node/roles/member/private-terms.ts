/** Off-chain inputs of a member's agent: its devices, its supplier and a public scheme. */
import type { PrivateTerms } from '../../agent/interface.ts';
import type { HomeModel } from '../../household/model.ts';
import { calendarMs } from '../../market/windows.ts';
import type { Genesis } from '../../protocol/types.ts';
import { memberIncentiveRates } from '../../tariffs/italy-rates.ts';
import { incentiveSchema } from '../../tariffs/schema.ts';
import { supplierTermsForAgent } from '../../tariffs/supplier.ts';

export function privateTermsOf(genesis: Genesis, model: HomeModel = {}): PrivateTerms {
  const { flexible, hasNoLoad, exportLimitW, scheme, start } = model;
  const startMsOf = (step: number) => calendarMs(genesis, step);
  return {
    flexible,
    hasNoLoad,
    start,
    period: start ? undefined : (model.period ?? { fromMs: startMsOf(0), untilMs: Number.POSITIVE_INFINITY }),
    exportLimitW,
    ...supplierTermsForAgent(model, genesis),
    schemeRates:
      scheme === undefined ? undefined : memberIncentiveRates(incentiveSchema.parse(scheme), startMsOf),
  };
}
