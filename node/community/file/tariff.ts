/** The `tariff` section of a community file. */
import * as z from 'zod';
import { DEFAULT_SHARING, NO_TARIFF } from '../../protocol/presets/seed-policy.ts';
import type { Policy } from '../../protocol/types.ts';

const price = (description: string) => z.number().min(0).max(10).meta({ description });

export const TariffSection = z
  .strictObject({
    buyPerKwh: price('Price of energy from the supplier.'),
    feedInPerKwh: price('Payment for exported energy.').default(0),
  })
  .refine((tariff) => tariff.feedInPerKwh <= tariff.buyPerKwh, {
    path: ['feedInPerKwh'],
    message: 'exceeds buyPerKwh',
    params: { remedy: 'give both prices in currency units per kWh, such as 0.30 and 0.08' },
  })
  .meta({ description: 'Prices in currency units; a component that is not given is zero.' });

const micro = (perKwh: number): number => Math.round(perKwh * 1e6);

export function tariffPolicy(
  section: z.infer<typeof TariffSection>,
): Pick<Policy, 'tariff' | 'aggregatorFeeBps' | 'networkFeeBps'> {
  const always = { weekdays: 0b111_1111, fromMinute: 0, untilMinute: 1440 };
  return {
    aggregatorFeeBps: 0,
    networkFeeBps: 0,
    tariff: {
      ...NO_TARIFF,
      bands: [{ ...always, energyMicroEurPerKwh: micro(section.buyPerKwh) }],
      feedInMicroEurPerKwh: micro(section.feedInPerKwh),
      sharing: DEFAULT_SHARING,
    },
  };
}
