/** The content of an invoice in the member's language. The PDF, the HTML page and the mail only lay it out. */
import { percentToBps, toMicro } from '../../../inputs/tariffs/bands.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import {
  type Invoice,
  type InvoiceLine,
  type Issue,
  type Issuer,
  listAddressLines,
  supplierEnergy,
} from '../model/invoice.ts';
import { changesTariff, ratesOn } from '../model/terms.ts';
import type { GapTotals } from '../model/totals.ts';
import { isSaleLine, sumVat, supplyVatCents } from '../model/vat.ts';
import { daysBetween, daysOfMonth } from '../period.ts';
import { type Context, type Field, present } from './context.ts';
import { type Drawing, dailyChart } from './drawings.ts';
import { type DueBox, dueOf } from './due.ts';
import { type InvoiceTranslator, translatorOf } from './language.ts';

export interface TableRow {
  /** Item, kWh, unit price, net, VAT rate, VAT, total. */
  readonly cells: readonly string[];
  readonly note?: string;
  readonly isBold?: boolean;
}

export interface InvoiceView {
  readonly language: string;
  readonly speaker: InvoiceTranslator;
  readonly title: string;
  readonly period: string;
  /** The first line is the name. */
  readonly issuer: readonly string[];
  readonly recipient: readonly string[];
  readonly facts: readonly Field[];
  readonly notices: readonly string[];
  readonly head: readonly string[];
  readonly rows: readonly TableRow[];
  readonly tableNote: string;
  readonly due: DueBox;
  readonly panels: readonly { title: string; fields: readonly Field[] }[];
  readonly charts: readonly Drawing[];
  readonly notes: readonly string[];
}

function lineRow({ issue, invoice, speaker }: Context, line: InvoiceLine): TableRow {
  const { say, cents } = speaker;
  const { kind, energyWh, priceMicroEurPerKwh: price, netCents, vatBps, vatCents } = line;
  const { from = invoice.from, to = invoice.to } = line;
  const dates = line.from === undefined ? '' : `${speaker.date(from)} – ${speaker.date(to)}`;
  const days = daysBetween(from, to) + 1;
  const monthDays = daysOfMonth(issue.month);
  const partFee =
    kind === 'fee' && days < monthDays
      ? say('partFee', { days, monthDays, fee: speaker.money(ratesOn(issue.terms, from).feeCents) })
      : '';
  const quantity = price === null ? ['', ''] : [speaker.kwh(energyWh), speaker.price(price)];
  return {
    cells: [
      line.text ?? say(line.isSale ? 'credited' : kind),
      ...quantity,
      cents(netCents),
      speaker.number(vatBps / 100),
      cents(vatCents),
      cents(netCents + vatCents),
    ],
    note: present([dates, line.isMean ? say('meanPrice') : partFee]).join(', '),
  };
}

function rowsOf(context: Context): TableRow[] {
  const { issue, invoice, speaker } = context;
  const { say, cents } = speaker;
  const lines = [...invoice.lines, ...invoice.deductions];
  const net = sumBy(lines, (line) => line.netCents);
  const vat = sumBy(lines, (line) => line.vatCents);
  // The VAT of two sellers has no sum; the note below the table states each one's.
  const sellers = new Set(lines.filter(({ vatCents }) => vatCents !== 0).map(isSaleLine));
  const sums = issue.separatesVat && sellers.size > 1 ? ['', '', ''] : [cents(net), '', cents(vat)];
  const amountRow = (text: string, amount: number): TableRow => ({
    cells: [text, '', '', '', '', '', cents(amount)],
  });
  const carried = [
    ...invoice.payments.map(({ cents, date }) =>
      amountRow(say(cents > 0 ? 'paymentIn' : 'paymentOut', { date: speaker.date(date) }), -cents),
    ),
    ...invoice.pending.map((order) =>
      amountRow(say(order.cents > 0 ? 'pendingDebit' : 'pendingPayout', order), -order.cents),
    ),
  ];
  const { previousCents, writtenOffCents = 0 } = invoice;
  if (writtenOffCents !== 0)
    carried.push(amountRow(say(invoice.showsReversal ? 'writeOffReversed' : 'writtenOff'), -writtenOffCents));

  const ofMonth = [
    ...lines.map((line) => lineRow(context, line)),
    { cells: [say('total'), '', '', ...sums, cents(invoice.totalCents)], isBold: true },
  ];
  if (carried.length === 0 && previousCents === 0) return ofMonth;

  const balance = { ...amountRow(say('balance'), invoice.dueCents), isBold: true };
  return [...ofMonth, amountRow(say('previous'), previousCents + writtenOffCents), ...carried, balance];
}

