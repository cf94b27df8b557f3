/** The regulator's levies on energy that is not shared, which the chain's prices leave out. */
import type { StepLevies } from '../../../daemon/rpc/levy-text.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { useRpc } from './queries.ts';

/** By step, after the caps. A step without announced rates is absent. */
export type Levies = ReadonlyMap<number, StepLevies>;

export const readImportLevy = (levies: Levies, step: number): number =>
  levies.get(step)?.importLevyMicroEurPerKwh ?? 0;

export const readExportLevy = (levies: Levies, step: number): number =>
  levies.get(step)?.exportLevyMicroEurPerKwh ?? 0;

export function mapLevies({ items }: Result<'regulator_listIncentives'>): Levies {
  return new Map(items.map(({ step, expected }) => [step, expected]));
}

/** The levies of the given steps if they are settled, and of all unsettled ones. Some lack until `requests` are answered. */
export function useLevies(steps: { toStep: number; steps: number } | undefined) {
  const announced = useRpc('regulator_listIncentives', {});
  const overview = useRpc(
    'community_getOverview',
    { ...steps, partial: true },
    { fresh: 'step', enabled: steps !== undefined },
  );

  const unsettled = announced.data === undefined ? [] : mapLevies(announced.data);
  const settled = (overview.data?.day ?? []).flatMap(({ step, rates }) =>
    rates ? [[step, rates] as const] : [],
  );
  const levies: Levies = new Map<number, StepLevies>([...unsettled, ...settled]);
  return { levies, requests: [announced, overview] };
}
