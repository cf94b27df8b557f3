/** The regulator's levies on energy that is not shared, which the chain's prices leave out. */
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { useRpc } from './queries.ts';

/** After the caps. */
export interface StepLevies {
  readonly importLevyMicroEurPerKwh: number;
  readonly exportLevyMicroEurPerKwh: number;
}

/** By step. A step without announced rates is absent. */
export type Levies = ReadonlyMap<number, StepLevies>;

export const readImportLevy = (levies: Levies, step: number): number =>
  levies.get(step)?.importLevyMicroEurPerKwh ?? 0;

export const readExportLevy = (levies: Levies, step: number): number =>
  levies.get(step)?.exportLevyMicroEurPerKwh ?? 0;

export function mapLevies({ items }: Result<'regulator_listIncentives'>): Levies {
  return new Map(items.map(({ step, expected }) => [step, expected]));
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

  const settled = (overview.data?.day ?? []).flatMap(({ step, rates }) =>
    rates ? [[step, rates] as const] : [],
  );
  return new Map<number, StepLevies>([...announced, ...settled]);
}
