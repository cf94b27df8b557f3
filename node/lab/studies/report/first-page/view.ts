/** The content of the page for neighbours as plain text in one language. */
import type { Language } from '../../../../inputs/community/file/billing-schema.ts';
import { sumBy } from '../../../../platform/util/sums.ts';
import type {
  Equipment,
  FirstPage,
  FirstPageMember,
  Range,
  SupplierPrices,
} from '../../savings/first-page-types.ts';
import { listAssumptions } from './assumptions.ts';
import { describeLeadingOption, optionTables } from './options.ts';
import { listGridCautions, tabulatePeaks } from './peaks.ts';
import { centsOf, createWriter, scaled, type TableView, type Writer, YEAR_DAYS } from './writer.ts';

const NOTABLE_SHARE = 0.05;
/** A saving beyond this multiple of the cost means that the cost is near zero, and is given no percentage. */
const MAX_SAVING_PER_COST = 3;

interface FirstPageView {
  readonly title: string;
  readonly basis: string;
  readonly headline: string;
  readonly summary: readonly string[];
  readonly cautions: readonly string[];
  readonly tables: readonly TableView[];
  /** No items outside plans. */
  readonly assumptions: { readonly title: string; readonly items: readonly string[] };
  readonly appendix: string;
}

/** Whole cents per year. */
interface Yearly {
  readonly cost: number;
  readonly saving: Range;
  readonly ownGain: number;
}

interface Totals {
  readonly total: Yearly;
  readonly best: Yearly | null;
}

function yearlyOf({ perYear }: Writer, member: FirstPageMember): Yearly {
  const { standAloneCost, saving, ownDevicesGain = 0 } = member;
  return { cost: perYear(standAloneCost), saving: scaled(saving, perYear), ownGain: perYear(ownDevicesGain) };
}

/** Adds the rounded amounts, so that the columns add up as printed. */
function totalOf(rows: readonly Yearly[]): Yearly {
  const sum = (of: (row: Yearly) => number) => sumBy(rows, of);
  return {
    cost: sum((row) => row.cost),
    saving: [sum((row) => row.saving[0]), sum((row) => row.saving[1])],
    ownGain: sum((row) => row.ownGain),
  };
}

/** A plan's total with perfect control, which has a baseline of its own; null if it is the same as `total`. */
function bestOf({ perYear }: Writer, { bestSaving, members }: FirstPage, total: Yearly): Yearly | null {
  if (bestSaving === undefined) return null;
  const isSame = centsOf(members.reduce((rest, { saving }) => rest - saving[0], bestSaving)) === 0;
  if (isSame && total.ownGain === 0) return null;
  const saving = isSame ? total.saving[0] : perYear(bestSaving);
  return { cost: total.cost - total.ownGain, saving: [saving, saving], ownGain: 0 };
}

const hasPercent = ({ cost, saving }: Yearly): boolean =>
  cost !== 0 && saving.every((cents) => Math.abs(cents / cost) <= MAX_SAVING_PER_COST);

function percentText({ range, tenths }: Writer, row: Yearly): string {
  const { cost, saving } = row;
  if (!hasPercent(row)) return '–';
  return `${range(saving, (cents) => tenths((100 * cents) / Math.abs(cost)))}\u00a0%`;
}

function equipmentText({ say, number }: Writer, equipment: Equipment): string {
  const { pvKwp, batteryKwh, cars, waterHeaters, hasUnsizedPv, exportLimitKw } = equipment;
  const counted = (count: number, name: string) => (count > 1 ? `${count} × ${name}` : count === 1 && name);
  const items = [
    hasUnsizedPv ? say('unsizedPv') : pvKwp > 0 && say('pv', { size: number(pvKwp) }),
    batteryKwh > 0 && say('battery', { size: number(batteryKwh) }),
    equipment.hasHeatPump && say('heatPump'),
    counted(cars, say('car')),
    counted(waterHeaters, say('waterHeater')),
    exportLimitKw !== undefined && say('exportLimit', { size: number(exportLimitKw) }),
  ];
  return items.filter(Boolean).join(', ') || say('noEquipment');
}

function pricesText({ say, priceRange }: Writer, prices: SupplierPrices): string {
  const energy = say('prices', { buy: priceRange(prices.buyPerKwh), sell: priceRange(prices.feedInPerKwh) });
  return prices.hasFixedCharges ? `${energy}, ${say('fixedCharges')}` : energy;
}

