/** Converts a community file to a `Preset`, the model from which every genesis is built. */

import { MAX_GENESIS_NANO_EUR } from '../../../chain/market/limits.ts';
import { OBJECTIVE_RULES } from '../../../chain/market/policies/objectives.ts';
import { currencyScale } from '../../../chain/protocol/currency-scale.ts';
import type { Preset } from '../../../chain/protocol/presets/interface.ts';
import { HOURLY_PREDICTION, QUARTER_HOURLY_PREDICTION } from '../../../chain/protocol/presets/prediction.ts';
import { DEFAULT_SHARING } from '../../../chain/protocol/presets/seed-policy.ts';
import type { Tariff } from '../../../chain/protocol/types.ts';
import { MINUTE_MS } from '../../../platform/util/time.ts';
import { tariffOfVersion, toChainTariff } from '../../tariffs/convert.ts';
import { fittedParams } from '../params.ts';
import { neighbourhoodsOf } from './homes.ts';
import type { CommunityFile } from './schema.ts';

/** By step length in minutes; weights decay equally per hour. */
const PREDICTIONS = {
  15: QUARTER_HOURLY_PREDICTION,
  30: { ...HOURLY_PREDICTION, levelSteps: 48, levelDecayBps: 9950, lastDecayBps: 8944, shareDecayBps: 7071 },
  60: HOURLY_PREDICTION,
};

const nanoOr = (amount: number | undefined, fallback: bigint): bigint =>
  amount === undefined ? fallback : BigInt(Math.round(amount * 1e6)) * 1000n;

/** Scales a default chosen in EUR to the tariff's currency. */
function inCurrency(nanoEur: bigint, tariff: Tariff): bigint {
  const scaled = nanoEur * BigInt(currencyScale(tariff));
  return scaled < MAX_GENESIS_NANO_EUR ? scaled : MAX_GENESIS_NANO_EUR;
}

export function creditLimitOf(file: CommunityFile, index: number, fallbackNanoEur: bigint): bigint {
  return nanoOr(file.members[index]?.creditLimit ?? file.creditLimit, fallbackNanoEur);
}

/** The file's terms. Block timing, windows, the clearing rule, and an unset grant or credit limit are those of `base`. */
export function termsOf(
  file: CommunityFile,
  base: Preset,
  calendarStartMs: number,
  storedHolidays?: number[],
): Preset {
  const { timeZone, currency } = file;
  const grantNanoEur = nanoOr(file.grant, base.grantNanoEur);
  // Without a reserve the fund would refund the grant at once.
  const sharing = { ...DEFAULT_SHARING, fundReserveNanoEur: grantNanoEur };
  const context = { timeZone, currency, startMs: calendarStartMs, sharing, storedHolidays };
  const tariff = tariffOfVersion(toChainTariff(file.tariff, context), base.protocol);
  const pool = neighbourhoodsOf(file);
  const members = Math.max(file.members.length, base.community.miners);
  return {
    ...base,
    name: file.name,
    description: file.description ?? '',
    params: fittedParams(
      {
        ...base.params,
        depositNanoEur: inCurrency(base.params.depositNanoEur, tariff),
        prediction: PREDICTIONS[file.stepMinutes],
      },
      { members, stepNominalMs: file.stepMinutes * MINUTE_MS, calendarStartMs },
    ),
    policy: {
      ...base.policy,
      objective: OBJECTIVE_RULES.findIndex(({ name }) => name === file.policy),
      aggregatorFeeBps: 0,
      networkFeeBps: 0,
      tariff,
    },
    community: {
      ...base.community,
      prosumers: file.members.length,
      neighbourhoods: pool.length,
      pool,
      creditLimitNanoEur: nanoOr(file.creditLimit, inCurrency(base.community.creditLimitNanoEur, tariff)),
    },
    grantNanoEur,
  };
}
