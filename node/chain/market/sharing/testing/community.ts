/** A market, by default of version 6, that is driven one step at a time. */
import { DEFAULT_SHARING, NO_TARIFF } from '../../../protocol/presets/seed-policy.ts';
import type { SharingTerms, Tariff, TransactionBody } from '../../../protocol/types.ts';
import { emptyReceipts } from '../../context.ts';
import {
  balanceOf,
  createTestGenesis,
  createTestMarket,
  createTestState,
  reading,
  type TestAccount,
  type TestCommunity,
} from '../../testing/helpers.ts';

/** Buys at 0.30 and feeds in at 0.10 EUR/kWh. */
export function flatTariff(sharing: Partial<SharingTerms> = {}, energyMicroEurPerKwh = 300_000): Tariff {
  return {
    ...NO_TARIFF,
    bands: [{ weekdays: 127, fromMinute: 0, untilMinute: 1440, energyMicroEurPerKwh }],
    feedInMicroEurPerKwh: 100_000,
    sharing: { ...DEFAULT_SHARING, ...sharing },
  };
}

export interface PlannedStep {
  /** Net import by member; negative: export. */
  flowsWh: readonly number[];
  /** Included just before the step clears. */
  bodies?: readonly TransactionBody[];
  /** Members that send no reading. */
  silent?: readonly number[];
}

/** Clears, meters and settles the steps, overlapping as on a chain. */
export function runSteps(
  steps: readonly PlannedStep[],
  given: TestCommunity = {},
  account: TestAccount = {},
) {
  const registers = steps[0]!.flowsWh.map(() => ({ importWh: 0, exportWh: 0 }));
  const genesis = createTestGenesis({
    version: 6,
    members: registers.length,
    miners: 1,
    grantNanoEur: 0n,
    member: { connectionW: 20_000 },
    ...given,
    policy: { tariff: flatTariff(), minerFeeShareBps: 0, ...given.policy },
  });
  const market = createTestMarket(genesis, createTestState(genesis, account));
  const readingsOf = (step: number) =>
    (steps[step]?.flowsWh ?? []).flatMap((flowWh, member) => {
      const register = registers[member]!;
      register[flowWh > 0 ? 'importWh' : 'exportWh'] += Math.abs(flowWh);
      return steps[step]!.silent?.includes(member)
        ? []
        : [reading(step, member, register.importWh, register.exportWh)];
    });
  const receipts = emptyReceipts();
  for (let step = 0; step < steps.length + 3; step++) {
    const block = market.accept(market.startMs(step) - 1, [
      ...(steps[step]?.bodies ?? []),
      ...readingsOf(step - 2),
    ]);
    receipts.trades.push(...block.trades);
    receipts.settlements.push(...block.settlements);
    if (given.version === 7) receipts.predictionInputs = block.predictionInputs;
  }
  const state = market.state();
  const balances = registers.map((_, member) => balanceOf(state, member));
  return { genesis, state, receipts, balances, lines: receipts.settlements, trades: receipts.trades };
}