function membersTable(writer: Writer, page: FirstPage, rows: Yearly[], { total, best }: Totals): TableView {
  const { members, bestSaving } = page;
  const { say, cents, range } = writer;
  const tariffs = members.map(({ prices }) => pricesText(writer, prices));
  const hasTariffs = new Set(tariffs).size > 1;
  const hasOwnGain = rows.some(({ ownGain }) => ownGain !== 0);
  const amounts = (row: Yearly) => [
    cents(row.cost),
    range(row.saving, cents),
    percentText(writer, row),
    ...(hasOwnGain ? [row === best ? '–' : cents(row.ownGain)] : []),
  ];
  const texts = [say('member'), say('equipment'), ...(hasTariffs ? [say('tariff')] : [])];
  const hasLoads = members.some(({ loadKwh }) => loadKwh !== undefined);
  const loadCells = (kwh?: number) =>
    hasLoads ? [kwh === undefined ? '' : writer.number(Math.round((kwh * YEAR_DAYS) / page.days))] : [];
  const isPlan = bestSaving !== undefined;
  const numbers = [
    ...(hasLoads ? [say('load')] : []),
    say(isPlan ? 'uncontrolled' : 'standAlone'),
    say('saving'),
    say('percent'),
    ...(hasOwnGain ? [say('ownGain')] : []),
  ];
  const notes = [
    say(isPlan ? 'uncontrolledNote' : 'aloneNote'),
    rows.some(({ cost }) => cost < 0) && say('incomeNote'),
    rows.some((row) => hasPercent(row) && row.cost > 0 && row.saving[1] > row.cost) && say('beyondCostNote'),
    hasOwnGain && say(isPlan ? 'possibleOwnGainNote' : 'ownGainNote'),
    best !== null && say('rowsNote'),
  ];
  const sumRow = (label: string, row: Yearly) =>
    ({
      cells: [label, ...texts.slice(1).map(() => ''), ...loadCells(), ...amounts(row)],
      mark: 'sum',
    }) as const;
  return {
    title: say('membersTitle'),
    lead: hasTariffs ? say('ownTariffs') : say('commonTariff', { prices: tariffs[0] ?? '–' }),
    columns: [...texts, ...numbers].map((title, i) => ({ title, isNumber: i >= texts.length })),
    rows: [
      ...members.map(({ name, equipment, loadKwh }, i) => ({
        cells: [
          name,
          equipmentText(writer, equipment),
          ...(hasTariffs ? [tariffs[i]!] : []),
          ...loadCells(loadKwh),
          ...amounts(rows[i]!),
        ],
        mark: rows[i]!.saving[0] < 0 ? ('loss' as const) : undefined,
      })),
      sumRow(say('total'), total),
      ...(best === null ? [] : [sumRow(say('bestTotal'), best)]),
    ],
    notes: notes.filter((note) => note !== false),
  };
}

function headlineOf({ say, moneyRange }: Writer, { total, best }: Totals): string {
  const [low, high] = scaled([total.saving[0], (best ?? total).saving[1]], Number);
  if (low === 0 && high === 0) return say('savesNothing');
  return high <= 0
    ? say('loses', { amount: moneyRange([-high, -low]) })
    : say('saves', { amount: moneyRange([low, high]) });
}

/** Each percentage appears next to the cost that it refers to. */
function shareSentences(writer: Writer, { total, best }: Totals): (string | false)[] {
  const { say, money, moneyRange } = writer;
  const termsOf = (row: Yearly) => ({ percent: percentText(writer, row), cost: money(Math.abs(row.cost)) });
  if (best !== null && Math.min(total.cost, best.cost) > 0 && hasPercent(total) && hasPercent(best)) {
    if (total.saving[0] === 0 && best.saving[0] === 0) return [];
    return [
      say('shareToday', { ...termsOf(total), amount: moneyRange(total.saving) }),
      say('shareBest', { ...termsOf(best), amount: moneyRange(best.saving) }),
    ];
  }
  return [
    best === null &&
      total.cost > 0 &&
      total.saving[1] > 0 &&
      hasPercent(total) &&
      say('share', termsOf(total)),
    total.cost < 0 && say('incomeShare', termsOf(total)),
  ];
}

function summaryOf(
  writer: Writer,
  { incentive, grant = 0, bestSaving }: FirstPage,
  totals: Totals,
): string[] {
  const { say, money, moneyRange, perYear } = writer;
  const { ownGain } = totals.total;
  return [
    ...shareSentences(writer, totals),
    incentive !== undefined && say('incentive', { amount: moneyRange(scaled(incentive, perYear)) }),
    perYear(grant) > 0 && say('grant', { amount: money(perYear(grant)) }),
    ownGain > 0 &&
      say(bestSaving === undefined ? 'ownDevices' : 'possibleOwnDevices', { amount: money(ownGain) }),
  ].filter((sentence) => sentence !== false);
}

