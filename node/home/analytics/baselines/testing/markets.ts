/** Communities for the tests of this folder. */
import * as fc from 'fast-check';
import type { Rng } from '../../../../platform/util/rng.ts';
import type { BaselineMember, BaselineStep } from '../baseline.ts';

/** Few prices, fees and energies, so that ties, exact meetings and indifferent trades are common. */
export function communities(options: { fees: boolean; values: boolean }): fc.Arbitrary<BaselineStep> {
  const shape = fc.record({
    zones: fc.integer({ min: 1, max: 3 }),
    gridSell: fc.integer({ min: -3, max: 5 }),
    spread: fc.integer({ min: 0, max: 8 }),
  });
  return shape.chain(({ zones, gridSell, spread }) => {
    const fee = fc.integer({ min: 0, max: options.fees ? 3 : 0 });
    const member = fc.record({
      netWh: fc.integer({ min: -9, max: 9 }),
      zone: fc.integer({ min: 0, max: zones - 1 }),
      ...(options.values
        ? { valueMicroEurPerKwh: fc.integer({ min: gridSell, max: gridSell + spread }) }
        : {}),
    }) as fc.Arbitrary<Omit<BaselineMember, 'member'>>;
    return fc.record({
      members: fc
        .array(member, { maxLength: 12 })
        .map((members) => members.map((fields, i) => ({ ...fields, member: 2 * i + 1 }))),
      gridBuyMicroEurPerKwh: fc.constant(gridSell + spread),
      gridSellMicroEurPerKwh: fc.constant(gridSell),
      tariff: fc.record({
        feeMicroEurPerKwh: fc.array(fee, { minLength: zones, maxLength: zones }),
      }),
    });
  });
}

/** Half buyers, half sellers; values uniform in 80 000..300 000 microEUR/kWh, energies in 50..2 000 Wh. */
export function truthfulTraders(count: number, rng: Rng): BaselineStep {
  return {
    members: Array.from({ length: count }, (_, member) => ({
      member,
      zone: 0,
      netWh: (member % 2 === 0 ? 1 : -1) * (50 + rng.below(1_951)),
      valueMicroEurPerKwh: 80_000 + rng.below(220_001),
    })),
    gridBuyMicroEurPerKwh: 300_000,
    gridSellMicroEurPerKwh: 80_000,
    tariff: { feeMicroEurPerKwh: [0] },
  };
}

/** A step of one zone without fee at 300 / 100 microEUR/kWh: members 0, 1, ... with these net positions. */
export function plainStep(netWh: readonly number[], fields: Partial<BaselineStep> = {}): BaselineStep {
  return {
    members: netWh.map((wh, member) => ({ member, netWh: wh, zone: 0 })),
    gridBuyMicroEurPerKwh: 300,
    gridSellMicroEurPerKwh: 100,
    tariff: { feeMicroEurPerKwh: [0] },
    ...fields,
  };
}
