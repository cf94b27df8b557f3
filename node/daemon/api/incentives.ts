/** Lists announced incentives, and describes an announcement for its signers. */

import {
  capRates,
  computeIncentiveCaps,
  expectedIncentives,
  expectedTerms,
  findAnnounceableSteps,
} from '../../chain/market/incentives.ts';
import { calendarMs } from '../../chain/market/windows.ts';
import { type AnnouncedStep, RATE_FIELDS } from '../../chain/protocol/incentives.ts';
import { localeOf } from '../../chain/protocol/locale.ts';
import type { StateStore } from '../../chain/protocol/state-store.ts';
import type { Genesis } from '../../chain/protocol/types.ts';
import { rulesOfState } from '../../chain/protocol/versions.ts';
import { formatLocalTime } from '../../platform/time/local-time.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import type { Result } from '../rpc/schema/methods.ts';
import { asOf } from './queries.ts';

export function listIncentives(access: NodeAccess): Result<'regulator_listIncentives'> {
  const genesis = genesisOf(access);
  const state = tipState(access);
  const { first, end } = findAnnounceableSteps(genesis, access.core.clockMs());
  const expected = expectedIncentives(genesis, state);
  const stepMs = genesis.params.stepNominalMs;

  return {
    items: state.announced().map(({ step, ...announced }) => ({
      step,
      startMs: calendarMs(genesis, step),
      isFixed: step < first,
      announced,
      expected: expected.get(step)!,
    })),
    announceable: rulesOfState(state).announcesIncentives
      ? { fromStep: first, untilStep: end, fromMs: calendarMs(genesis, first), stepMs }
      : null,
    ...localeOf(state.policy()),
    asOf: asOf(access),
  };
}

const RATE_NAMES = {
  importLevyMicroEurPerKwh: 'import levy',
  exportLevyMicroEurPerKwh: 'export levy',
  sharedRewardMicroEurPerKwh: 'shared reward',
} as const;

/** Formats an announcement, with one line per run of consecutive steps that have the same rates and caps. */
export function formatAnnouncement(
  genesis: Genesis,
  state: StateStore,
  entries: readonly AnnouncedStep[],
): string[] {
  const { timeZone, currency } = localeOf(state.policy());
  const termsOf = expectedTerms(genesis, state);

  const runs: { first: number; end: number; text: string }[] = [];
  for (const entry of entries) {
    const { policy, prices } = termsOf(entry.step);
    const capped = capRates(entry, computeIncentiveCaps(policy.tariff, prices));
    const rates = RATE_FIELDS.filter((field) => entry[field] > 0).map((field) => {
      const cap = capped[field] < entry[field] ? ` (capped at ${capped[field] / 1e6})` : '';
      return `${RATE_NAMES[field]} ${entry[field] / 1e6} ${currency}/kWh${cap}`;
    });
    const text = rates.join(', ') || 'no levy and no reward';

    const last = runs.at(-1);
    if (last?.end === entry.step && last.text === text) last.end++;
    else runs.push({ first: entry.step, end: entry.step + 1, text });
  }

  const timeOf = (step: number) => formatLocalTime(calendarMs(genesis, step), timeZone);
  return runs.map(
    ({ first, end, text }) =>
      `steps ${first} to ${end - 1}, ${timeOf(first)} to ${timeOf(end)} ${timeZone}: ${text}`,
  );
}
