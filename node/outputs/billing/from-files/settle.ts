/** The final settlement of days with equal rates, without a chain: no trades, and nothing provisional. */
import { createPeriodSettlement } from '../../../chain/accounting/period.ts';
import type { StepReading } from '../../../chain/accounting/period-types.ts';
import { stepPrices } from '../../../chain/market/tariff.ts';
import { valueNanoEur } from '../../../chain/protocol/units.ts';
import type { CommunitySource } from '../../../inputs/community/file/read.ts';
import type { Period } from '../../../inputs/meter-exports/series.ts';
import { toChainTariff } from '../../../inputs/tariffs/convert.ts';
import { cutPricesNotice } from '../../../inputs/tariffs/cut-prices.ts';
import { createIncentiveTally, isEligible } from '../../../inputs/tariffs/italy.ts';
import { localTimeAt } from '../../../platform/time/local-time.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { convertSettlement } from '../invoices/items.ts';
import type { BillingTerms } from '../model/terms.ts';
import type { Item } from '../model/totals.ts';
import type { BilledMember, BilledMonth } from './checks.ts';
import { wholesalePrices } from './prices.ts';
import { memberSuppliers } from './suppliers.ts';

type Suppliers = ReturnType<typeof memberSuppliers>;

/** The settlement's participants are the metering points, numbered in the order of their members. */
function readStep(
  members: readonly BilledMember[],
  suppliers: Suppliers,
  { step, startMs, stepMs }: { step: number; startMs: number; stepMs: number },
): StepReading[] {
  const readings: StepReading[] = [];
  let points = 0;
  members.forEach(({ span, readings: own }, owner) => {
    let member = points;
    points += own.points.length;
    if (startMs < span.startMs || startMs >= span.endMs) return;

    const at = (startMs - span.startMs) / stepMs;
    const netWh = sumBy(own.points, (point) => point.importWh[at]! - point.exportWh[at]!);
    const supplierPrices = suppliers[owner]?.add(step, netWh);
    for (const { importWh, exportWh, allocation: given } of own.points) {
      const metered = { importWh: importWh[at]!, exportWh: exportWh[at]! };
      const allocation = given
        ? { receivedWh: given.receivedWh[at]!, suppliedWh: given.suppliedWh[at]! }
        : undefined;
      readings.push({ member: member++, ...metered, allocation, supplierPrices });
    }
  });
  return readings;
}

/** Two entries per point, its import and its export, because GSE counts both in full. */
function incentiveFlows(readings: readonly StepReading[], points: number, isPerPoint: boolean): number[] {
  const flows = new Array<number>(2 * points).fill(0);
  for (const { member, importWh, exportWh } of readings) {
    const nettedWh = isPerPoint ? 0 : Math.min(importWh, exportWh);
    flows[2 * member] = importWh - nettedWh;
    flows[2 * member + 1] = nettedWh - exportWh;
  }
  return flows;
}

function savingNotices(members: readonly BilledMember[], suppliers: Suppliers, hasPrices: boolean): string[] {
  const own = members
    .filter((_, i) => suppliers[i]?.lacksPrices)
    .map(
      ({ entry }) =>
        `the invoice of "${entry.name}" shows no saving, because its tariff needs prices: {file}`,
    );
  return hasPrices ? own : ['the invoices show no saving, because the tariff needs prices: {file}', ...own];
}

/** Returns one part per metering point; its `owner` is a position in `members`. Throws as `wholesalePrices`. */
export function settleDays(source: CommunitySource, terms: BillingTerms, days: Period, billed: BilledMonth) {
  const { members, stepMs, calculation } = billed;
  const { timeZone, currency } = terms;
  const startsMs = Array.from(
    { length: (days.endMs - days.startMs) / stepMs },
    (_, step) => days.startMs + step * stepMs,
  );

  const doubts: string[] = [];
  const warn = (doubt: string) => void doubts.push(doubt);
  const wholesale = wholesalePrices(source, terms, startsMs, warn);
  const tariff = toChainTariff(terms.tariff, { timeZone, currency, startMs: days.startMs });
  const calendar = { params: { calendarStartMs: days.startMs, stepNominalMs: stepMs } };
  const suppliers = memberSuppliers(source, terms, members, { calendar, startsMs, wholesale }, warn);

  const points = members.flatMap(({ readings }, owner) =>
    readings.points.map((_, i) => ({ owner, isFirst: i === 0, cancelledWh: 0, cancelledNanoEur: 0n })),
  );
  const hasIncentive = terms.incentiveKeptBps !== null && isEligible(points.length);
  const tally = hasIncentive ? createIncentiveTally(terms.tariff.incentive!) : null;
  const settlement = createPeriodSettlement();
  // Members' own suppliers do not bill the energy that the grid operator allocates, regardless of prices.
  const netsAtAnyPrice = terms.model === 'own-suppliers';

  for (const [step, startMs] of startsMs.entries()) {
    const wholesaleMicroEurPerKwh = wholesale?.[step] ?? 0;
    const prices = stepPrices(calendar, { tariff, aggregatorFeeBps: 0 }, { step, wholesaleMicroEurPerKwh });
    const readings = readStep(members, suppliers, { step, startMs, stepMs });
    settlement.add({ day: localTimeAt(startMs, timeZone).day - 1, tariff, prices, readings, netsAtAnyPrice });
    tally?.add({
      startMs,
      wholesaleMicroEurPerKwh,
      netImportWh: incentiveFlows(readings, points.length, calculation.isPerPoint),
    });

    for (const { member, importWh, exportWh, supplierPrices: own = prices } of readings) {
      const wh = Math.min(importWh, exportWh);
      if (wh === 0) continue;
      points[member]!.cancelledWh += wh;
      points[member]!.cancelledNanoEur += valueNanoEur(wh, own.buyMicroEurPerKwh - own.sellMicroEurPerKwh);
    }
  }

  const { byMemberNanoEur: incentives = [], notices = [] } = tally?.result() ?? {};
  const parts = settlement.members().map((settled) => {
    const { owner, isFirst, cancelledWh, cancelledNanoEur } = points[settled.member]!;
    const supplier = suppliers[owner];
    // A supplier bills both directions of the meter in full, and its monthly charges.
    const charges = isFirst && supplier ? supplier.chargesNanoEur() : 0n;
    const extra = terms.model === 'own-suppliers' ? cancelledNanoEur + charges : 0n;
    const extraItem: Item = { kind: 'grid-import', energyWh: 0, netNanoEur: extra };
    const [imported = 0n, exported = 0n] = incentives.slice(2 * settled.member);
    return {
      owner,
      settled,
      items: [...convertSettlement(settled, tariff, { cancelledWh }).items, extraItem],
      standAloneNanoEur:
        wholesale === null || supplier?.lacksPrices ? null : settled.standAloneNanoEur + extra,
      incentiveNanoEur: imported + exported,
    };
  });

  const priced = (wholesale ?? []).map((price, step) => ({ step, tariff, wholesaleMicroEurPerKwh: price }));
  const cut = cutPricesNotice(calendar, priced) ?? [];
  return {
    wholesale,
    parts,
    notices: [doubts, cut, notices, savingNotices(members, suppliers, wholesale !== null)].flat(),
  };
}
