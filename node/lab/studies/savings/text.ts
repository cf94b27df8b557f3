/** The savings report as a table, sentences and CSV files. */
import { FIGURES } from '../../../chain/accounting/figures.ts';
import { isWorseOff } from '../../../home/analytics/kpi/stores.ts';
import type { Table } from '../../../outputs/charts/spec.ts';
import { eurText } from '../../../outputs/reports/chain/csv.ts';
import { formatMoney, kwhText } from '../../../outputs/reports/format.ts';
import { csvText } from '../../../platform/files/csv-output.ts';
import { defineCsvTable } from '../csv-table.ts';
import { alignTable, tableOf } from '../text-table.ts';
import type { ShownMember, ShownRow, ShownSavings } from './shown.ts';
import type { MemberSavings, SavingsReport } from './types.ts';

const money = (nanoEur: string): string => formatMoney(nanoEur, 2);
const isCent = (nanoEur: string | null): nanoEur is string => nanoEur !== null && money(nanoEur) !== '0.00';
const printable = (text: string): string => text.replace(/\p{Cc}/gu, ' ');
/** A member who counts as worse off never shows a saving of zero. */
const formatSaving = (nanoEur: string): string =>
  nanoEur.startsWith('-') && !isCent(nanoEur) ? 'loss < 0.01' : money(nanoEur);

const sumWithStores = (row: ShownRow): bigint =>
  BigInt(row.savingNanoEur) + BigInt(row.storedDifferenceNanoEur!);

/** One row per member, then the total. */
export function savingsTable({ members, total, currency }: ShownSavings): Table {
  const percent = (share: number | null, { isLoadKnown }: ShownRow) =>
    share === null ? '-' : `${isLoadKnown ? '' : '≥ '}${Math.round(100 * share)} %`;

  // The two savings differ only by the energy in stores.
  const hasStores = isCent(total.storedDifferenceNanoEur);
  const saving = FIGURES.savingsWithStoresNanoEur.name;

  const hasOwnGain = members.some((member) => isCent(member.ownDevicesGainNanoEur));
  const billSaving = hasStores ? FIGURES.membersSavingsNanoEur.name : saving;
  const rows = [...members, { ...total, name: 'Total' }];

  return tableOf(rows, [
    ['member', (row) => row.name],
    [`stand-alone ${currency}`, (row) => money(row.standAloneCostNanoEur)],
    [`community ${currency}`, (row) => money(row.costNanoEur)],
    [`incentive ${currency}`, (row) => money(row.incentiveNanoEur!), total.incentiveNanoEur !== null],
    [`${billSaving} ${currency}`, (row) => formatSaving(row.savingNanoEur)],
    [`${saving} ${currency}`, (row) => formatSaving(String(sumWithStores(row))), hasStores],
    [`own devices ${currency}`, (row) => money(row.ownDevicesGainNanoEur!), hasOwnGain],
    ['self-sufficiency', (row) => percent(row.selfSufficiency, row)],
    ['received kWh', (row) => kwhText(row.receivedWh, { decimals: 1 })],
    ['supplied kWh', (row) => kwhText(row.suppliedWh, { decimals: 1 })],
    ['curtailed kWh', (row) => kwhText(row.curtailedWh!, { decimals: 1 }), Boolean(total.curtailedWh)],
  ]);
}

/** The largest losses first; those that the energy left in a battery makes up for are named apart. */
function loserSentences({ members, currency }: ShownSavings, most: number): string[] {
  const losers = members
    .filter(({ savingNanoEur }) => savingNanoEur.startsWith('-'))
    .sort((a, b) => Number(a.savingNanoEur) - Number(b.savingNanoEur));

  const amount = (nanoEur: string) =>
    `${isCent(nanoEur) ? money(nanoEur.replace('-', '')) : 'under 0.01'} ${currency}`;
  const describe = ({ name, savingNanoEur, storedDifferenceWh, storedDifferenceNanoEur }: ShownMember) => {
    const stored =
      storedDifferenceWh !== null && Math.abs(storedDifferenceWh) >= 50
        ? `, ${storedDifferenceWh > 0 === savingNanoEur.startsWith('-') ? 'but' : 'and'} ${kwhText(Math.abs(storedDifferenceWh), { decimals: 1 })} kWh ${storedDifferenceWh > 0 ? 'more' : 'less'} in its stores, worth ${amount(storedDifferenceNanoEur!)}`
        : '';
    return `${name} (${amount(savingNanoEur)}${stored})`;
  };

  const sentence = (lead: string, named: readonly ShownMember[]): string[] => {
    const more = named.length > most ? `, and ${named.length - most} more in savings.csv` : '';
    return named.length === 0 ? [] : [`${lead}: ${named.slice(0, most).map(describe).join(', ')}${more}.`];
  };

  const remains = (row: ShownRow) => isWorseOff(row.savingNanoEur, row);

  return [
    ...sentence('Would lose by joining', losers.filter(remains)),
    ...sentence(
      'Show a loss that the energy gained by their stores can make up for',
      losers.filter((row) => !remains(row)),
    ),
    ...sentence(
      'Avoid a loss only because their stores lost energy',
      members.filter((row) => remains(row) && !losers.includes(row)),
    ),
  ];
}

