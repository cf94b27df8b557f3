/** The final settlement of a month without a chain: no trades, and nothing provisional. */
import { createHash } from 'node:crypto';
import { createPeriodSettlement } from '../../accounting/period.ts';
import type { MemberTotals as Settled, StepReading } from '../../accounting/period-types.ts';
import type { CommunitySource } from '../../community/file/read.ts';
import { stepPrices } from '../../market/tariff.ts';
import type { Period } from '../../meter-exports/series.ts';
import { accountName } from '../../protocol/accounts.ts';
import type { Tariff } from '../../protocol/types.ts';
import { valueNanoEur } from '../../protocol/units.ts';
import { toChainTariff } from '../../tariffs/convert.ts';
import { cutPricesNotice } from '../../tariffs/cut-prices.ts';
import { createIncentiveTally } from '../../tariffs/italy.ts';
import { localTimeAt } from '../../time/local-time.ts';
import { MINUTE_MS } from '../../util/time.ts';
import { settledPart } from '../invoices/items.ts';
import type { BillingTerms } from '../invoices/terms.ts';
import type { MemberTotals } from '../invoices/totals.ts';
import type { BilledMember } from './checks.ts';
import { wholesalePrices } from './prices.ts';
import { memberSuppliers } from './suppliers.ts';

/** Import and export that cancel within a step, and the supplier's net charge for them. */
interface Cancelled {
  wh: number;
  nanoEur: bigint;
}

/** Members are numbered by their position in `members`. */
function readingsAt(members: readonly BilledMember[], startMs: number, stepMs: number): StepReading[] {
  const readings: StepReading[] = [];
  for (const [member, { span, readings: own }] of members.entries()) {
    if (startMs < span.startMs || startMs >= span.endMs) continue;
    const step = (startMs - span.startMs) / stepMs;
    const { importWh, exportWh, allocation: given } = own;
    const allocation = given
      ? { receivedWh: given.receivedWh[step]!, suppliedWh: given.suppliedWh[step]! }
      : undefined;
    readings.push({ member, importWh: importWh[step]!, exportWh: exportWh[step]!, allocation });
  }
  return readings;
}

/** SHA-256 of the terms, the prices and every member's readings. */
function rootOf(members: readonly BilledMember[], terms: BillingTerms, wholesale: number[] | null): string {
  const hash = createHash('sha256').update(JSON.stringify([terms, wholesale]));
  for (const { span, readings } of members) {
    const columns = [readings.importWh, readings.exportWh, ...Object.values(readings.allocation ?? {})];
    hash.update(JSON.stringify([span.startMs, ...columns.map((column) => column.join())]));
  }
  return hash.digest('hex');
}

function totalsOf(
  member: BilledMember,
  settled: Settled,
  cancelled: Cancelled & { chargesNanoEur: bigint },
  terms: BillingTerms,
  tariff: Tariff,
): MemberTotals {
  const { index, entry, span, flows, readings } = member;
  const firstDay = localTimeAt(span.startMs, terms.timeZone).day - 1;
  const part = settledPart(settled, tariff, { firstDay, cancelledWh: cancelled.wh });
  // A supplier bills both directions of the meter in full, and its monthly charges.
  const extra = terms.model === 'own-suppliers' ? cancelled.nanoEur + cancelled.chargesNanoEur : 0n;
  const stated = [...new Set(flows.map(({ meter }) => meter))].filter((meter) => meter !== '');
  return {
    name: entry.name,
    member: accountName(index),
    fromMs: span.startMs,
    untilMs: span.endMs,
    meters: [entry.meter ?? stated].flat(),
    ...part,
    items: [...part.items, { kind: 'grid-import', energyWh: 0, netNanoEur: extra }],
    standAloneNanoEur: settled.standAloneNanoEur + extra,
    estimate: readings.estimate,
    isAllocated: readings.allocation !== null,
  };
}

/** Every member must have at least one step. Throws as `wholesalePrices`. */
export function settleMonth(
  source: CommunitySource,
  terms: BillingTerms,
  month: Period,
  members: readonly BilledMember[],
) {
  const { timeZone, currency } = terms;
  const stepMs = terms.stepMinutes * MINUTE_MS;
  const startsMs = Array.from(
    { length: (month.endMs - month.startMs) / stepMs },
    (_, step) => month.startMs + step * stepMs,
  );
  const wholesale = wholesalePrices(source, terms, startsMs);
  const tariff = toChainTariff(terms.tariff, { timeZone, currency, startMs: month.startMs });
  const calendar = { params: { calendarStartMs: month.startMs, stepNominalMs: stepMs } };
  const settlement = createPeriodSettlement();
  // Members' own suppliers do not bill the energy that the grid operator allocates, regardless of prices.
  const netsAtAnyPrice = terms.model === 'own-suppliers';
  const tally = terms.incentiveKeptBps === null ? null : createIncentiveTally(terms.tariff.incentive!);
  const cancelled = members.map((): Cancelled => ({ wh: 0, nanoEur: 0n }));
  const suppliers = memberSuppliers(source, terms, members, { calendar, startsMs, wholesale });
  for (const [step, startMs] of startsMs.entries()) {
    const wholesaleMicroEurPerKwh = wholesale?.[step] ?? 0;
    const prices = stepPrices(calendar, { tariff, aggregatorFeeBps: 0 }, { step, wholesaleMicroEurPerKwh });
    const readings = readingsAt(members, startMs, stepMs).map((reading) => {
      const supplierPrices = suppliers[reading.member]?.add(step, reading.importWh - reading.exportWh);
      return supplierPrices ? { ...reading, supplierPrices } : reading;
    });
    settlement.add({ day: localTimeAt(startMs, timeZone).day - 1, tariff, prices, readings, netsAtAnyPrice });
    const netImportWh = members.map(() => 0);
    for (const { member, importWh, exportWh, supplierPrices: own = prices } of readings) {
      netImportWh[member] = importWh - exportWh;
      const wh = Math.min(importWh, exportWh);
      if (wh === 0) continue;
      cancelled[member]!.wh += wh;
      cancelled[member]!.nanoEur += valueNanoEur(wh, own.buyMicroEurPerKwh - own.sellMicroEurPerKwh);
    }
    tally?.add({ startMs, wholesaleMicroEurPerKwh, netImportWh });
  }
  const [settled, incentive] = [settlement.members(), tally?.result()];
  const totals = members.map((member, i) => ({
    ...totalsOf(
      member,
      settled[i]!,
      { ...cancelled[i]!, chargesNanoEur: suppliers[i]?.chargesNanoEur() ?? 0n },
      terms,
      tariff,
    ),
    ...((wholesale === null || suppliers[i]?.lacksPrices) && { standAloneNanoEur: null }),
    incentiveNanoEur: incentive?.byMemberNanoEur[i] ?? 0n,
  }));
  const priced = (wholesale ?? []).map((price, step) => ({ step, tariff, wholesaleMicroEurPerKwh: price }));
  const cut = cutPricesNotice(calendar, priced);
  const notices = [
    ...(cut === null ? [] : [cut]),
    ...(incentive?.notices ?? []),
    ...(wholesale === null ? ['the invoices show no saving, because the tariff needs prices: {file}'] : []),
    ...members
      .filter((_, i) => suppliers[i]?.lacksPrices)
      .map(
        ({ entry }) =>
          `the invoice of "${entry.name}" shows no saving, because its tariff needs prices: {file}`,
      ),
  ];
  return { root: rootOf(members, terms, wholesale), totals, settled, notices };
}