function tableNote({ issue, invoice, speaker: { say, money, number } }: Context): string {
  const lines = [...invoice.lines, ...invoice.deductions].filter(({ vatBps }) => vatBps > 0);
  const sums = issue.separatesVat
    ? sumVat(lines)
    : [...new Set(lines.map(({ vatBps }) => vatBps))].flatMap((rate) =>
        sumVat(lines.filter(({ vatBps }) => vatBps === rate).map((line) => ({ ...line, isSale: false }))),
      );

  const namesSeller = sums.some(({ isSale }) => isSale);
  const summaries = sums.map(({ isSale, vatBps, netCents, vatCents }) => {
    const sign = isSale ? -1 : 1;
    const sum = say('vatSummary', {
      rate: number(vatBps / 100),
      net: money(sign * netCents),
      vat: money(sign * vatCents),
    });
    return namesSeller ? `${say(isSale ? 'yourSale' : 'ourSale')}, ${sum}.` : `${sum}.`;
  });
  return [...summaries, say('signs')].join(namesSeller ? '\n' : ' ');
}

const isSelfBilled = ({ issue, invoice }: Context): boolean =>
  issue.separatesVat === true && [...invoice.lines, ...invoice.deductions].some(isSaleLine);

function titleOf(context: Context): string {
  const { invoice } = context;
  const { say } = context.speaker;
  if (invoice.corrects) return say('correction');
  if (!isSelfBilled(context)) return say(invoice.totalCents < 0 ? 'creditNote' : 'invoice');
  const hasPurchases = invoice.lines.some((line) => !isSaleLine(line) && line.netCents > 0);
  return say(hasPurchases ? 'invoiceAndSelfBilling' : 'selfBilling');
}

function meterText({ invoice, speaker: { date } }: Context, id: string): string {
  const dates = invoice.meterDates?.find(({ meter }) => meter === id);
  return dates ? `${id} (${date(dates.from ?? invoice.from)} – ${date(dates.to ?? invoice.to)})` : id;
}

function energyFields({ issue: { terms }, invoice, speaker }: Context): Field[] {
  const field = (key: Parameters<InvoiceTranslator['say']>[0], wh: number, isBold = false): Field => ({
    name: speaker.say(key),
    value: `${speaker.kwh(wh)} kWh`,
    isBold,
  });
  const { importWh, exportWh, receivedWh, suppliedWh, lines } = invoice;
  const supplier = supplierEnergy(terms, invoice);
  const hasSupplier = terms.model === 'own-suppliers';
  const gridWh = sumBy(lines, ({ kind, energyWh }) =>
    kind === 'grid-import' || kind === 'corrected-import' ? energyWh : 0,
  );
  const cancelledWh = hasSupplier ? 0 : importWh - receivedWh - gridWh;
  const taken = [
    field('imported', importWh, true),
    field('fromCommunity', receivedWh),
    hasSupplier && field('supplierBills', supplier.importWh),
  ];
  const given = [
    field('exported', exportWh, true),
    field('toCommunity', suppliedWh),
    hasSupplier && field('supplierPays', supplier.exportWh),
  ];
  return present<Field>([
    ...(importWh > 0 || exportWh === 0 ? taken : []),
    ...(exportWh > 0 ? given : []),
    cancelledWh > 0 && field('cancelled', cancelledWh),
  ]);
}

function savingFields({ issue, invoice: { saving }, speaker: { say, money } }: Context): Field[] {
  if (saving === null) return [];

  const { standAloneCents, supplierCents, cents } = saving;
  return present<Field>([
    { name: say('standAlone'), value: money(standAloneCents) },
    issue.terms.model === 'own-suppliers' && { name: say('supplierCost'), value: money(supplierCents) },
    { name: say('communityCost'), value: money(standAloneCents - supplierCents - cents) },
    { name: say(cents < 0 ? 'loss' : 'saving'), value: money(Math.abs(cents)), isBold: true },
  ]);
}

function chartsOf({ invoice: { days, from }, speaker }: Context): Drawing[] {
  const sides = [
    ['chartImport', days.map(([all, shared]) => [all, shared] as const)],
    ['chartExport', days.map(([, , all, shared]) => [all, shared] as const)],
  ] as const;
  return sides
    .filter(([, bars]) => bars.some(([wh]) => wh > 0))
    .map(([title, bars]) => dailyChart(bars, Number(from.slice(8)), speaker.say(title), speaker));
}

/** With a flat tariff, the prices from which the saving can be recomputed. */
function savingBasis({ issue: { terms }, speaker }: Context): string {
  const { bands, wholesale, shared, buyPerKwh, networkPerKwh, leviesPerKwh, vatPercent, feedInPerKwh } =
    terms.tariff;
  if (bands ?? wholesale ?? shared ?? changesTariff(terms)) return speaker.say('savingBasisVarying');
  const net = toMicro(buyPerKwh) + toMicro(networkPerKwh) + toMicro(leviesPerKwh);
  const perKwh = (price: number) => `${speaker.price(price)} ${terms.currency}/kWh`;
  const buy = perKwh(Math.ceil((net * (10_000 + percentToBps(vatPercent))) / 10_000));
  return `${speaker.say('savingBasis')} ${speaker.say('tariff', { buy, sell: perKwh(toMicro(feedInPerKwh)) })}`;
}

