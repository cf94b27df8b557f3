/** The regulator's levy on energy from the grid, which the chain's prices leave out. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { useRpc } from './queries.ts';

/** MicroEUR/kWh by step, after the caps. A step without a levy is absent. */
export type Levies = ReadonlyMap<number, number>;

export function mapLevies({ items }: Result<'regulator_listIncentives'>): Levies {
  const levies = items.map(({ step, expected }) => [step, expected.importLevyMicroEurPerKwh] as const);
  return new Map(levies.filter(([, levy]) => levy > 0));
}

/** The levies of the steps that are not settled; undefined until the node has answered. */
export function useAnnouncedLevies(): Levies | undefined {
  const { data } = useRpc('regulator_listIncentives', {});
  return data && mapLevies(data);
}

/** The levies of the given steps if they are settled, and of all unsettled ones. */
export function useLevies(steps: { toStep: number; steps: number } | undefined): Levies {
  const announced = useAnnouncedLevies() ?? [];
  const overview = useRpc(
    'community_getOverview',
    { ...steps, partial: true },
    { fresh: 'step', enabled: steps !== undefined },
  );

  const settled = (overview.data?.day ?? []).map(
    ({ step, rates }) => [step, rates?.importLevyMicroEurPerKwh ?? 0] as const,
  );
  return new Map([...announced, ...settled.filter(([, levy]) => levy > 0)]);
}