/** What planning, trading and the policy add to plain sharing; null: unknown. */
function computeGainOverNetted({
  nettedCostNanoEur,
  costNanoEur,
  incentiveNanoEur,
}: ShownMember): bigint | null {
  if (nettedCostNanoEur === null) return null;
  return BigInt(nettedCostNanoEur) - BigInt(costNanoEur) + BigInt(incentiveNanoEur ?? 0);
}

const NAMED_MEMBERS = 3;

/** Who gains and who loses against plain sharing, the largest amounts first. */
export function describeGainsOverNetted({ members, currency }: ShownSavings): string[] {
  if (members.some(({ nettedCostNanoEur }) => nettedCostNanoEur === null)) return [];

  const describeSide = (sign: bigint, verb: string): string => {
    const side = members
      .map((member) => ({ name: member.name, amount: sign * computeGainOverNetted(member)! }))
      .filter(({ amount }) => amount > 0n && isCent(String(amount)))
      .sort((a, b) => Number(b.amount - a.amount));
    if (side.length === 0) return `nobody ${verb}s`;

    const total = `${money(String(side.reduce((sum, { amount }) => sum + amount, 0n)))} ${currency}`;
    if (side.length === 1) return `${side[0]!.name} ${verb}s ${total}`;

    const named = side.slice(0, NAMED_MEMBERS).map(({ name, amount }) => `${name} ${money(String(amount))}`);
    return `${side.length} members ${verb} ${total} (${side.length > NAMED_MEMBERS ? 'most: ' : ''}${named.join(', ')})`;
  };
  return [
    `Bills against plain sharing, without planning or trading: ${describeSide(1n, 'gain')}; ${describeSide(-1n, 'lose')}.`,
  ];
}

function flexibilitySentences(report: ShownSavings): string[] {
  const { optimum, capture, currency, total, nettedCostNanoEur, actualCostNanoEur } = report;
  const bound = optimum?.isLowerBound ? 'at least ' : '';
  const less = total.incentiveNanoEur === null ? '' : ' less the incentive';
  const best = optimum && `${bound}${money(optimum.costNanoEur)} ${currency}`;

  // Without a netted cost, the stored capture was measured from the stand-alone cost.
  if (nettedCostNanoEur === null) return best ? [`Optimum: ${best}.`] : [];

  const costs = [
    `Netted cost${less}: ${money(nettedCostNanoEur)} ${currency}, with batteries following their own home and devices charging at once.`,
    `Actual cost${less}: ${money(actualCostNanoEur)} ${currency}, for members and fund together.`,
  ];
  if (best === null) return costs;

  if (Number(money(optimum!.costNanoEur)) > Number(money(nettedCostNanoEur))) {
    return [
      ...costs,
      `Optimum${less}: ${best}. It starts with this run's stores and the netted cost with its own, so capture needs a longer run.`,
    ];
  }

  const suppliers = new Set(report.members.map(({ supplierPrices }) => JSON.stringify(supplierPrices))).size;
  const meritOrder =
    suppliers > 1 && money(nettedCostNanoEur) !== money(optimum!.costNanoEur)
      ? ' The optimum is lower because it shares first where supplier prices differ most, instead of pro rata.'
      : '';

  return [
    ...costs,
    `Optimum${less}: ${best}, with perfect foresight and all devices coordinated.`,
    capture === null
      ? `Flexibility capture: nothing to capture, as no device can improve on netting.${meritOrder}`
      : `Flexibility capture: ${capture > 0 ? bound : ''}${capture.toFixed(3)} = (netted - actual) / (netted - optimum).`,
  ];
}