function notesOf(context: Context): string[] {
  const { issue, invoice, speaker } = context;
  const { say, number } = speaker;
  const { terms, incentive } = issue;
  const producers = terms.tariff.incentive?.producersPercent ?? 50;
  const hasSupplier = terms.model === 'own-suppliers';
  return present<string>([
    present<string>([
      invoice.isAllocated ? say('byOperator') : say('byKey', { minutes: terms.stepMinutes }),
      hasSupplier && say(terms.isVirtual ? 'virtual' : 'ownSupplier'),
    ]).join(' '),
    incentive &&
      say('incentiveKey', {
        amount: speaker.money(incentive.cents),
        kept: number(terms.incentiveKeptBps! / 100),
        producers: number(producers),
        consumers: number(100 - producers),
      }),
    invoice.saving !== null && hasSupplier && !terms.isVirtual && savingBasis(context),
    invoice.saving !== null && supplyVatCents(invoice.lines) !== 0 && say('savingWithoutVat'),
    issue.note,
    say('root', issue as { root: string }),
  ]);
}

/** Estimates from files are shared like readings. A chain's gaps are not. */
function describeGaps({ issue, invoice: { estimate }, speaker }: Context): string | null {
  const { say, number, kwh } = speaker;
  if (estimate === null) return null;

  const { stepMinutes = issue.terms.stepMinutes } = estimate;
  const format = ({ steps, energyWh }: GapTotals) => ({
    hours: number((steps * stepMinutes) / 60),
    kwh: kwh(energyWh),
  });
  if (estimate.method === 'zero' && estimate.energyWh > 0) return say('knownTotal', format(estimate));
  if (estimate.kinds === undefined) return say(estimate.method, format(estimate));

  const { late, open } = estimate.kinds;
  return present<string>([
    late.steps > 0 && say('lateGap', format(late)),
    open.steps > 0 && say('openGap', format(open)),
    say('gapRemedy'),
  ]).join(' ');
}

function noticesOf(context: Context): string[] {
  const { issue, invoice, speaker, isDraft } = context;
  const { say, money } = speaker;
  const { corrects, isFinal } = invoice;
  return present<string>([
    isDraft && say('draftNotice'),
    corrects && say('corrects', { number: corrects }),
    ...(invoice.withdrawn ?? []).map(({ number, cents }) =>
      say(cents > 0 ? 'debitWithdrawn' : 'payoutWithdrawn', { number, amount: money(Math.abs(cents)) }),
    ),
    isSelfBilled(context) && say('selfBillingNotice'),
    isFinal && !corrects && say('final', { date: speaker.date(invoice.to) }),
    describeGaps(context),
    issue.incentive?.isEstimate === true && say('incentiveEstimate'),
  ]);
}

export const issuerLines = ({ name, address, email, vatId }: Issuer, { say }: InvoiceTranslator): string[] =>
  present<string>([
    name,
    address.join(', '),
    present<string>([email, vatId && `${say('vatId')} ${vatId}`]).join(' · '),
  ]);

export const memberField = (number: string | undefined, id: string, { say }: InvoiceTranslator): Field =>
  number === undefined ? { name: say('member'), value: id } : { name: say('memberNumber'), value: number };

export function viewOf(issue: Issue, invoice: Invoice, { isDraft = false } = {}): InvoiceView {
  const speaker = translatorOf(invoice.language, issue.terms.currency);
  const { say, date } = speaker;
  const context = { issue, invoice, speaker, isDraft };
  const { recipient, meters, settledBy } = invoice;
  const period = `${date(invoice.from)} – ${date(invoice.to)}`;
  const hasDueDate = settledBy === 'transfer' || settledBy === 'debit' || settledBy === 'payout';
  return {
    language: invoice.language,
    speaker,
    title: `${isDraft ? `${say('draft')}: ` : ''}${titleOf(context)} ${invoice.number}`,
    period,
    issuer: issuerLines(issue.issuer, speaker),
    recipient: listAddressLines(recipient),
    facts: present<Field>([
      { name: say('issueDate'), value: date(issue.issueDate) },
      hasDueDate && { name: say('dueDate'), value: date(issue.dueDate) },
      { name: say('period'), value: period },
      memberField(invoice.memberNumber, invoice.member, speaker),
      recipient.vatId && { name: say('vatId'), value: recipient.vatId },
      meters.length > 0 && {
        name: say('meter'),
        value: meters.map((id) => meterText(context, id)).join('\n'),
      },
    ]),
    notices: noticesOf(context),
    head: [say('item'), 'kWh', say('price'), say('net'), say('vatRate'), say('vat'), say('gross')],
    rows: rowsOf(context),
    tableNote: tableNote(context),
    due: dueOf(context),
    panels: [
      { title: say('energy'), fields: energyFields(context) },
      { title: say('savingTitle'), fields: savingFields(context) },
    ].filter(({ fields }) => fields.length > 0),
    charts: chartsOf(context),
    notes: notesOf(context),
  };
}
