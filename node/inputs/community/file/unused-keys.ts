/** Warns of community file keys that have no effect on the current command. */
import { dirname, resolve } from 'node:path';
import { matchesFiles } from '../../meter-exports/choices.ts';
import { CHANNELS } from '../../meter-exports/series.ts';
import { listOf } from '../../tables/table.ts';
import { coverageOf, parseDays } from '../../tariffs/bands.ts';
import { needsWholesalePrices, offChainKeyOf, type TariffSpec } from '../../tariffs/schema.ts';
import { listSeasons } from '../../tariffs/seasons.ts';
import type { MemberSection } from './member-schema.ts';
import type { CommunitySource } from './read.ts';
import type { CommunityFile } from './schema.ts';

/** `study` covers every command that loads the data; `plan` and `testnet` add to it. */
type Use = 'study' | 'plan' | 'testnet' | 'billing' | 'founding';

const present = (keys: Record<string, unknown>): string[] => Object.keys(keys).filter((key) => keys[key]);

/** One warning for the keys that are set, or none. */
function unused(keys: readonly string[], reason: string): string[] {
  if (keys.length === 0) return [];
  return [`${keys.join(', ')} ${keys.length === 1 ? 'has' : 'have'} no effect ${reason}`];
}

/** Each key that some members set, with their names. */
function memberKeys({ members }: CommunityFile, keysOf: (member: MemberSection) => Record<string, unknown>) {
  const set = members.map((member) => present(keysOf(member)));
  return [...new Set(set.flat())].map((key) => {
    const names = members.filter((_, i) => set[i]!.includes(key)).map(({ name }) => name);
    return `${key} of ${listOf(names)}`;
  });
}

function tariffWarnings(tariff: TariffSpec, at: string): string[] {
  const { bands = [], holidays = [], buyPerKwh } = tariff;
  const isCovered = bands.length > 0 && listSeasons(bands).every((season) => !coverageOf(season).gap);
  const variesByDay = bands.some(
    ({ days }) => days !== undefined && parseDays(days) !== parseDays('mon-sun'),
  );
  return [
    ...unused(present({ [`${at}.buyPerKwh`]: isCovered && buyPerKwh }), 'because the bands cover all times'),
    ...unused(
      present({ [`${at}.holidays`]: holidays.length > 0 && !variesByDay }),
      'because no band depends on the day of the week',
    ),
  ];
}

/** The community's tariff and the members' own. */
export const tariffsOf = ({ tariff, members }: CommunityFile): [at: string, tariff: TariffSpec][] => [
  ['tariff', tariff],
  ...members.flatMap((member, i): [string, TariffSpec][] =>
    member.tariff ? [[`members[${i}].tariff`, member.tariff]] : [],
  ),
];

/** A plan uses these terms, and leaves this warning out. */
export function invoiceTermWarnings({ billing = {} }: CommunityFile): string[] {
  const invoiced = present({
    'billing.buyPerKwh': billing.buyPerKwh !== undefined,
    'billing.sellPerKwh': billing.sellPerKwh !== undefined,
    'billing.feePerMonth': billing.feePerMonth,
    'billing.vatPercent': billing.vatPercent,
    'billing.changes': billing.changes,
    'billing.incentive': billing.incentive,
  });
  return unused(
    invoiced,
    'outside invoices and plans: a study uses market prices, without the fees and VAT of billing',
  );
}

