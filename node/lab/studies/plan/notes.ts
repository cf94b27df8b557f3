/** Text notes on a plan's assumptions and a variant's changes. */
import { nameKey } from '../../../inputs/community/file/fields.ts';
import type { Variant } from '../../../inputs/community/file/variant-schema.ts';
import { sum } from '../../../platform/util/sums.ts';
import { hasModelledPv, measureYield } from './basis.ts';
import type { Assumptions } from './compare.ts';
import type { AloneMember, Evaluation } from './evaluate.ts';
import { roundTo, YEAR_DAYS } from './finance.ts';

export const IDLE_BATTERY_NOTE =
  'A battery on a meter without consumption earns only when it is controlled, so the netted case counts no gain for it.';

/** Output per added kWp is the figure that a planner can check against an installer's offer. */
function pvNote(before: AloneMember | undefined, after: AloneMember, days: number): string[] {
  const addedWp = after.home.pvWp - (before?.home.pvWp ?? 0);
  if (addedWp === 0) return [];
  const kwhPerKwp = measureYield(before, after, days);
  const change = `${Math.abs(addedWp) / 1000} kWp ${addedWp > 0 ? 'more' : 'less'} PV`;
  return [
    `${change} (${hasModelledPv(after) ? 'modelled' : 'from measured output'}, ${kwhPerKwp} kWh per kWp and year)`,
  ];
}

function changesOf(
  before: AloneMember | undefined,
  after: AloneMember,
  keys: readonly string[],
  days: number,
) {
  const batteryText = ({ home, model }: AloneMember) =>
    home.batteryWh === 0
      ? 'no battery'
      : `a battery of ${home.batteryWh / 1000} kWh and ${model.battery!.powerW / 1000} kW`;
  const addedKwh = Math.round(
    ((after.flows.loadWh - (before?.flows.loadWh ?? 0)) / 1000) * (YEAR_DAYS / days),
  );
  return [
    ...pvNote(before, after, days),
    ...(keys.includes('battery')
      ? [`${batteryText(after)}${before?.home.batteryWh ? ` in place of ${batteryText(before)}` : ''}`]
      : []),
    ...(addedKwh === 0
      ? []
      : [`${Math.abs(addedKwh)} kWh ${addedKwh > 0 ? 'more' : 'less'} consumption a year`]),
    ...keys
      .filter((key) => ['tariff', 'exportLimitKw', 'connectionKw'].includes(key))
      .map((key) => `a changed ${key}`),
  ];
}

export function changeNotes(
  variant: Variant,
  today: Evaluation,
  changed: Evaluation,
  days: number,
): string[] {
  const { changeMembers = [], addMembers = [] } = variant;
  const named = ({ members }: Evaluation, name: string) =>
    members.find((member) => nameKey(member.name) === nameKey(name));

  const members = [...changeMembers, ...addMembers].flatMap((entry) => {
    const after = named(changed, entry.name)!;
    const changes = changesOf(named(today, entry.name), after, Object.keys(entry), days);
    return changes.length === 0 ? [] : `${after.name}: ${changes.join('; ')}.`;
  });

  const curtailedKwh = ({ members: all }: Evaluation) =>
    sum(all.map(({ flows }) => flows.curtailedWh)) / 1000;
  const curtailed = Math.round(((curtailedKwh(changed) - curtailedKwh(today)) * YEAR_DAYS) / days);

  const hasIdleBattery = [...changeMembers, ...addMembers].some(
    ({ name, battery }) => battery && named(changed, name)!.flows.loadWh === 0,
  );
  const replacesFuel = changeMembers.some(({ ev, waterHeater, home }) => ev || waterHeater || home?.heating);

  return [
    ...(variant.description ? [variant.description] : []),
    ...members,
    ...(hasIdleBattery ? [IDLE_BATTERY_NOTE] : []),
    ...(variant.tariff ? ["The community's tariff is replaced."] : []),
    ...(curtailed > 0 ? [`Export limits curtail ${curtailed} kWh more a year.`] : []),
    ...(replacesFuel
      ? ['Fuel that is saved counts only as a negative runningCostPerYear, and not in CO2.']
      : []),
  ];
}

export function assumptionNotes(
  { days, discountPercent, co2KgPerKwh }: Assumptions,
  isInvoiced: boolean,
): string[] {
  return [
    'Netted: batteries follow their own home, cars and water heaters charge at once, and energy is shared pro rata in each step. Optimum: all devices are coordinated with perfect foresight, and energy goes from the lowest feed-in price to the highest purchase price. Real agents usually land between the two.',
    isInvoiced
      ? 'Members pay and earn the newest billing terms: their prices, fee and VAT. "simulate run" uses market prices instead, so its saving differs.'
      : "Members pay and earn the pool price for shared energy: halfway between the community tariff's feed-in price and its purchase price less the charges on shared energy.",
    `Yearly figures are those of the data's ${roundTo(days, 2)} days, multiplied by ${YEAR_DAYS} / ${roundTo(days, 2)}.`,
    'Prices, consumption and output stay the same in every year. Equipment does not age, battery wear is not charged, and nothing is left at the end of the lifetime. Energy that batteries hold when the data end counts as lost. Loans and income tax are not included.',
    `The owners' payback is the investment divided by the yearly gain of those who pay it; the community's also counts the neighbours' gains. The net present value discounts the gain at the end of each year of the lifetime at ${discountPercent} % (planning.discountPercent).`,
    `CO2 is energy from the grid less energy to the grid, at ${co2KgPerKwh} kg per kWh (planning.co2KgPerKwh), without the making of equipment. Sharing alone changes no flow, and so avoids none.`,
  ];
}