export function savingsSentences(report: ShownSavings, mostLosers = Infinity): string[] {
  const { total, members, currency, incentiveNotes } = report;
  const sentences = loserSentences(report, mostLosers);

  if (members.some((member) => isCent(member.ownDevicesGainNanoEur))) {
    sentences.push(
      '"Own devices" is the gain from planning them alone. It needs no community, and is not part of the saving.',
    );
  }
  if (isCent(total.storedDifferenceNanoEur)) {
    const [sign, value] = total.storedDifferenceWh! < 0 ? ['less', 'lower'] : ['more', 'higher'];
    const amount = money(total.storedDifferenceNanoEur.replace('-', ''));
    sentences.push(
      `Stores gained ${sign} energy than stand-alone; at the mean pool price that makes the saving ${amount} ${currency} ${value} than on the bills.`,
    );
  }

  sentences.push(...describeGainsOverNetted(report), ...flexibilitySentences(report));
  if (total.incentiveNanoEur !== null) {
    const counted = report.days === null ? 'in addition to' : 'included in';
    sentences.push(
      `Incentive: ${money(total.incentiveNanoEur)} ${currency}, ${counted} the saving.`,
      ...incentiveNotes,
    );
  }

  if (!total.isLoadKnown)
    sentences.push(
      '≥ marks a lower bound: import and export data omit the PV energy that a home uses itself.',
    );
  return sentences;
}

export const savingsTitle = ({ from, to, timeZone }: ShownSavings): string =>
  `Savings from ${from} to ${to} (${timeZone})`;

/** Maximum number of losers named in terminal output that omits the member list. */
const UNLISTED_LOSERS = 5;

export function savingsLines(report: SavingsReport, { listMembers }: { listMembers: boolean }): string[] {
  const { columns, rows } = savingsTable(report);
  const cells = rows.map((row) => row.map(printable));
  const lines = [
    ...alignTable({ columns, rows: listMembers ? cells : cells.slice(-1) }),
    ...savingsSentences(report, listMembers ? Infinity : UNLISTED_LOSERS).map(printable),
  ];
  return [savingsTitle(report), ...lines.map((line) => `  ${line}`)];
}

/** The summary counts only the clear losses: an uncertain one is within the doubt about the stored energy's value. */
function classifyLoss(row: MemberSavings): 'clear' | 'uncertain' | 'none' {
  if (isWorseOff(row.savingNanoEur, row)) return 'clear';
  return sumWithStores(row) < 0n ? 'uncertain' : 'none';
}

const formatExact = (nanoEur: string | bigint | null): string | null =>
  nanoEur === null ? null : eurText(BigInt(nanoEur));

const SAVINGS = defineCsvTable<MemberSavings & { currency: string }>({
  member: (row) => row.id,
  name: (row) => row.name,
  currency: (row) => row.currency,
  stand_alone_cost: (row) => formatExact(row.standAloneCostNanoEur),
  community_cost: (row) => formatExact(row.costNanoEur),
  saving: (row) => formatExact(row.savingNanoEur),
  incentive: (row) => formatExact(row.incentiveNanoEur),
  self_sufficiency: (row) => row.selfSufficiency?.toFixed(4),
  stand_alone_self_sufficiency: (row) => row.standAloneSelfSufficiency?.toFixed(4),
  load_known: (row) => row.isLoadKnown,
  load_kwh: (row) => (row.hasUnknownFlows ? null : kwhText(row.loadWh)),
  pv_kwh: (row) => (row.hasUnknownFlows ? null : kwhText(row.pvWh)),
  received_kwh: (row) => kwhText(row.receivedWh),
  supplied_kwh: (row) => kwhText(row.suppliedWh),
  uncontrolled_cost: (row) => formatExact(row.uncontrolledCostNanoEur),
  own_devices_gain: (row) => formatExact(row.ownDevicesGainNanoEur),
  stored_difference_kwh: (row) => kwhText(row.storedDifferenceWh),
  curtailed_kwh: (row) => kwhText(row.curtailedWh),
  stored_difference_value: (row) => formatExact(row.storedDifferenceNanoEur),
  netted_cost: (row) => formatExact(row.nettedCostNanoEur),
  gain_over_netted: (row) => formatExact(computeGainOverNetted(row)),
  saving_with_stores: (row) => formatExact(sumWithStores(row)),
  stored_value_uncertainty: (row) => formatExact(row.storedUncertaintyNanoEur),
  loss: classifyLoss,
});

/** Contents by file name. */
export function savingsFiles({ members, currency, sharedEnergy }: SavingsReport): Record<string, string> {
  const shared = sharedEnergy.flatMap(({ month, byHourWh }) =>
    byHourWh.map((wh, hour) => [month, hour, kwhText(wh)]),
  );
  return {
    'savings.csv': SAVINGS.formatFile(members.map((member) => ({ ...member, currency }))),
    'shared_energy.csv': csvText(['month', 'hour', 'shared_kwh'], shared),
  };
}
