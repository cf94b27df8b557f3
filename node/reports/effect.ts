/** A policy's effect as a table and sentences. A figure that the run itself contradicts is not shown. */
import type { CommunityFlows } from '../analytics/kpi/regulation.ts';
import type { Table } from '../charts/spec.ts';
import { kwhText } from './format.ts';

/** Two market-only studies of the same homes, weather, prices and seed. */
export interface PolicyEffect {
  withPolicy: CommunityFlows;
  withoutPolicy: CommunityFlows;
  /** The ceiling of any effect: the least grid import that the community's stores allow. Absent if not computed. */
  leastGridImportWh?: number;
}

export interface EffectSource {
  /** The name of the objective or of the policy file, followed by any changes of the objective. */
  policy: string;
  currency: string;
  /** Null: not measured. */
  effect: PolicyEffect | null;
  /** The own flows of a run on nodes, for which `effect` is only an estimate. */
  metered?: Pick<CommunityFlows, 'sharedWh' | 'gridImportWh'>;
}

/** The estimate's shared energy may differ from the run's by this share. */
const MAX_SHARED_GAP = 0.1;
/** A smaller relative change of grid import counts as no effect. */
const SMALL_EFFECT = 0.05;
/** Grid import is too small for a percentage below this energy, or this share of the shared energy. */
const LEAST_BASE = { wh: 1000, share: 0.02 };

const kwh = (wh: number): string => `${kwhText(wh, { decimals: 1 })} kWh`;

function signed(value: number, decimals: number): string {
  const text = Math.abs(value).toFixed(decimals);
  return Number(text) === 0 ? text : `${value < 0 ? '-' : '+'}${text}`;
}

/** Shared energy over the members' net imports; null without any. */
export function computeLocalShare({
  sharedWh,
  gridImportWh,
}: NonNullable<EffectSource['metered']>): number | null {
  return sharedWh + gridImportWh === 0 ? null : sharedWh / (sharedWh + gridImportWh);
}

export const shareText = (share: number | null): string =>
  share === null ? '-' : `${(100 * share).toFixed(1)} %`;

function isSmall({ withPolicy, withoutPolicy }: PolicyEffect): boolean {
  const changeWh = Math.abs(withPolicy.gridImportWh - withoutPolicy.gridImportWh);
  return changeWh <= Math.max(SMALL_EFFECT * withoutPolicy.gridImportWh, LEAST_BASE.wh);
}

/** Why the estimate does not describe the run; null if it does. */
function findContradiction({ effect, metered }: EffectSource): string | null {
  if (effect === null || metered === undefined) return null;

  const { withPolicy, withoutPolicy } = effect;
  if (Math.abs(withPolicy.sharedWh - metered.sharedWh) > MAX_SHARED_GAP * metered.sharedWh) {
    return `the estimate shares ${kwh(withPolicy.sharedWh)}, more than ${100 * MAX_SHARED_GAP} % from this run's ${kwh(metered.sharedWh)}`;
  }

  const gapWh = ({ gridImportWh }: CommunityFlows) => Math.abs(gridImportWh - metered.gridImportWh);
  if (isSmall(effect) || gapWh(withPolicy) <= gapWh(withoutPolicy)) return null;
  return `this run's grid import of ${kwh(metered.gridImportWh)} is closer to the estimate without the policy than with it`;
}

/** The effect, unless it was not measured or the run contradicts it. */
export function confirmEffect(source: EffectSource | undefined): PolicyEffect | null {
  return source === undefined || findContradiction(source) !== null ? null : source.effect;
}

/** In per cent, or in kWh where the base is near zero. */
export function importChangeText({ withoutPolicy: before, withPolicy: after }: PolicyEffect): string {
  const changeWh = after.gridImportWh - before.gridImportWh;
  const leastWh = Math.max(LEAST_BASE.wh, LEAST_BASE.share * before.sharedWh);
  return before.gridImportWh < leastWh
    ? `${signed(changeWh / 1000, 1)} kWh`
    : `${signed((100 * changeWh) / before.gridImportWh, 1)} %`;
}

/** Null without a confirmed effect. */
export function tabulateEffect(source: EffectSource): Table | null {
  const effect = confirmEffect(source);
  if (effect === null) return null;

  const sides = [effect.withoutPolicy, effect.withPolicy];
  const row = (
    name: string,
    values: (number | null | undefined)[],
    text: (value: number) => string,
    change: (by: number) => string,
  ) => {
    const [before, after] = values;
    return before == null || after == null ? [] : [[name, text(before), text(after), change(after - before)]];
  };
  const costs = sides.map(({ costNanoEur }) => Math.round(costNanoEur / 1e7) / 100);

  return {
    columns: [source.metered ? 'market-only estimate' : 'effect', 'without', 'with', 'change'],
    rows: [
      ...row(
        'grid import',
        sides.map((side) => side.gridImportWh),
        kwh,
        () => importChangeText(effect),
      ),
      ...row('local share', sides.map(computeLocalShare), shareText, (by) => `${signed(100 * by, 1)} points`),
      ...row(
        `cost, stores counted (${source.currency})`,
        costs,
        (cost) => cost.toFixed(2),
        (by) => signed(by, 2),
      ),
      ...row(
        'members worse off than alone',
        sides.map((side) => side.membersWorseOff),
        String,
        (by) => signed(by, 0),
      ),
    ],
  };
}

/** The sentences that follow the table, or replace it. */
export function explainEffect(source: EffectSource): string[] {
  const { effect, policy, metered } = source;
  if (effect === null)
    return policy === 'none'
      ? []
      : ['To measure the effect: wattmesh simulate compare --policies none,POLICY'];

  const { leastGridImportWh, withPolicy, withoutPolicy } = effect;
  const contradiction = findContradiction(source);
  const sentences = contradiction === null ? [] : [`No effect is stated: ${contradiction}.`];

  const expelled = (withoutPolicy.members ?? 0) - (withPolicy.members ?? 0);
  if (expelled > 0 && contradiction === null) {
    sentences.push(
      `Not like for like: the policy's figures omit expelled members (${expelled}) once they have left.`,
    );
  }

  if (leastGridImportWh !== undefined && leastGridImportWh <= (metered ?? withPolicy).gridImportWh) {
    sentences.push(
      `Ceiling: with perfect foresight, the community's stores allow a grid import of ${kwh(leastGridImportWh)}.`,
    );
  }

  if (policy === 'maximise-p2p' && (isSmall(effect) || contradiction !== null)) {
    sentences.push(
      'maximise-p2p keeps levies low to limit losses; for a larger effect: --policy maximise-renewables',
    );
  }
  return sentences;
}