function studyWarnings(file: CommunityFile): string[] {
  const planned = (file.variants ?? [])
    .flatMap((variant) => [variant, ...(variant.changeMembers ?? []), ...(variant.addMembers ?? [])])
    .flatMap(({ tariff }) => tariff ?? []);
  const isIndexed = [...tariffsOf(file).map(([, tariff]) => tariff), ...planned].some(needsWholesalePrices);
  return [
    ...tariffsOf(file).flatMap(([at, tariff]) => tariffWarnings(tariff, at)),
    ...unused(
      present({ prices: file.prices && !isIndexed }),
      'on costs; set tariff.wholesale to follow them',
    ),
    ...invoiceTermWarnings(file),
    ...unused(
      memberKeys(file, ({ bus }) => ({ bus: bus !== undefined && !file.feeder })),
      'without a feeder',
    ),
    ...unused(
      memberKeys(file, ({ joined, left, meterDates }) => ({ joined, left, meterDates })),
      'outside invoices: in a study every member takes part for the whole period',
    ),
    ...unused(
      memberKeys(file, (member) => ({
        exportLimitKw: member.exportLimitKw !== undefined && !(member.pv ?? member.export ?? member.battery),
      })),
      'without PV or a battery',
    ),
    ...unused(
      memberKeys(file, ({ highImportCostPerKwh, ev, waterHeater }) => ({
        highImportCostPerKwh: highImportCostPerKwh !== undefined && !(ev ?? waterHeater),
      })),
      'without ev or waterHeater',
    ),
  ];
}

const marketKeys = (file: CommunityFile): string[] => [
  ...present({
    policy: file.policy !== 'none',
    grant: file.grant,
    mainMeter: file.mainMeter,
    feeder: file.feeder,
    creditLimit: file.creditLimit !== undefined,
  }),
  ...memberKeys(file, ({ creditLimit }) => ({ creditLimit: creditLimit !== undefined })),
];

const simulatedKeys = ({ pv, home, ev, waterHeater, exportLimitKw }: MemberSection) => ({
  'pv.addKwp': pv?.addKwp,
  'home.addHeating': home?.addHeating,
  ev,
  waterHeater,
  exportLimitKw: exportLimitKw !== undefined,
});

const WARNINGS: Record<Use, (file: CommunityFile) => string[]> = {
  study: studyWarnings,
  plan: (file) => [
    ...unused(marketKeys(file), 'on a plan, which has no market; use "wattmesh simulate run"'),
    ...unused(
      present({ 'a tariff in billing.changes': file.billing?.changes?.some(({ tariff }) => tariff) }),
      'on a plan, which uses "tariff"',
    ),
  ],
  testnet: (file) =>
    unused(
      [
        ...present({ [`tariff.${offChainKeyOf(file.tariff)?.path.at(-1)}`]: offChainKeyOf(file.tariff) }),
      ].concat(memberKeys(file, ({ tariff }) => ({ tariff }))),
      "on the nodes' balances and dashboards, which use the community's energy prices of the first month",
    ),
  billing: (file) => [
    ...tariffsOf(file).flatMap(([at, tariff]) => tariffWarnings(tariff, at)),
    ...unused(memberKeys(file, simulatedKeys), 'on invoices, which follow the meters'),
  ],
  founding: (file) => [
    ...tariffWarnings(file.tariff, 'tariff'),
    ...unused(
      present({ mainMeter: file.mainMeter }),
      "on a founded chain: set metering.mainMeter on each battery's node",
    ),
    ...unused(
      memberKeys(file, (member) => ({ ...simulatedKeys(member), tariff: member.tariff })),
      "on a founded chain: a member's devices are settings of its own node, and the chain has one tariff",
    ),
  ],
};

export const unusedKeyWarnings = (file: CommunityFile, use: Use): string[] => WARNINGS[use](file);

/** Warns of choices that match no member's file. Only for studies, since invoices also apply choices to downloads. */
export function unusedChoiceWarnings({ file, path }: CommunitySource): string[] {
  const paths = file.members
    .flatMap((member) => CHANNELS.flatMap((channel) => member[channel]?.file ?? []))
    .map((name) => resolve(dirname(path), name));
  const keys = (file.fileChoices ?? []).flatMap(({ files }, i) =>
    files === undefined || paths.some((named) => matchesFiles(files, named))
      ? []
      : `fileChoices[${i}] ("${files}")`,
  );
  return unused(keys, "here, because no member's file has such a name");
}
