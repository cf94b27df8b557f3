/** Off-chain inputs of a member's agent: its devices, its supplier and a public scheme. */

import { calendarMs } from '../../../chain/market/windows.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import type { PrivateTerms } from '../../../home/agent/interface.ts';
import type { HomeModel } from '../../../home/household/model.ts';
import { memberIncentiveRates } from '../../../inputs/tariffs/italy-rates.ts';
import { incentiveSchema } from '../../../inputs/tariffs/schema.ts';
import { supplierTermsForAgent } from '../../../inputs/tariffs/supplier.ts';

export function privateTermsOf(genesis: Genesis, model: HomeModel = {}): PrivateTerms {
  const { flexible, hasNoLoad, exportLimitW, connectionLimitW, highImportCostMicroEurPerKwh, scheme, start } =
    model;
  const startMsOf = (step: number) => calendarMs(genesis, step);

  return {
    flexible,
    hasNoLoad,
    start,
    period: start ? undefined : (model.period ?? { fromMs: startMsOf(0), untilMs: Number.POSITIVE_INFINITY }),
    exportLimitW,
    connectionLimitW,
    highImportCostMicroEurPerKwh,
    ...supplierTermsForAgent(model, genesis),
    schemeRates:
      scheme === undefined ? undefined : memberIncentiveRates(incentiveSchema.parse(scheme), startMsOf),
  };
}