/** Null: the member does not lose. A loss that the energy left in its battery covers would not repeat all year. */
function lossOf({ perYear }: Writer, { storedValue = 0 }: FirstPageMember, { saving: [low, high] }: Yearly) {
  if (low >= 0) return null;
  if (low + perYear(storedValue) >= 0) return 'storedLosers';
  return high < 0 ? 'losers' : 'possibleLosers';
}

function loserSentences(writer: Writer, { members }: FirstPage, rows: readonly Yearly[]): string[] {
  return (['losers', 'possibleLosers', 'storedLosers'] as const).flatMap((key) => {
    const names = members.flatMap((member, i) => {
      if (lossOf(writer, member, rows[i]!) !== key) return [];
      const [low, high] = rows[i]!.saving;
      const loss = writer.moneyRange([high < 0 ? -high : -low, -low]);
      return key === 'storedLosers' ? member.name : `${member.name} (${loss})`;
    });
    return names.length === 0 ? [] : writer.say(key, { names: names.join(', ') });
  });
}

function seasonalSentences({ say, number, moneyRange }: Writer, page: FirstPage): string[] {
  // A clock change makes a whole year an hour shorter.
  if (Math.round(page.days) >= YEAR_DAYS) return [];
  const days = number(page.days < 2 ? page.days : Math.round(page.days));
  if (page.variants?.length) return [say('seasonalOptions', { days })];

  const end = (i: 0 | 1) => sumBy(page.members, ({ saving }) => saving[i]);
  const amount = moneyRange(scaled([end(0), page.bestSaving ?? end(1)], centsOf));
  return [say('seasonal', { days, amount })];
}

/** In a short run, the batteries' final charge can outweigh the saving. */
function storedSentences({ say, money, perYear }: Writer, { members }: FirstPage, total: Yearly): string[] {
  const cents = perYear(sumBy(members, ({ storedValue = 0 }) => storedValue));
  if (Math.abs(cents) <= NOTABLE_SHARE * Math.abs(total.saving[0])) return [];
  return [say(cents < 0 ? 'storedLess' : 'storedMore', { amount: money(Math.abs(cents)) })];
}

export function firstPageView(page: FirstPage, language: Language): FirstPageView {
  const writer = createWriter(page, language);
  const { say, date } = writer;
  const { name, members, variants = [] } = page;
  const rows = members.map((member) => yearlyOf(writer, member));
  const total = totalOf(rows);
  const totals = { total, best: bestOf(writer, page, total) };
  const losers = loserSentences(writer, page, rows);
  const basis = say('basis', { members: members.length, from: date(page.from), to: date(page.to) });

  const today = [
    headlineOf(writer, totals),
    ...summaryOf(writer, page, totals),
    ...(losers.length === 0 ? [say('nobodyLoses')] : []),
  ];
  const table = membersTable(writer, page, rows, totals);

  // Options lead the page. Today's result then introduces its own table, unless there is nothing to share yet.
  const hasOptions = variants.length > 0;
  const [headline, ...summary] = hasOptions ? describeLeadingOption(writer, variants) : today;
  const isIdle = totals.best === null && rows.every(({ saving }) => saving[0] === 0);
  const isCommonTariff = new Set(members.map(({ prices }) => pricesText(writer, prices))).size === 1;
  const lead = [...(isIdle ? [] : today), ...losers, ...(isCommonTariff ? [] : [table.lead])].join(' ');
  const tariff = hasOptions && isCommonTariff ? [table.lead!] : [];

  return {
    title: say('title', { name }),
    basis: page.isSynthetic ? `${basis} ${say('synthetic')}` : basis,
    headline: headline!,
    summary,
    cautions: [
      ...(page.basis?.missing ?? []).map((input) => say(input)),
      ...(hasOptions ? [] : losers),
      ...listGridCautions(writer, page),
      ...seasonalSentences(writer, page),
      ...storedSentences(writer, page, total),
    ],
    tables: [
      ...optionTables(writer, variants),
      ...tabulatePeaks(writer, page),
      hasOptions ? { ...table, title: say('todayTitle'), lead } : table,
    ],
    assumptions: {
      title: say('assumptionsTitle'),
      items: page.basis ? [...tariff, ...listAssumptions(writer, page.basis, variants)] : [],
    },
    appendix: say('appendix'),
  };
}
