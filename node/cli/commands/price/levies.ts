/** The regulator's import levy, which the chain's prices leave out. */

import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { LEVY_BASES, LEVY_RULES } from '../../../daemon/rpc/levy-text.ts';
import { priceText } from '../../../outputs/reports/format.ts';

/** Micro-units per kWh, by step. A step without a levy is absent. */
export type Levies = ReadonlyMap<number, number>;

const toLevies = (rows: (readonly [number, number])[]): Levies =>
  new Map(rows.filter(([, levy]) => levy > 0));

/** Of the steps that are not settled. */
export async function readAnnouncedLevies(client: RpcClient): Promise<Levies> {
  const { items } = await client.call('regulator_listIncentives');
  return toLevies(items.map(({ step, expected }) => [step, expected.importLevyMicroEurPerKwh]));
}

/** Of the `steps` settled steps that end with `toStep`. */
export async function readSettledLevies(client: RpcClient, toStep: number, steps: number): Promise<Levies> {
  const { day } = await client.call('community_getOverview', { toStep, steps, partial: true });
  return toLevies(day.map(({ step, rates }) => [step, rates?.importLevyMicroEurPerKwh ?? 0]));
}

/** Follows a price in a sentence; empty without a levy. */
export const describeLevy = (levy: number | undefined): string =>
  levy === undefined ? '' : `, plus a levy of ${priceText(levy)} on ${LEVY_BASES.import}`;

/** The note below prices that have a levy. */
export const explainLevy = (hasLevy: boolean): string[] => (hasLevy ? [LEVY_RULES.import] : []);
